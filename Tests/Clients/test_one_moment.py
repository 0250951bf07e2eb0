"""Commands on a whole database act at one moment, on four nodes with default flags."""
import itertools
import os
import subprocess
import tempfile
import unittest
import urllib.error
import urllib.request

import redis

import settings
from processes import Redis, Ring, stopped, until
from protected import torc
from test_order import repeating

ACCOUNTS = [f'account:{number}' for number in range(50)]


class OneMoment(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.ring = Ring(settings.binaries, 4)
        cls.addClassCleanup(cls.ring.close)
        cls.ring.order('STATUS', '-wait', 'settled', '-nodes', '4')

    def client(self, index=0):
        return self.enterContext(redis.Redis(*self.ring.nodes[index].address))

    def setUp(self): self.client().flushall()

    def test_a_flush_leaves_no_half_of_an_mset_and_keys_lists_none(self):
        writer, client, numbers = self.client(1), self.client(), itertools.count()

        def write():
            with writer.pipeline(transaction=False) as pipeline:
                for number in itertools.islice(numbers, 20): pipeline.mset({f'value:{number}': 1, f'stamp:{number}': 1})
                pipeline.execute()
        with repeating(write) as await_rounds:
            for flush in [client.flushdb, client.flushall] * 5:
                await_rounds(5)
                flush()
                keys = [key.partition(b':') for key in client.keys()]
                self.assertEqual(*({key[2] for key in keys if key[0] == kind} for kind in (b'value', b'stamp')))

    def test_a_snapshot_has_all_the_money(self):
        mover, pairs = self.client(1), itertools.cycle(itertools.permutations(ACCOUNTS, 2))
        mover.mset(dict.fromkeys(ACCOUNTS, 100))

        def move():
            source, target = next(pairs)
            mover.pipeline().decr(source).incr(target).execute()
        with tempfile.TemporaryDirectory() as folder, repeating(move) as await_rounds:
            for _ in range(3):
                await_rounds(20)
                subprocess.run(['redis-cli', '-p', str(self.ring.nodes[0].port), '--rdb', os.path.join(folder, 'dump.rdb')],
                               capture_output=True, timeout=60, check=True)
                server = Redis('--dir', folder)
                self.addCleanup(server.end)
                self.assertEqual(sum(int(value) for _, value in server.ask('MGET', *ACCOUNTS)[1]), 100 * len(ACCOUNTS))

    def test_commands_on_all_keys_fail_while_a_shard_is_down(self):
        ring = Ring(settings.binaries, 4, '-evict-after', '1h')
        self.addCleanup(ring.close)
        ring.order('STATUS', '-wait', 'settled', '-nodes', '4')
        first = ring.nodes[0]
        self.assertEqual(first.ask('MSET', *itertools.chain(*zip(ACCOUNTS, ACCOUNTS))), ('+', b'OK'))
        with stopped(*ring.nodes[2:]):
            for command in (['KEYS', '*'], ['DBSIZE'], ['FLUSHALL'], ['INFO', 'keyspace']):
                self.assertEqual(first.ask(*command)[0], '-', command)
            self.assertIn(b'keyspace_complete:0', first.ask('INFO', 'all')[1])
            self.assertIn('their keys are missing', torc(first.port, 'DATABASES').stderr)
            with self.assertRaisesRegex(urllib.error.HTTPError, '503'):
                urllib.request.urlopen(f'http://{first.address[0]}:{first.address[1]}/kv', timeout=30)
        until(lambda: first.ask('DBSIZE') == (':', b'50'), 60, 'nothing was flushed')

    def test_info_keyspace_waits_for_a_failover(self):
        ring = Ring(settings.binaries, 3)
        self.addCleanup(ring.close)
        leader = ring.leader('a')
        client = self.enterContext(redis.Redis(*next(node for node in ring.nodes if node is not leader).address))
        client.mset(dict.fromkeys(ACCOUNTS, 1))
        self.assertEqual(client.info('all')['keyspace_complete'], 1)
        leader.end()
        self.assertEqual(client.info('keyspace')['db0']['keys'], len(ACCOUNTS))

    def test_a_flush_in_cluster_mode_empties_one_node_at_one_moment(self):
        ring = Ring(settings.binaries, 3, '-redis-cluster')
        self.addCleanup(ring.close)
        leader = ring.leader('t')
        writer, client = (self.enterContext(redis.Redis(*leader.address)) for _ in range(2))
        others = [self.enterContext(redis.Redis(*node.address)) for node in ring.nodes if node is not leader]
        client.mset(dict.fromkeys(ACCOUNTS, 1))
        counts, numbers = [other.dbsize() for other in others], itertools.count()
        self.assertNotIn(0, counts)
        with repeating(lambda: writer.mset({f'{{t}}{kind}:{number}': 1 for number in [next(numbers)] for kind in 'az'})) as await_rounds:
            for flush in [client.flushdb, client.flushall] * 2:
                client.mset({f'{{t}}m:{number}': 1 for number in range(5_000)})
                flush()
                await_rounds(2)
                kept = client.eval("return redis.call('KEYS', '{t}*')", 1, 't')
                self.assertEqual(*({key[5:] for key in kept if key[3:4] == kind} for kind in (b'a', b'z')))
                self.assertEqual([key for key in kept if key[3:4] == b'm'], [])
        client.flushall()
        self.assertEqual([node.dbsize() for node in (client, *others)], [0, *counts])
        self.assertEqual(leader.ask('FLUSHALL', 'NOW'), ('-', b'ERR syntax error'))

    def test_dbsize_in_cluster_mode_has_the_writes_that_were_just_answered(self):
        ring = Ring(settings.binaries, 3, '-redis-cluster', '-fsync', 'always', storage='rocksdb')
        self.addCleanup(ring.close)
        clients = [self.enterContext(redis.Redis(*node.address)) for node in ring.nodes]
        for turn in range(1, 300):
            clients[turn % 3].mset({f'{turn}:{key}': 1 for key in ACCOUNTS})
            self.assertEqual(sum(client.dbsize() for client in clients), turn * len(ACCOUNTS))

    def test_a_blocked_client_is_served_before_a_transaction_across_shards(self):
        pusher, waiter = self.client(), self.client(2).connection_pool.get_connection()
        for number, key in enumerate(ACCOUNTS[:12]):
            waiter.send_command('BLPOP', key, 5)
            until(lambda: self.client(2).info('clients')['clients_blocked_here'] == 1, 20, 'it is blocked')
            # Its node has told the leader of it before this write.
            self.client(2).delete(key)
            replies = pusher.pipeline(transaction=False).rpush(key, 'job').lmove(key, f'taken:{number}').execute()
            self.assertEqual((replies, waiter.read_response()), ([1, None], [key.encode(), b'job']))

    def test_info_counts_changes_since_the_last_save(self):
        ring = Ring(settings.binaries, 3, storage='rocksdb')
        self.addCleanup(ring.close)
        with redis.Redis(*ring.leader('a').address) as client:
            def changes(): return client.info('persistence')['rdb_changes_since_last_save']
            client.set('a', 1)
            self.assertGreater(changes(), 0)
            client.save()
            self.assertEqual(changes(), 0)
            client.set('a', 2)
            self.assertEqual(changes(), 1)

    def test_a_cluster_client_counts_each_key_once(self):
        self.client().mset(dict.fromkeys(ACCOUNTS, 1))
        with redis.RedisCluster(*self.ring.nodes[2].address) as cluster:
            self.assertEqual(cluster.dbsize(target_nodes=redis.RedisCluster.PRIMARIES), len(ACCOUNTS))
            self.assertEqual(len(cluster.keys(target_nodes=redis.RedisCluster.PRIMARIES)), len(ACCOUNTS))

    def test_watch_notices_a_key_that_one_transaction_made_and_deleted(self):
        other, watcher = self.client(1), self.enterContext(self.client().pipeline())
        scripts = ["redis.call('MSET', KEYS[1], 1, KEYS[2], 1) redis.call('DEL', KEYS[1])",
                   "redis.call('MSET', ARGV[1], 1, ARGV[2], 1) redis.call('DEL', ARGV[1])"]
        changes = [lambda key: other.pipeline().set(key, 1).rename(key, 'renamed').execute(),
                   lambda key: other.pipeline().set(key, 1).incr('count').delete(key).execute(),
                   lambda key: other.eval(scripts[0], 2, key, 'b'), lambda key: other.eval(scripts[1], 0, key, 'b')]
        for (number, change), key in itertools.product(enumerate(changes), ACCOUNTS[:8]):
            with self.subTest(change=number, key=key):
                watcher.watch(key)
                change(key)
                watcher.multi()
                self.assertRaises(redis.WatchError, watcher.incr('granted').execute)

    def test_watch_ignores_the_deletion_of_a_missing_key(self):
        other, watcher = self.client(1), self.enterContext(self.client().pipeline())
        for key in ACCOUNTS[:8]:
            watcher.watch(key)
            other.delete(key), other.getdel(key), other.delete(*ACCOUNTS), other.expire(key, 0)
            other.pipeline().delete(key).incr('count').execute()
            other.pipeline(transaction=False).delete(key).incr('count').unlink(key).execute()
            watcher.multi()
            self.assertEqual(watcher.set('granted', 1).execute(), [True])

    def test_watch_notices_a_key_that_came_and_went_before_many_deletions(self):
        other, batches = self.client(1), [[f'page:{batch}:{number}' for number in range(1_000)] for batch in range(100)]
        for pages in batches: other.mset(dict.fromkeys(pages, 1))
        watchers = [self.enterContext(self.client().pipeline()) for _ in range(20)]
        for number, watcher in enumerate(watchers):
            watcher.watch(f'ticket:{number}')
            other.set(f'ticket:{number}', 1)
            other.delete(f'ticket:{number}')
        self.assertEqual(sum(other.delete(*pages) for pages in batches), 100_000)
        for watcher in watchers:
            watcher.multi()
            self.assertRaises(redis.WatchError, watcher.incr('granted').execute)
