"""pottery. The ring is its one master."""
import logging

import pottery
import redis

from .promises import Lock, Routine, expect
from .use import use

logging.getLogger('pottery').disabled = True  # a stack for each connection that breaks


@use('pottery', '`Redlock`')
def redlock(urls, name):
    def release(lock):
        try: lock.release()
        except pottery.ReleaseUnlockedLock as error: raise next(iter(error.redis_errors), error) from None
    locks = [pottery.Redlock(key=name, masters={redis.from_url(url)}, auto_release_time=Lock.LEASE) for url in urls]
    return Lock(locks, lambda lock: lock.acquire(blocking=False), release, pottery.ReleaseUnlockedLock)


@use('pottery', '`NextID`')
def ids(urls, name):
    # It tries again by itself after an error, so ids may be left out; none may come twice.
    told = {}

    def run(ids, number):
        try: expect(told.setdefault(next(ids), number), number)
        except pottery.QuorumNotAchieved as error:
            if error.redis_errors: raise
            return False
    return Routine([pottery.NextID(key=name, masters={redis.from_url(url)}) for url in urls], run)


@use('pottery', '`RedisDict` and the other containers')
def containers(urls, name):
    def run(client, number): expect(pottery.RedisDict({'a': number}, redis=client, key=f'{name}:{number}')['a'], number)
    return Routine(map(redis.from_url, urls), run)
