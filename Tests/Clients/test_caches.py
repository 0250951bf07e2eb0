"""maxmemory and eviction on three nodes with default flags."""
import concurrent.futures
import json
import os
import unittest
import urllib.error
import urllib.request

import processes
import settings
from caches import hits
from caches.client import OK, Client, bring_back, database, kill_leader, reference_ring
from caches.proof import MIB, Proof
from processes import HOST, Ring, until
from wire import Errand, Link, exchange

OOM = b"-OOM command not allowed when used memory > 'maxmemory'.\r\n"
VALUE = b'v' * 930
LIMIT = 200_000


def number(reply): return int(reply[1:])


@unittest.skipUnless(settings.target == 'torc', 'it is about a ring')
class CacheTests(unittest.TestCase):
    """Each test has databases of its own, or leaves database 0 empty."""

    @classmethod
    def setUpClass(cls):
        cls.ring = reference_ring(settings.binaries)
        cls.addClassCleanup(cls.ring.close)

    def client(self, number, **parameters):
        client = Client(self.ring.nodes, number)
        self.addCleanup(client.close)
        self.configure(**{f'db{number}.{name}': value for name, value in parameters.items()})
        if number == 0: self.addCleanup(client.insist, [('FLUSHDB',)])
        return client

    def configure(self, **parameters):
        def assign(values):
            pairs = [word for name, value in zip(parameters, values, strict=True) for word in (name.replace('policy', 'maxmemory-policy'), value)]
            Client(self.ring.nodes).insist([('CONFIG', 'SET', *pairs)])
        if not parameters: return
        assign(parameters.values())
        self.addCleanup(assign, ['default'] * len(parameters))

    def fill(self, client, prefix, count, *options):
        for first in range(0, count, 20): client.insist([('SET', f'{prefix}{index}', VALUE, *options) for index in range(first, first + 20)])

    def present(self, client, prefix, count): return sum(map(number, client.insist([('EXISTS', f'{prefix}{index}') for index in range(count)])))

    def await_bound(self, *numbers, limit=LIMIT):
        def size(): return sum(database(self.ring, number)['bytes'] for number in numbers)
        until(lambda: size() <= limit, 30, lambda: f'{size()} bytes are within the limit')
        return size()

    def info(self, name, node=0):
        return dict(line.split(':', 1) for line in self.ring.nodes[node].ask('INFO', 'memory', 'stats')[1].decode().split() if ':' in line)[name]

    def http(self, method, path):
        request = urllib.request.Request(f'http://{HOST}:{self.ring.nodes[1].port}{path}', b'x' if method == 'PUT' else None, method=method)
        try:
            with urllib.request.urlopen(request, timeout=20) as answer: return answer.status, answer.read()
        except urllib.error.HTTPError as error:
            with error: return error.code, error.read()

    def test_every_policy_keeps_the_bound_and_volatile_ones_keep_keys_without_a_ttl(self):
        policies = ['allkeys-lru', 'allkeys-lfu', 'allkeys-random', 'volatile-lru', 'volatile-lfu', 'volatile-random', 'volatile-ttl']
        for index, policy in [*enumerate(policies, 10), (0, 'volatile-lru')]:
            with self.subTest(policy=policy, database=index):
                client = self.client(index, maxmemory=LIMIT, policy=policy)
                self.fill(client, 'kept', 40)
                self.fill(client, 'late', 40, 'EX', 9000)
                self.fill(client, 'key', 400, 'EX', 1000)
                self.assertGreater(self.await_bound(index), 0.6 * LIMIT)
                if policy.startswith('volatile'): self.assertEqual(self.present(client, 'kept', 40), 40)
                if policy == 'allkeys-lru': self.assertLess(self.present(client, 'kept', 40), 10)
                if policy == 'volatile-ttl': self.assertGreater(self.present(client, 'late', 40), 35)

    def test_a_sharded_volatile_cache_that_fills_at_once_never_refuses(self):
        for _ in range(15):
            client = self.client(0, maxmemory=LIMIT // 2, policy='volatile-lru')
            self.fill(client, 'kept', 40)
            self.fill(client, 'key', 1500, 'EX', 1000)
            self.doCleanups()

    def test_long_commands_without_a_gap_keep_the_bound(self):
        script = "for i = 1, 5000 do redis.call('set', ARGV[1] .. i, ARGV[2]) end return redis.call('dbsize')"
        clients = [self.client(8, maxmemory=MIB, policy='allkeys-lru'), self.client(8), self.client(8)]
        def sizes(index): return [number(clients[index].insist([('EVAL', script, 0, f'{index}:{run}:', VALUE[:140])])[0]) for run in range(6)]
        # The bound holds the keys of one script.
        with concurrent.futures.ThreadPoolExecutor(3) as threads: self.assertLess(max(map(max, threads.map(sizes, range(3)))), 30_000)

    def test_noeviction_refuses_what_redis_refuses(self):
        for index in (1, 0):
            with self.subTest(database=index):
                client, other = self.client(index), self.client(2)
                client.insist([('RPUSH', '{a}list', 1, 2, 3, 4)])
                self.fill(client, 'key', 40)
                self.configure(**{f'db{index}.maxmemory': 10_000})
                until(lambda: client.ask('SET', '{a}new', 1) == OOM, 10, 'writes are refused')
                refused = [('SET', '{a}new', 1), ('SET', '{a}new', 1, 'EX', 5), ('INCR', '{a}n'), ('RPUSH', '{a}list', 5)]
                self.assertEqual(client.send(refused), [OOM] * 4)
                self.assertEqual(client.send([refused[3], ('LPOP', '{a}list'), ('PERSIST', '{a}list')]), [OOM, b'$1\r\n1\r\n', b':0\r\n'])
                transaction = [('MULTI',), ('LPOP', '{a}list'), refused[0], ('EXEC',)]
                self.assertRegex(b''.join(client.send(transaction)), rb'(?s)-OOM command.*-EXECABORT|-EXECABORT.*OOM command')
                if index == 0: until(lambda: client.send(transaction)[1:3] == [b'+QUEUED\r\n', OOM], 10, 'the SET is not queued')
                push = "return redis.call('rpush', KEYS[1], 9)"
                self.assertIn(b'OOM command', client.ask('EVAL', push, 1, '{a}list'))
                self.assertIn(b'OOM command', client.ask('EVAL', '#!lua\nreturn 1', 1, '{a}list'))
                self.assertEqual(client.ask('EVAL', "redis.call('lpop', KEYS[1]) " + push, 1, '{a}list'), b':3\r\n')
                self.assertEqual(client.ask('EVAL', '#!lua flags=allow-oom\n' + push, 1, '{a}list'), b':4\r\n')
                self.assertIn(b'maxmemory', self.http('PUT', f'/kv/%7Ba%7Dnew?database={index}')[1])
                self.assertEqual(other.ask('SET', 'beside', 1), OK)
                self.assertEqual(client.send([('DEL', f'key{key}') for key in range(40)]), [b':1\r\n'] * 40)
                until(lambda: client.ask('SET', '{a}new', 1) == OK, 10, 'writes are taken again')

    def test_scripts_across_slots_pass_maxmemory_as_in_redis(self):
        client, push = self.client(0), "return redis.call('rpush', KEYS[2], 9)"
        client.insist([('RPUSH', 'from', 1, 2)])
        self.fill(client, 'key', 40)
        self.configure(**{'db0.maxmemory': 1})
        until(lambda: client.send([('SET', 'from', 1, 'NX'), ('SET', 'to', 1, 'XX')]) == [OOM] * 2, 10, 'writes are refused')
        for script in (push, "#!lua\nredis.call('lpop', KEYS[1]) " + push):
            self.assertIn(b'OOM command', client.ask('EVAL', script, 2, 'from', 'to'))
        self.assertEqual(client.ask('MSET', 'from', 1, 'to', 1), OOM)
        self.assertEqual(client.ask('EVAL', "redis.call('lpop', KEYS[1]) " + push, 2, 'from', 'to'), b':1\r\n')
        self.assertEqual(client.ask('EVAL', '#!lua flags=allow-oom\n' + push, 2, 'from', 'to'), b':2\r\n')

    def test_the_bound_of_the_ring_moves_memory_to_where_it_is_used_and_spares_a_queue(self):
        Client(self.ring.nodes).insist([('FLUSHALL',)])
        self.ring.nodes[0].ask('CONFIG', 'RESETSTAT')
        leaders = {self.ring.leader(f'db{number}'): number for number in range(30, 45)}
        stale, busy = [*leaders.values(), 30][:2]  # with different leaders, if the ring has several
        queue = self.client(29, policy='noeviction')
        self.configure(maxmemory='200k', policy='allkeys-lru')
        self.fill(queue, 'job', 40)
        self.fill(self.client(stale), 'key', 140)
        client, rounds = self.client(busy), iter(range(10_000))

        def has_moved():
            self.fill(client, f'key{next(rounds)}:', 20)
            return (database(self.ring, stale) or {'keys': 0})['keys'] < 10
        until(has_moved, 60, 'the stale database gives way')
        self.assertEqual(self.present(queue, 'job', 40), 40)
        self.assertEqual(queue.ask('SET', 'one more', VALUE), OK)
        until(lambda: int(self.info('used_memory')) <= LIMIT, 30, 'the ring is within its bound')
        self.assertEqual((self.info('maxmemory'), self.info('maxmemory_policy')), ('200000', 'allkeys-lru'))
        for node in range(3): until(lambda: int(self.info('evicted_keys', node)) > 130, 10, 'each node counts the evictions of all')

    def test_an_evicted_collection_takes_its_pages_along_and_is_announced(self):
        client, link = self.client(3, maxmemory=LIMIT, policy='volatile-lru'), Link(self.ring.nodes[0].address)
        self.addCleanup(link.close)
        client.insist([('CONFIG', 'SET', 'notify-keyspace-events', 'Ee')])
        link.ask(b'SUBSCRIBE', b'__keyevent@3__:evicted')
        client.insist([('HSET', 'hash', *[word for field in range(1000) for word in (field, VALUE[:100])]), ('EXPIRE', 'hash', 3600)])
        self.fill(client, 'key', 140)
        self.assertTrue(exchange([Errand(link, [], 1)])[0][0].endswith(b'\r\nhash\r\n'))
        self.await_bound(3, limit=150_000)
        self.assertEqual(self.present(client, 'key', 140), 140)
        client.insist([('CONFIG', 'SET', 'notify-keyspace-events', '')])

    def test_allkeys_lru_evicts_an_idle_collection(self):
        client, rounds = self.client(7, maxmemory=LIMIT, policy='allkeys-lru'), iter(range(1_000_000))
        self.addCleanup(client.insist, [('FLUSHDB',)])
        client.insist([('HSET', 'hash', *[word for field in range(1000) for word in (field, VALUE[:100])])])

        def is_evicted():
            self.fill(client, f'key{next(rounds)}:', 20)
            return not number(client.insist([('EXISTS', 'hash')])[0])
        until(is_evicted, 30, 'the collection is evicted')
        self.await_bound(7)

    def test_idle_time_and_frequency_survive_a_failover_and_the_return_of_the_leader(self):
        self.configure(**{'lfu-log-factor': 0, 'lfu-decay-time': 0})
        client, recent = self.client(4, policy='allkeys-lfu'), self.client(5, policy='allkeys-lru')
        for each in (client, recent): each.insist([('SET', 'a', 1), ('SET', 'b', 1), ('SET', 'c', 1)])
        client.insist([('GET', 'a')] * 10 + [('STRLEN', 'a'), ('TOUCH', 'a'), ('EXISTS', 'a'), ('TYPE', 'a'), ('TTL', 'a')])
        def frequencies(): return list(map(number, client.insist([('OBJECT', 'FREQ', key) for key in 'ab'])))
        def idle(key): return number(recent.insist([('OBJECT', 'IDLETIME', key)])[0])
        self.assertEqual(frequencies(), [17, 5])
        self.assertIn(b'idle time not tracked', client.ask('OBJECT', 'IDLETIME', 'a'))
        self.assertIn(b'frequency not tracked', recent.ask('OBJECT', 'FREQ', 'a'))
        until(lambda: idle('c') >= 2, 10, 'the keys grow old')
        recent.insist([('GET', 'a'), ('TOUCH', 'b')])
        self.assertLess(max(idle('a'), idle('b')), idle('c'))
        node = kill_leader(self.ring, 4)
        self.assertEqual(frequencies(), [17, 5])
        bring_back(self.ring, node)
        until(lambda: database(self.ring, 4)['leader'] == node.name and frequencies() == [17, 5], 30, 'the leader is back, and knows')

    def test_settings_and_figures_by_http_and_torc(self):
        self.addCleanup(self.ring.order, 'RING', 'db6.maxmemory=default', 'db6.maxmemory-policy=default')
        code, body = self.http('POST', '/cluster/settings?database=6&maxmemory=1mb&maxmemory-policy=allkeys-lfu')
        self.assertEqual(code, 200)
        self.assertIn({'number': 6, 'maxmemory': MIB, 'maxmemory_policy': 'allkeys-lfu', 'durability': 'quorum'}, json.loads(body)['databases'])
        self.assertEqual(self.http('POST', '/cluster/settings?database=6&maxmemory=much')[0], 400)
        client = self.client(6)
        self.assertIn(b'argument must be a memory value', client.ask('CONFIG', 'SET', 'maxmemory-policy', 'allkeys-lru', 'maxmemory', 'x'))
        self.assertIn(b'noeviction', client.ask('CONFIG', 'GET', 'maxmemory-policy'))
        for command in [('SET', 'a', 1), ('GET', 'a'), ('GET', 'a'), ('MGET', 'a', 'b')]: client.insist([command])
        torc = [os.path.join(settings.binaries, 'torc'), '-server', f'{HOST}:{self.ring.nodes[2].port}']
        self.assertRegex(processes.run([*torc, 'DATABASES'], 60)[1], r'\n6 +n\d +allkeys-lfu +quorum +1 +70 bytes +1.0 MiB +75 % +0\n')
        self.assertIn('\ndb6.maxmemory=1048576\n', processes.run([*torc, 'RING'], 60)[1])
        self.assertIn(b'\ntorc_database_maxmemory_bytes{database="6"} 1048576\n', self.http('GET', '/metrics')[1])

    @unittest.skipUnless(hits.VALKEY, 'valkey-server is not installed')
    def test_the_hit_rate_is_that_of_valkey_through_a_failover(self):
        self.addCleanup(self.ring.order, 'RING', 'db7.maxmemory=default', 'db7.maxmemory-policy=default')
        self.assertEqual(hits.problems(hits.measure(self.ring, 7, 'allkeys-lfu', 1500)), [])


@unittest.skipUnless(settings.target == 'torc', 'it is about a ring')
class OwnRingTests(unittest.TestCase):
    def test_a_cache_under_ten_times_its_bound_beside_a_queue_with_kills(self):
        ring = reference_ring(settings.binaries)
        self.addCleanup(ring.close)
        self.assertEqual(Proof(ring, MIB, seconds=4, kills=settings.amount(1, 2)).run().problems(), [])

    def test_a_cache_from_a_configuration_file_that_is_larger_than_the_memory(self):
        path = os.path.join(processes.folder('torc-cache.'), 'torc.toml')
        with open(path, 'w') as file: file.write('memory = "4MiB"\n[[databases]]\nnumber = 1\nmaxmemory = "12mb"\nmaxmemory-policy = "allkeys-lru"\n')
        ring = Ring(settings.binaries, 1, '-config', path, storage='rocksdb')
        self.addCleanup(ring.close)
        until(lambda: database(ring, 1), 30, 'the ring has the settings')
        client, hot = Client(ring.nodes, 1), [f'hot{index}' for index in range(20)]
        client.insist([('SET', key, VALUE) for key in hot])
        for first in range(0, 4_000, 50):
            client.insist([('SET', f'key{index}', VALUE * 10) for index in range(first, first + 50)] + [('GET', key) for key in hot])
        until(lambda: 11 * MIB < database(ring, 1)['bytes'] <= 12 * MIB, 30, lambda: f'the cache is at its bound: {database(ring, 1)}')
        self.assertEqual(client.ask('EXISTS', *hot), b':20\r\n')
        self.assertLess(number(client.ask('EXISTS', *[f'key{index}' for index in range(1_000)])), 50)

    def test_hot_keys_with_one_prefix_stay_in_a_cache_that_is_partly_on_disk(self):
        ring = Ring(settings.binaries, 1, '-memory', '4MiB', storage='rocksdb')
        self.addCleanup(ring.close)
        client, hot = Client(ring.nodes, 1), [f'hot{index}' for index in range(150)]
        client.insist([('CONFIG', 'SET', 'db1.maxmemory', '18mb', 'db1.maxmemory-policy', 'allkeys-lfu', 'lfu-log-factor', 0)])
        client.insist([('SET', key, VALUE) for key in hot])
        for first in range(0, 3_000, 10):
            client.insist([('SET', f'key{index}', VALUE * 25) for index in range(first, first + 10)] + [('MGET', *hot)])
        self.assertGreater(database(ring, 1)['evicted_keys'], 2_000)
        self.assertEqual(number(client.ask('EXISTS', *hot)), len(hot))

    def cold_client(self):
        """A ring of one node, whose database 1 has 1,000 keys with a ttl that are mostly on disk only."""
        ring = Ring(settings.binaries, 1, '-memory', '4MiB', storage='rocksdb')
        self.addCleanup(ring.close)
        client = Client(ring.nodes, 1)
        self.addCleanup(client.close)
        for first in range(0, 1_000, 50): client.insist([('SET', f'ttl{index}', VALUE * 10, 'EX', 9000) for index in range(first, first + 50)])
        for first in range(0, 4_000, 50): client.insist([('SET', f'kept{index}', VALUE * 10) for index in range(first, first + 50)])
        return ring, client

    def test_a_read_of_a_cold_key_is_one_hit(self):
        ring, client = self.cold_client()
        for index in range(100): client.insist([('GET', f'ttl{index}'), ('STRLEN', f'kept{index}')])
        self.assertEqual([database(ring, 1)[name] for name in ('hits', 'misses')], [200, 0])

    def test_a_volatile_policy_evicts_cold_keys(self):
        ring, client = self.cold_client()
        limit = database(ring, 1)['bytes'] - 900 * 10 * len(VALUE)
        client.insist([('CONFIG', 'SET', 'db1.maxmemory', limit, 'db1.maxmemory-policy', 'volatile-lru')])
        until(lambda: database(ring, 1)['bytes'] <= limit, 30, 'the cache is in its bound')
        self.assertEqual(client.ask('EXISTS', *[f'kept{index}' for index in range(4_000)]), b':4000\r\n')
