"""Clients that pass numbered jobs through queues, and then check that every acknowledged job is there once, in order."""
import collections
import itertools
import threading
import time

import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

from queues.routes import MASTER_NAME

NO_RETRIES = {'retry': Retry(NoBackoff(), 0), 'protocol': 2}
Request = collections.namedtuple('Request', 'start seconds error')


def direct(address, timeout=10):
    """Its timeout is far above the time in which a node promises to answer."""
    return redis.Redis(*address, socket_timeout=timeout, **NO_RETRIES)


def through_sentinels(addresses):
    sentinel = redis.Sentinel(addresses, sentinel_kwargs={'socket_timeout': 0.5, **NO_RETRIES})
    return sentinel.master_for(MASTER_NAME, socket_timeout=2, **NO_RETRIES)


class Worker(threading.Thread):
    """Pushes a job and moves it to a second list, over and over. Every tenth job is longer than a packet."""

    QUEUES = 30
    PAUSE_SECONDS = 0.01
    numbers = itertools.count()

    def __init__(self, client):
        super().__init__(daemon=True)
        self.client, self.name = client, f'worker{next(self.numbers)}'
        self.requests, self.acknowledged, self.is_over = [], [], threading.Event()
        self.start()

    def _keys(self, number): return [f'{{{self.name}:{number % self.QUEUES}}}:{name}' for name in ('waiting', 'done')]

    def run(self):
        for number in itertools.count():
            waiting, done = self._keys(number)
            if self._ask('RPUSH', waiting, str(number).ljust(100 if number % 10 else 2_000)):
                self.acknowledged.append(number)
                self._ask('BLMOVE', waiting, done, 'LEFT', 'RIGHT', 0.1)
            if self.is_over.wait(self.PAUSE_SECONDS): return

    def _ask(self, *command):
        start, error = time.monotonic(), None
        try: self.client.execute_command(*command)
        except redis.RedisError as caught: error = f'{type(caught).__name__}: {caught}'
        self.requests.append(Request(start, time.monotonic() - start, error))
        return not error

    def stop(self):
        self.is_over.set()
        self.join()
        self.client.close()

    def clear(self, client):
        for queue in range(self.QUEUES): client.delete(*self._keys(queue))

    def lost(self, client):
        """The acknowledged jobs that are in no list. It fails if a job is there twice, or behind a later acknowledged one."""
        found, acknowledged = set(), set(self.acknowledged)
        for queue in range(self.QUEUES):
            waiting, done = client.pipeline().lrange(self._keys(queue)[0], 0, -1).lrange(self._keys(queue)[1], 0, -1).execute()
            jobs = [int(job) for job in done + waiting]
            sure = [job for job in jobs if job in acknowledged]
            assert len(set(jobs)) == len(jobs) and sure == sorted(sure), f'queue {queue} of {self.name} has {jobs}'
            found.update(jobs)
        return sorted(acknowledged - found)
