"""aiocache."""
from aiocache import Cache
from aiocache.lock import OptimisticLock, OptimisticLockError, RedLock

from .loop import wait
from .promises import Counter, Quota, Routine, Values, expect
from .use import use


def caches(urls): return [Cache.from_url(url) for url in urls]


@use('aiocache', '`add`')
def add(urls, name):
    def ask(cache, thing):
        try: return wait(cache.add(f'{name}:{thing}', 'mine', ttl=3600))
        except ValueError: return False
    return Quota(caches(urls), ask)


@use('aiocache', '`increment`')
def increment(urls, name): return Counter(caches(urls), lambda cache: wait(cache.increment(name)), lambda cache: wait(cache.get(name)))


@use('aiocache', '`multi_set` with `ttl`, `multi_get`')
def many(urls, name):
    return Values(caches(urls), name, lambda cache, items: wait(cache.multi_set(list(items.items()), ttl=3600)),
                  lambda cache, keys: wait(cache.multi_get(keys)))


@use('aiocache', '`OptimisticLock`')
def optimistic(urls, name):
    async def add(cache):
        async with OptimisticLock(cache, name) as lock:
            count = await cache.get(name) + 1
            try: await lock.cas(count)
            except OptimisticLockError: return None
        return count
    clients = caches(urls)
    wait(clients[0].set(name, 0))
    return Counter(clients, lambda cache: wait(add(cache)), lambda cache: wait(cache.get(name)))


@use('aiocache', '`RedLock`')
def redlock(urls, name):
    # It lets all who waited in at once, by design: what can be checked is that it is taken and given back.
    async def run(cache, key):
        async with RedLock(cache, key, lease=600): expect(await cache.exists(f'{key}-lock'), True)
        expect(await cache.exists(f'{key}-lock'), False)
    return Routine(caches(urls), lambda cache, number: wait(run(cache, f'{name}:{number}')))
