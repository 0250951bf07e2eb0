"""fastapi-cache. A process has one backend, so the application speaks to one node."""
import itertools
import logging

import fastapi
import httpx
import redis.asyncio
from fastapi_cache import FastAPICache
from fastapi_cache.backends.redis import RedisBackend
from fastapi_cache.decorator import cache

from .loop import wait
from .promises import Promise, Routine, expect
from .use import use

logging.getLogger('fastapi_cache.decorator').disabled = True  # a stack for each connection that breaks


def site(url, name):
    """A function that gets a page: whether it was cached, and its content, which is another each time it is made."""
    FastAPICache.reset()
    FastAPICache.init(RedisBackend(redis.asyncio.from_url(url)), prefix=name)
    app, editions = fastapi.FastAPI(), itertools.count()

    @app.get('/{number}')
    @cache(expire=3600)
    async def page(number: int): return [number, next(editions)]

    browser = httpx.AsyncClient(transport=httpx.ASGITransport(app), base_url='http://localhost')

    def get(number):
        response = wait(browser.get(f'/{number}')).raise_for_status()
        return response.headers['X-FastAPI-Cache'] == 'HIT', response.json()
    return get


class Pages(Promise):
    """A page that came from the cache once stays there. The library takes each error for a miss, so only hits count."""

    def __init__(self, urls, name):
        super().__init__([site(urls[0], name)])
        self.cached = {}

    def step(self, worker):
        get, number = self.clients[worker], next(self.numbers)
        (_, made), (is_hit, content) = get(number), get(number)
        if is_hit:
            expect(content, made)
            self.cached[number] = made
        return is_hit

    def check(self):
        for number, content in self.cached.items(): expect(self.clients[0](number), (True, content))


use('fastapi-cache2', '`@cache`')(Pages)


@use('fastapi-cache2', '`clear`', alone=True)
def clear(urls, name):
    def run(get, number):
        expect([get(number)[0], get(number)[0]], [False, True])
        wait(FastAPICache.clear())
        expect(get(number)[0], False)
    return Routine([site(urls[0], name)], run)
