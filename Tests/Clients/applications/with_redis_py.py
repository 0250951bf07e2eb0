"""redis-py. `from_url` gives a client that sends nothing twice."""
import time

import redis

from .promises import Broken, Counter, Lock, Promise, Routine, Values, expect
from .use import use


def clients(urls): return [redis.from_url(url) for url in urls]
def texts(client, keys): return [value and value.decode() for value in client.mget(keys)]


@use('redis-py', '`incr`, `get`')
def counter(urls, name): return Counter(clients(urls), lambda client: client.incr(name), lambda client: client.get(name))


@use('redis-py', '`pipeline()` on any keys')
def pipeline(urls, name):
    def write(client, items):
        with client.pipeline() as pipe:
            for key, value in items.items(): pipe.set(key, value, ex=3600)
            expect(pipe.execute(), [True] * len(items))
    return Values(clients(urls), name, write, texts)


@use('redis-py', '`watch` and `multi` on any keys')
def watch(urls, name):
    def add(client):
        with client.pipeline() as pipe:
            pipe.watch(name, f'{name}:twin')
            count, twin = (int(value or 0) for value in pipe.mget(name, f'{name}:twin'))
            pipe.multi()
            try: pipe.set(name, count + 1).set(f'{name}:twin', twin + 1).execute()
            except redis.WatchError as error:
                if 'while watching' in str(error): raise redis.ConnectionError from error
                return None
        expect(twin, count)
        return count + 1
    return Counter(clients(urls), add, lambda client: client.get(name))


@use('redis-py', '`Lock`: acquire, extend, release')
def lock(urls, name):
    def release(lock):
        lock.extend(0.1)
        lock.release()
    return Lock([client.lock(name, timeout=Lock.LEASE) for client in clients(urls)], lambda lock: lock.acquire(blocking=False),
                release, redis.exceptions.LockNotOwnedError)


@use('redis-py', '`register_script`, one key, also in a pipeline')
def script(urls, name):
    source = "local n = (redis.call('GET', KEYS[1]) or 0) + 1 redis.call('SET', KEYS[1], n) return n"

    def add(client):
        with client.pipeline() as pipe:
            client.register_script(source)([name], client=pipe)
            count, read = pipe.get(name).execute()
        expect(int(read), count)
        return count
    return Counter(clients(urls), add, lambda client: client.get(name))


@use('redis-py', '`register_script` on any keys')
def transfer(urls, name):
    source = "return {redis.call('INCR', KEYS[1]), redis.call('DECR', KEYS[2])}"

    def add(client):
        credit, debit = client.register_script(source)([name, f'{name}:debit'])
        expect(debit, -credit)
        return credit
    return Counter(clients(urls), add, lambda client: client.get(name))


class Chat(Promise):
    """All publish and all listen. No message comes twice or before an earlier one of its publisher, and when the servers are
    well again everybody hears everybody: the library subscribes anew by itself."""

    def __init__(self, urls, name):
        super().__init__(clients(urls))
        self.name, self.heard = name, [[0] * len(urls) for _ in urls]
        self.listeners = [client.pubsub() for client in self.clients]
        for worker, listener in enumerate(self.listeners):
            if worker % 2: listener.psubscribe(f'{name}*')
            else: listener.subscribe(name)

    def step(self, worker):
        self.clients[worker].publish(self.name, f'{worker} {next(self.numbers)}')
        heard = self.heard[worker]
        before = sum(heard)
        while message := self.listeners[worker].get_message(timeout=0.005):
            if not message['type'].endswith('message'): continue
            sender, number = map(int, message['data'].split())
            if number <= heard[sender]: raise Broken(f'message {number} came after {heard[sender]}')
            heard[sender] = number
        return sum(heard) > before

    def check(self):
        mark, end = next(self.numbers), time.monotonic() + 10
        while min(map(min, self.heard)) < mark:
            if time.monotonic() > end: raise Broken(f'not all hear all: {self.heard}, after {mark}')
            for worker in range(len(self.clients)):
                try: self.step(worker)
                except redis.ConnectionError: pass  # it may learn only now that its node was killed
        for listener in self.listeners: listener.close()


use('redis-py', '`pubsub()`: channels and patterns')(Chat)


@use('redis-py', 'hashes, lists, sets, sorted sets, streams')
def collections(urls, name):
    def run(client, number):
        key = f'{name}:{number}'
        expect([client.hset(key + 'h', 'a', 1), client.rpush(key + 'l', 1), client.sadd(key + 's', 1),
                client.zadd(key + 'z', {'a': 1}), client.xadd(key + 'x', {'a': 1}, id='1-1')], [1, 1, 1, 1, b'1-1'])
    return Routine(clients(urls), run)
