"""SWAPDB, MOVE and COPY between databases: one step, of any keys, also where nodes die."""
import concurrent.futures
import contextlib
import random
import threading
import unittest

import redis

import settings
import targets
from processes import LARGE, until


def fill(client, colour, count):
    """Keys of all sizes, some in the slot of database 1, some under names that the other database has too."""
    pipe = client.pipeline(transaction=False)
    for number in range(count): pipe.set(f'{"{db1}" * (number % 2)}{colour * (number % 3)}{number}', colour, ex=1000 * (number % 2) or None)
    for key in (b'', b'\xff' * 4096, b'{\xff}\x06'): pipe.set(key, colour * 70_000)
    for key in ('list', '{db1}' + colour): pipe.rpush(key, *[f'{colour}{number:0100}' for number in range(count)])
    pipe.execute()


def content(client):
    keys, pipe = sorted(client.keys()), client.pipeline(transaction=False)
    for key in keys: pipe.get(key).lrange(key, 0, -1).pexpiretime(key)
    return client.dbsize(), keys, [reply for reply in pipe.execute(raise_on_error=False) if not isinstance(reply, Exception)]


class Relocations(unittest.TestCase):
    def setUp(self): self.client(0).flushall()

    def client(self, database):
        addresses = targets.addresses()
        return self.enterContext(redis.Redis(*addresses[database % len(addresses)], db=database, socket_timeout=120))

    def check_swap(self, first, second):
        one, other = self.client(first), self.client(second)
        fill(one, 'r', 2500), fill(other, 'g', 1500)
        before = content(one), content(other)
        self.assertTrue(one.swapdb(first, second))
        self.assertTrue((content(other), content(one)) == before)

    def test_two_databases_are_swapped_whole(self): self.check_swap(2, 1)

    def test_database_0_is_swapped_whole(self): self.check_swap(0, 1)

    def test_a_swap_of_database_0_gets_through_among_copies(self):
        client, over = self.client(2), threading.Event()

        def keep(database):
            other = self.client(database)
            while not over.is_set():
                with contextlib.suppress(redis.ResponseError): other.set('a', 1), other.copy('a', 'a', 2 + (database + 1) % 4, replace=True)
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            try:
                for number in range(8): pool.submit(keep, 2 + number % 4)
                for _ in range(settings.amount(1, 10)): self.assertTrue(client.swapdb(0, 1))
            finally: over.set()

    def test_a_swap_serves_who_waits_and_aborts_who_watches(self):
        one, other = self.client(1), self.client(2)
        one.set('watched', 1), other.set('watched', 1), other.rpush('jobs', 'job')
        with concurrent.futures.ThreadPoolExecutor() as pool, one.pipeline() as claim:
            waiter = pool.submit(one.blpop, 'jobs', 30)
            until(lambda: one.info('clients')['blocked_clients'], 10, 'it waits')
            claim.watch('watched')
            other.swapdb(1, 2)
            claim.multi()
            self.assertRaises(redis.WatchError, claim.set('claimed', 1).execute)
            self.assertEqual(waiter.result(), (b'jobs', b'job'))

    def test_what_no_single_write_could_hold_is_copied_and_moved(self):
        items = [b'%01000d' % number for number in range(20_000)]
        source, target = self.client(1), self.client(0)
        for start in range(0, len(items), 1000): source.rpush('list', *items[start:start + 1000])
        source.set('string', b'v' * LARGE)
        for key in ('list', 'string'):
            self.assertTrue(source.copy(key, key, destination_db=2) and self.client(2).move(key, 0) and source.delete(key))
        self.assertTrue(target.lrange('list', 0, -1) == items and target.get('string') == b'v' * LARGE)
        self.assertEqual(self.client(2).dbsize(), 0)

    def test_a_move_takes_expiries_along_and_sees_no_flushed_key(self):
        source, target, fields = self.client(1), self.client(2), {f'field{number}': b'v' * 100 for number in range(500)}
        for client in source, target: client.hset('hash', mapping=fields | {'whose': client.get_connection_kwargs()['db']})
        source.expire('hash', 1000), source.hexpire('hash', 500, 'field7')
        self.assertFalse(source.move('hash', 2))
        for start in range(0, 20_000, 1000): target.mset(dict.fromkeys(range(start, start + 1000), 'v'))
        target.flushdb()
        self.assertEqual([target.move('hash', 3), source.move('hash', 2), source.dbsize(), target.dbsize()], [False, True, 0, 1])
        self.assertEqual([target.hget('hash', 'whose'), target.hlen('hash')], [b'1', 501])
        self.assertTrue(500 < target.ttl('hash') <= 1000 and 0 < target.httl('hash', 'field7')[0] <= 500)

    def test_a_key_moves_between_databases_of_one_slot(self):
        zero, one, items = self.client(0), self.client(1), [b'%0100d' % number for number in range(500)]
        zero.rpush('{db1}list', *items)
        self.assertTrue(zero.move('{db1}list', 1) and one.copy('{db1}list', '{db1}list', destination_db=0) and one.lpop('{db1}list'))
        self.assertEqual([client.lrange('{db1}list', 0, -1) for client in (zero, one)], [items, items[1:]])

    def test_of_those_who_move_one_key_at_once_one_succeeds(self):
        source = self.client(3)
        with concurrent.futures.ThreadPoolExecutor(5) as pool:
            for key in range(20):
                source.set(key, 1)
                self.assertEqual(sum(pool.map(source.move, [key] * 5, (0, 1, 2, 4, 5))), 1)

    def test_events_are_those_of_redis(self):
        def events(client):
            client.flushall(), client.set('a', 1), client.config_set('notify-keyspace-events', 'EAn')
            self.addCleanup(client.config_set, 'notify-keyspace-events', '')
            with client.pubsub() as listener:
                listener.psubscribe('__keyevent*'), listener.get_message(timeout=10)
                client.swapdb(1, 2), client.swapdb(1, 2), client.copy('a', 'b', destination_db=2), client.move('a', 3)
                return sorted((message['channel'], message['data']) for message in [listener.get_message(timeout=10) for _ in range(5)])
        self.assertEqual(events(self.client(1)), events(self.enterContext(redis.Redis(*targets.oracle().address, db=1))))


