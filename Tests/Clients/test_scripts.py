"""Of scripts, what a redis-server can't be asked about: a ring, and where Torc differs on purpose."""
import concurrent.futures
import hashlib
import itertools
import signal
import time
import unittest

import redis

import settings
import targets
from processes import stopped, until


@unittest.skipUnless(targets.is_torc(), 'about Torc')
class Scripts(unittest.TestCase):
    def client(self, database, address=None): return self.enterContext(redis.Redis(*address or targets.addresses()[0], db=database))

    def test_a_script_that_raises_an_error_keeps_its_writes_unless_it_met_a_limit(self):
        errors = ("error('no')", "redis.call('INCR', KEYS[1])", "redis.call('NOSUCH')")
        limit = "redis.call('GET', string.rep('k', 70000))"
        for database in (0, 1):
            for end in (*errors, limit):
                with self.subTest(database=database, end=end):
                    client, text = self.client(database), f"redis.call('APPEND', KEYS[1], '+') {end}"
                    client.set('raised', 'old')
                    self.assertRaises(redis.ResponseError, client.eval, text, 1, 'raised')
                    replies = client.pipeline().append('raised', '<').eval(text, 1, 'raised').append('raised', '>').execute(False)
                    self.assertIsInstance(replies[1], redis.ResponseError)
                    self.assertEqual(client.get('raised'), b'old<>' if end == limit else b'old+<+>')

    def test_a_script_on_many_slots_that_raises_an_error_keeps_its_writes(self):
        client, keys = self.client(0), [f'counted{number}' for number in range(20)]
        for declared in (keys, []):
            text = "for i = 0, 19 do redis.call('INCR', 'counted' .. i) end error('no')"
            self.assertRaises(redis.ResponseError, client.eval, text, len(declared), *declared)
        self.assertEqual(client.mget(keys), [b'2'] * 20)
        client.delete(*keys)

    def test_a_library_keeps_its_variables_while_many_scripts_come_and_go(self):
        client = self.client(1)
        client.function_load("#!lua name=kept\nlocal n = 0 redis.register_function('next', function() n = n + 1 return n end)")
        self.addCleanup(client.function_delete, 'kept')
        first, pipeline = client.fcall('next', 1, 'k'), client.pipeline(transaction=False)
        for number in range(2500):
            pipeline.eval(f'return {number}', 1, 'k')
        pipeline.execute()
        self.assertEqual(client.fcall('next', 1, 'k'), first + 1)

    def test_long_calls_share_the_variables_of_their_library_until_it_is_loaded_again(self):
        text = """#!lua name=slow
            local n = 0
            redis.register_function('count', function(_, arguments) for _ = 1, arguments[1] do end n = n + 1 return n end)"""
        clients = [self.client(1) for _ in range(3)]
        clients[0].function_load(text)
        self.addCleanup(clients[0].function_delete, 'slow')

        def count(client): return [client.fcall('count', 1, 'k', rounds) for rounds in [0, 5_000_000] * 5]
        with concurrent.futures.ThreadPoolExecutor() as pool:
            self.assertEqual(sorted(itertools.chain(*pool.map(count, clients))), list(range(1, 31)))
        self.assertRaises(redis.ResponseError, clients[0].function_load, text)
        self.assertEqual(clients[0].fcall('count', 1, 'k', 0), 31)
        for client in (self.client(0), self.client(1)):
            client.function_load(text, replace=True)
            self.assertEqual(clients[0].fcall('count', 1, 'k', 0), 1)

    def test_a_script_that_returns_an_error_keeps_what_it_wrote(self):
        client, text = self.client(1), "redis.call('SET', 'returned', 'new') return redis.error_reply('no')"
        self.assertRaises(redis.ResponseError, client.eval, text, 0)
        self.assertEqual(client.getdel('returned'), b'new')

    def test_keys_of_two_slots_work_whether_they_are_declared_or_not(self):
        text = "redis.call('SET', 'here', 1) return redis.call('SET', 'there', 1)"
        for keys in (['here', 'there'], ['here']):
            with self.subTest(keys=keys):
                for client in (self.client(0), self.client(1)):
                    self.assertEqual((client.eval(text, len(keys), *keys), client.delete('here', 'there')), (b'OK', 2))

    def test_what_a_script_publishes_leaves_although_its_client_is_gone(self):
        ring = targets.ring()
        watcher, caller = (self.client(1, ring.nodes[0].address) for _ in range(2))
        listener = self.enterContext(watcher.pubsub())
        listener.subscribe('released')
        self.assertEqual(listener.get_message(timeout=10)['type'], 'subscribe')
        number, connection = caller.client_id(), caller.connection_pool.get_connection()
        # A node whose script lease has run out starts no script until its peers answer. This gives it a new lease.
        watcher.script_flush()
        watcher.eval('return 1', 0)
        with stopped(*ring.nodes[1:]):
            connection.send_command('EVAL', "redis.call('PUBLISH', 'released', 'free')", 0)
            until(lambda: watcher.client_list(client_id=[number])[0]['cmd'] == 'eval', 10, 'the script is under way')
            self.assertEqual(watcher.client_kill_filter(_id=number), 1)
        self.assertEqual(listener.get_message(timeout=10)['data'], b'free')

    def test_a_node_that_never_hears_of_a_flush_forgets_its_scripts(self):
        ring = targets.ring()
        ring.await_settled()
        self.addCleanup(ring.await_settled)
        leader = ring.leader('scripts')
        sleeper = next(node for node in ring.nodes if node is not leader)
        there, elsewhere = self.client(1, sleeper.address), self.client(1, leader.address)
        digests = [there.script_load('return 1'), hashlib.sha1(b'return 2').hexdigest()]
        self.assertEqual([there.evalsha(digests[0], 0), there.eval('return 2', 0), there.evalsha(digests[1], 0)], [1, 2, 2])
        with stopped(sleeper):
            until(lambda: elsewhere.info('clients')['cluster_connections'] == 1, 60, 'the link to it is closed')
            elsewhere.script_flush()
        ring.await_settled()
        for client in elsewhere, there:
            for digest in digests: self.assertRaises(redis.exceptions.NoScriptError, client.evalsha, digest, 0)
        self.assertEqual([there.eval('return 2', 0), elsewhere.evalsha(digests[1], 0)], [2, 2])

    def test_a_flush_outlasts_the_lease_of_a_node_that_does_not_answer(self):
        ring = targets.ring()
        ring.await_settled()
        self.addCleanup(ring.await_settled)
        leader = ring.leader('scripts')
        with stopped(next(node for node in ring.nodes if node is not leader)):
            start = time.monotonic()
            self.client(1, leader.address).script_flush()
            self.assertGreater(time.monotonic() - start, 3)

    def test_what_one_node_loaded_all_know_after_restarts_and_joins_until_it_is_flushed(self):
        ring = targets.ring_on_disk()
        def at(node, database=1): return self.client(database, node.address)
        # One for each occasion, so that no node has it from having run it.
        digests = [at(ring.nodes[0]).script_load(f"redis.call('INCR', KEYS[1]) return {number}") for number in range(5)]

        def all_know(number):
            ring.await_settled()
            for node in ring.nodes:
                for database in (0, 1): self.assertEqual(at(node, database).evalsha(digests[number], 1, 'runs'), number)
        at(ring.nodes[1]).flushall()
        all_know(0)
        ring.nodes[0].end()
        ring.nodes[0].start(ring.nodes[1]).await_ready()
        all_know(1)
        for node in ring.nodes: node.end(signal.SIGKILL)
        for node in ring.nodes: node.start()
        for node in ring.nodes: node.await_ready()
        all_know(2)
        self.assertEqual(at(ring.nodes[0]).get('runs'), b'9')
        if not settings.short:
            self.addCleanup(ring.await_settled)
            self.addCleanup(ring.remove, ring.add().await_ready(), signal.SIGINT)
            all_know(3)
        at(ring.nodes[2]).script_flush()
        self.assertEqual(at(ring.nodes[2]).script_exists(*digests), [False] * 5)
        for node in ring.nodes:
            for digest in digests: self.assertRaises(redis.exceptions.NoScriptError, at(node).evalsha, digest, 1, 'runs')
