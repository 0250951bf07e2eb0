"""Django's own cache backend, and django-redis."""
import django.conf
import redis
from django.core.cache.backends.redis import RedisCache
from django_redis.cache import RedisCache as DjangoRedis

from .promises import Counter, Lock, Quota, Routine, Values, expect
from .use import use

django.conf.settings.configure()
HOUR = 3600


def caches(backend, urls): return [backend(url, {}) for url in urls]


def common(library, backend):
    """What every backend of Django offers."""

    @use(library, '`set`, `get`, `touch`, `delete`')
    def plain(urls, name):
        def run(cache, number):
            key = f'{name}:{number}'
            cache.set(key, {'number': number})
            expect([cache.get(key), cache.touch(key, HOUR), cache.delete(key), cache.get(key)], [{'number': number}, True, True, None])
        return Routine(caches(backend, urls), run)

    @use(library, '`add`')
    def add(urls, name): return Quota(caches(backend, urls), lambda cache, thing: cache.add(f'{name}:{thing}', 'mine', HOUR))

    @use(library, '`incr`')
    def incr(urls, name):
        backend(urls[0], {}).set(name, 0, HOUR)
        return Counter(caches(backend, urls), lambda cache: cache.incr(name), lambda cache: cache.get(name))

    @use(library, '`set_many`, `get_many`')
    def many(urls, name):
        return Values(caches(backend, urls), name, lambda cache, items: cache.set_many(items, HOUR),
                      lambda cache, keys: list(map(cache.get_many(keys).get, keys)))

    @use(library, '`clear`', alone=True)
    def clear(urls, name):
        def run(cache, number):
            cache.set(name, number)
            cache.clear()
            expect(cache.get(name), None)
        return Routine(caches(backend, urls), run)


common('Django', RedisCache)
common('django-redis', DjangoRedis)


@use('django-redis', '`lock`')
def lock(urls, name):
    return Lock([cache.lock(name, timeout=Lock.LEASE) for cache in caches(DjangoRedis, urls)],
                lambda lock: lock.acquire(blocking=False), lambda lock: lock.release(), redis.exceptions.LockNotOwnedError)


@use('django-redis', '`keys`, `delete_pattern`')
def patterns(urls, name):
    def run(cache, number):
        keys = [f'{name}:{number}:{part}' for part in 'abc']
        for key in keys: cache.set(key, 1)
        expect(sorted(cache.keys(f'{name}:{number}:*')), keys)
        cache.delete_pattern(f'{name}:{number}:*', itersize=5000)
        expect(cache.get_many(keys), {})
    return Routine(caches(DjangoRedis, urls[:1]), run)


@use('django-redis', '`sadd` and the other methods of collections')
def collections(urls, name):
    return Routine(caches(DjangoRedis, urls), lambda cache, number: expect(cache.sadd(name, number), 1))
