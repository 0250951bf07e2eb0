"""What applications do all day, on a bounded amount of data: sessions, counters, rankings, a stream, locks, transfers and messages."""
import itertools
import random
import threading

import redis

from .workload import NO_RETRIES

ACCOUNTS = [f'account:{number}' for number in range(20)]
RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0"


class MixedLoad:
    """A client at each address, which reconnects every few seconds."""

    PAUSE_SECONDS = 0.1
    BATCHES_OF_A_CONNECTION = 30

    def __init__(self, addresses):
        self.done, self.failed, self.is_over, self.counting = 0, 0, threading.Event(), threading.Lock()
        self.threads = [threading.Thread(target=self._run, args=[address], daemon=True) for address in addresses]
        for thread in self.threads: thread.start()

    def _run(self, address):
        while not self.is_over.is_set():
            try:
                with redis.Redis(*address, socket_timeout=3, **NO_RETRIES) as client, client.pubsub() as listener:
                    listener.subscribe('news')
                    for _ in itertools.takewhile(lambda _: not self.is_over.wait(self.PAUSE_SECONDS), range(self.BATCHES_OF_A_CONNECTION)):
                        count = self._batch(client)
                        with self.counting: self.done += count
                        while listener.get_message(): pass
            except redis.RedisError:
                with self.counting: self.failed += 1
                self.is_over.wait(self.PAUSE_SECONDS)

    @staticmethod
    def _batch(client):
        pipeline, user, lock = client.pipeline(transaction=False), random.randrange(2_000), f'lock:{random.randrange(50)}'
        for _ in range(4):
            pipeline.set(f'session:{random.randrange(10**9)}', random.randbytes(random.choice([100, 500, 4_000])), ex=random.randint(5, 60))
        pipeline.get(f'session:{user}').incr(f'visits:{user}').hset('profiles', user, random.randbytes(100))
        pipeline.zadd('ranking', {user: random.random()}).zrevrange('ranking', 0, 9).xadd('events', {'user': user}, maxlen=1_000)
        pipeline.set(lock, user, nx=True, px=2_000).eval(RELEASE, 1, lock, user).publish('news', user)
        (payer, payee), amount = random.sample(ACCOUNTS, 2), random.randrange(100)
        return len(pipeline.execute()) + len(client.pipeline().decrby(payer, amount).incrby(payee, amount).execute())

    @staticmethod
    def audit(client):
        reading = client.pipeline()
        for account in ACCOUNTS: reading.get(account)
        total = sum(int(balance or 0) for balance in reading.execute())
        assert total == 0, f'transfers have changed the sum of the accounts by {total}'

    def close(self):
        self.is_over.set()
        for thread in self.threads: thread.join()
