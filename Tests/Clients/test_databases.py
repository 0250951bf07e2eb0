"""Of databases, what generated sequences can't compare: replies that are drawn or a node's own, and where Torc differs."""
import contextlib
import unittest

import redis

import targets


class Databases(unittest.TestCase):
    def setUp(self): self.client(0).flushall()

    def client(self, database, node=0):
        addresses = targets.addresses()
        return self.enterContext(redis.Redis(*addresses[node % len(addresses)], db=database, decode_responses=True))

    def test_each_database_has_its_own_value_of_a_key(self):
        writer, reader = (self.client(0, node).pipeline(transaction=False) for node in (0, 1))
        for database in range(256):
            writer.select(database).set('{db1}key', database)
            reader.select(database).get('{db1}key')
        writer.execute()
        self.assertEqual(reader.execute()[1::2], [str(database) for database in range(256)])

    def test_a_database_and_keys_of_database_0_in_its_slot_do_not_see_each_other(self):
        clients = [self.client(0), self.client(1)]
        keys = [{f'{{db1}}{database}.{number}' for number in range(300)} for database in (0, 1)]
        clients[0].script_load('return "no key"')
        for flushed in (0, 1):
            for client, own in zip(clients, keys): client.mset(dict.fromkeys(own, 1))
            for client, own in zip(clients, keys):
                self.assertEqual((client.dbsize(), set(client.keys()), set(client.scan_iter(count=50))), (300, own, own))
                drawn = {client.randomkey() for _ in range(8)}
                self.assertLessEqual(drawn, own)
                self.assertGreater(len(drawn), 1)
            clients[flushed].flushdb()
            self.assertEqual((clients[flushed].dbsize(), clients[flushed].randomkey(), clients[1 - flushed].dbsize()), (0, None, 300))

    def test_a_flush_of_many_keys_shows_at_once_at_every_node(self):
        client = self.client(1)
        for flush in (client.flushdb, client.flushall, lambda: client.pipeline().flushdb(asynchronous=True).execute()):
            for start in range(0, 20_000, 1_000): client.mset(dict.fromkeys(range(start, start + 1_000), 'old'))
            with self.client(1, 1).pipeline() as claim:
                claim.watch(9998)
                flush()
                claim.multi()
                self.assertRaises(redis.WatchError, claim.set('claimed', 1).execute)
            self.assertTrue(client.set(9999, 'new', nx=True))
            for other in (self.client(1, node) for node in range(3)):
                seen = (other.get(9997), other.dbsize(), other.randomkey(), other.keys(), list(other.scan_iter()))
                self.assertEqual(seen, (None, 1, '9999', ['9999'], ['9999']))

    def test_watch_notices_a_key_that_came_and_went_and_nothing_else(self):
        other = self.client(1, 1)
        for key, is_done in (('watched', False), ('another', True)):
            with self.client(1).pipeline() as claim:
                claim.watch('watched')
                other.set(key, 1), other.delete(key)
                claim.multi()
                claim.set('claimed', 1)
                with contextlib.suppress(redis.WatchError): claim.execute()
            self.assertEqual(other.exists('claimed'), is_done)

    def test_scan_finds_the_keys_of_a_type(self):
        for client in (self.client(0), self.client(1)):
            for number in range(30): client.set(f'string{number}', 1), client.rpush(f'list{number}', 1)
            for kind in ('string', 'list'):
                self.assertEqual(set(client.scan_iter(count=20, _type=kind)), {f'{kind}{number}' for number in range(30)})

    def test_info_keyspace_of_every_node_is_that_of_redis(self):
        def keyspace(client): return {name: (line['keys'], line['expires']) for name, line in client.info('keyspace').items()}
        oracle = self.enterContext(redis.Redis(*targets.oracle().address))
        nodes = [self.client(0, node) for node in range(len(targets.addresses()))]
        for client in (oracle, nodes[0]):
            pipe = client.pipeline(transaction=False).flushall()
            for database, count in ((0, 5), (1, 7), (2, 3), (255, 11)):
                pipe.select(database)
                for number in range(count): pipe.set(f'{{db1}}{number}', 1, ex=1000 if number % 3 else None)
            pipe.move('{db1}1', 9).select(2).flushdb().execute()
        for node in nodes: self.assertEqual(keyspace(node), keyspace(oracle))

    def test_a_transaction_writes_to_two_databases_of_a_sharded_ring(self):
        def client(database): return self.enterContext(redis.Redis(*targets.sharded_addresses()[0], db=database))
        for first, second in ((1, 2), (0, 1), (1, 0)):
            with self.subTest(first=first, second=second):
                client(first).pipeline().set('a', 1).select(second).set('a', 2).execute()
                self.assertEqual([client(database).getdel('a') for database in (first, second)], [b'1', b'2'])
