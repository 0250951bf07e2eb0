"""dogpile.cache."""
import time

import redis
from dogpile.cache import make_region

from .promises import Lock, Quota, Values
from .use import use


def regions(urls, **more): return [make_region().configure('dogpile.cache.redis', arguments={'url': url, **more}) for url in urls]
def read(region, keys): return [value or None for value in region.get_multi(keys)]


@use('dogpile.cache', '`set`, `get_multi`')
def plain(urls, name): return Values(regions(urls), name, lambda region, items: region.set(*next(iter(items.items()))), read, width=1)


@use('dogpile.cache', '`set_multi` with `redis_expiration_time`')
def many(urls, name): return Values(regions(urls, redis_expiration_time=3600), name, lambda region, items: region.set_multi(items), read)


@use('dogpile.cache', '`get_or_create` with `distributed_lock`')
def created_once(urls, name):
    def creates(region, thing):
        made, begun = [], time.monotonic()
        try: region.get_or_create(f'{name}:{thing}', lambda: made.append(thing) or 'made')
        except redis.exceptions.LockNotOwnedError as error:
            if time.monotonic() - begun > Lock.LEASE - Lock.SLACK: raise TimeoutError('the lease is over') from error
            raise
        return made
    return Quota(regions(urls, distributed_lock=True, thread_local_lock=False, lock_timeout=Lock.LEASE), creates)