@unittest.skipUnless(targets.is_torc(), 'needs a ring')
class ThroughKills(unittest.TestCase):
    def test_no_database_is_ever_half_swapped(self):
        ring, keys, over = targets.ring_on_disk(), [f'key{number}' for number in range(3000)], threading.Event()
        swaps, looks, errors = [], [], {}

        def client(node, database): return redis.Redis(*node.address, db=database, retry=None, socket_timeout=30)

        def keep(node, action, results):
            while not over.is_set():
                try:
                    with client(node, random.choice((11, 12))) as link: results.append(action(link))
                except redis.RedisError as error: errors[node.name, results is swaps] = error

        def colours(link): return frozenset(link.mget(keys))

        def await_more():
            wanted = len(swaps) + 3, len(looks) + 3
            until(lambda: len(swaps) >= wanted[0] and len(looks) >= wanted[1], 60,
                  lambda: f'{len(swaps)} swaps and {len(looks)} reads reach {wanted}; latest errors: {errors}; '
                          f'waiting: {[node.status()["waiting"] for node in ring.nodes if node.is_alive()]}')

        ring.await_settled()
        for database in (11, 12):
            with client(ring.nodes[0], database) as link: link.mset(dict.fromkeys(keys, database))
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            try:
                for node in ring.nodes:
                    pool.submit(keep, node, lambda link: link.swapdb(11, 12), swaps), pool.submit(keep, node, colours, looks)
                for turn in range(settings.amount(1, 8)):
                    await_more()
                    victim = ring.leader(f'db{11 + turn % 2}')
                    victim.end()
                    try: await_more()
                    finally: victim.start(next(node for node in ring.nodes if node is not victim)).await_ready()
                await_more()
            finally: over.set()
        ring.await_settled()
        whole = {frozenset([b'11']), frozenset([b'12'])}
        self.assertLessEqual(set(looks), whole)
        with client(ring.nodes[0], 11) as one, client(ring.nodes[0], 12) as other: self.assertEqual({colours(one), colours(other)}, whole)
