"""Hashes, lists, sets and sorted sets beside redis-server: replies, events, and the order of small ones."""
import contextlib
import random
import unittest

import redis

import collection_commands
import settings
import targets
from differ import Differ


class Collections(unittest.TestCase):
    def differ(self): return Differ({'alone': targets.oracle().address}, targets.addresses(), lambda text: print(text, flush=True))

    def clients(self, database):
        addresses = targets.oracle().address, targets.addresses()[0]
        return [self.enterContext(redis.Redis(*address, db=database, socket_timeout=120)) for address in addresses]

    def test_random_commands_have_the_replies_of_redis(self):
        differ = self.differ()
        for seed in range(settings.seed, settings.seed + settings.amount(90, 2000)): differ.examine(collection_commands.make(seed))
        print(f'{differ.commands} commands, {differ.errors} of them refused', flush=True)
        self.assertEqual(len(differ.found), 0, 'differences, see above')

    def test_a_node_that_is_alone_has_the_replies_of_redis(self):
        differ = Differ({'alone': targets.oracle().address}, [targets.lone_address()], lambda text: print(text, flush=True))
        for seed in range(settings.seed, settings.seed + settings.amount(30, 1000)): differ.examine(collection_commands.make(seed))
        self.assertEqual(len(differ.found), 0, 'differences, see above')

    def test_random_commands_have_the_events_of_redis(self):
        for client in self.clients(0):
            client.config_set('notify-keyspace-events', 'Eglshzn')
            self.addCleanup(client.config_set, 'notify-keyspace-events', '')
        for seed in range(settings.seed, settings.seed + settings.amount(25, 400)):
            case = collection_commands.make(seed, expires=False)
            # Events have an order within one slot.
            if not case.database: continue
            clients = self.clients(case.database)
            with contextlib.ExitStack() as stack:
                listeners = [stack.enter_context(client.pubsub()) for client in clients]
                for client, listener in zip(clients, listeners):
                    client.flushdb()
                    listener.psubscribe(f'__keyevent@{case.database}__:*')
                    self.events(client, listener, b'begin')
                list(self.differ().run(case))
                self.assertEqual(*[self.events(*side, b'end') for side in zip(clients, listeners)], f'seed {seed}')

    def events(self, client, listener, mark):
        """Up to one that it causes, again and again until the subscription has reached the primary."""
        heard = []
        for _ in range(100):
            client.pipeline().hset(mark, 'a', 1).delete(mark).execute()
            while message := listener.get_message(timeout=0.2):
                if message['data'] == mark: return heard
                if message['data'] != b'begin': heard.append((message['channel'], message['data']))
        return self.fail('no event comes')

    def test_small_hashes_and_sets_of_integers_have_the_order_of_redis(self):
        numbers = random.Random(settings.seed).sample(range(-10 ** 6, 10 ** 6), 512)
        replies = []
        for client in self.clients(1):
            client.response_callbacks.clear()
            client.delete('h', 's')
            pipe = client.pipeline().hset('h', mapping=dict.fromkeys(numbers, 'v')).sadd('s', *numbers)
            pipe.hdel('h', numbers[7]).hset('h', numbers[7], 'last').hset('h', numbers[0], 'first')
            replies.append(pipe.hkeys('h').hvals('h').hscan('h').smembers('s').sscan('s').sunion('s', 's').delete('h', 's').execute())
        self.assertEqual(*replies)

    def test_long_elements_can_be_popped(self):
        client, long = self.clients(1)[1], random.Random(settings.seed).randbytes(17 << 20)
        client.delete('long')
        client.zadd('long', {long: 1, 'short': 2})
        client.zincrby('long', 5, long)
        self.assertTrue([member for member, _ in client.zpopmax('long', 2)] == [long, b'short'])
        client.rpush('long', 'short', long)
        self.assertTrue(client.lpop('long', 2) == [b'short', long])
