"""Commands and scripts that take long or change much (docs/design/procedures.md#long-commands)."""
import asyncio
import concurrent.futures
import socket
import unittest

import bullmq
import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

import settings
import targets
from processes import until
from wire import encode

FILL = """for i = 1, ARGV[1] do redis.call('ZADD', KEYS[1], i, i) redis.call('HSET', KEYS[1] .. ':' .. i, 'result', i) end
    return redis.call('INCR', KEYS[1] .. ':runs')"""
TRIM = """local ids = redis.call('ZRANGE', KEYS[1], 0, -1001)
    for _, id in ipairs(ids) do redis.call('DEL', KEYS[1] .. ':' .. id) redis.call('ZREM', KEYS[1], id) end
    return #ids"""
ENDLESS = "redis.call('SET', KEYS[1], 1) while true do end"


@unittest.skipUnless(targets.is_torc(), 'about Torc')
class Case(unittest.TestCase):
    def ring(self): return targets.ring()

    def leader(self, database): return self.ring().leader(f'db{database}' if database else 't')

    def client(self, database, node=None):
        """By default at a node that does not lead the database, or the tag `t` in database 0. It never sends a command twice."""
        node = node or next(node for node in self.ring().nodes if node is not self.leader(database))
        return self.enterContext(redis.Redis(*node.address, db=database, socket_timeout=120, retry=Retry(NoBackoff(), 0)))

    def empty(self, database):
        client = self.client(database)
        client.flushdb()
        self.addCleanup(client.flushdb)
        return client

    def beside(self, function, *args):
        return self.enterContext(concurrent.futures.ThreadPoolExecutor(1)).submit(function, *args)

    def kill_script(self, client):
        def is_killed():
            try: return client.script_kill()
            except redis.ResponseError as error: self.assertIn('NOTBUSY', str(error))
        until(is_killed, 30, 'a script is killed')


class LargeJobs(Case):
    def test_one_script_trims_150000_jobs(self):
        for database, count in ((1, 150_000), (0, 20_000)):
            with self.subTest(database=database):
                client = self.empty(database)
                self.assertEqual(client.eval(FILL, 1, '{t}done', count), 1)
                self.assertEqual(client.eval(TRIM, 1, '{t}done'), count - 1000)
                self.assertEqual((client.dbsize(), client.zcard('{t}done')), (1002, 1000))
                self.assertEqual(client.hgetall(f'{{t}}done:{count}'), {b'result': b'%d' % count})

    def test_commands_on_large_collections(self):
        client, count = self.empty(1), 60_000
        self.assertEqual(client.zadd('a', {f'member {number}': number for number in range(count)}), count)
        self.assertTrue(client.copy('a', 'b'))
        self.assertEqual(client.zunionstore('c', ['a', 'b']), count)
        self.assertEqual(client.zremrangebyscore('a', 10, '+inf'), count - 10)
        self.assertEqual(client.pipeline().rename('c', 'a').sort('b', alpha=True, store='list').execute(), [True, count])
        self.assertEqual((client.zscore('a', 'member 50000'), client.zcard('b'), client.lindex('list', 2)), (100_000, count, b'member 10'))

    def test_a_transaction_writes_more_than_a_log_entry_holds(self):
        client, value = self.empty(1), b'v' * 1_000_000
        self.assertEqual(client.eval("for i = 1, 40 do redis.call('SET', i, ARGV[1] .. i) end return 1", 0, value), 1)
        self.assertTrue(all(client.get(number) == value + b'%d' % number for number in range(1, 41)))

    def test_a_long_script_that_meets_a_limit_has_done_nothing(self):
        client = self.empty(1)
        with self.assertRaisesRegex(redis.ResponseError, 'over the limit'):
            client.eval("for i = 1, 30000 do redis.call('SET', i, i) end redis.call('GET', ('k'):rep(70000))", 0)
        self.assertEqual(client.dbsize(), 0)

    def test_a_script_without_keys_computes_before_it_finds_its_slot(self):
        self.assertEqual(self.empty(0).eval("for i = 1, 3e6 do end return redis.call('INCR', '{t}late')", 0), 1)

    def test_bullmq_trims_a_backlog_of_finished_jobs(self):
        client, backlog = self.empty(1), 50_000
        client.eval("""for i = 1, ARGV[1] do
            redis.call('ZADD', 'bull:q:completed', i, 'old' .. i) redis.call('HSET', 'bull:q:old' .. i, 'name', 'job', 'data', '{}') end""",
                    0, backlog)

        async def work():
            # With redis-py's default timeout, a slow script would be sent again.
            options = {'connection': {name: client.connection_pool.connection_kwargs[name] for name in ('host', 'port', 'db', 'socket_timeout')}}
            queue, ended = bullmq.Queue('q', options), asyncio.get_running_loop().create_future()

            async def process(job, token): return 'done'
            worker = bullmq.Worker('q', process, options)
            for event in ('completed', 'failed'): worker.on(event, lambda *_, event=event: ended.done() or ended.set_result(event))
            try:
                await queue.add('job', {}, {'removeOnComplete': 1000})
                return await asyncio.wait_for(ended, 60), await queue.getJobCounts('completed', 'failed')
            finally:
                await worker.close()
                await queue.close()
        self.assertEqual(asyncio.run(work()), ('completed', {'completed': 1000, 'failed': 0}))


class EndlessScripts(Case):
    def test_others_get_busy_while_other_slots_go_on_until_script_kill(self):
        client, other = self.empty(1), self.client(0, self.leader(1))
        script = self.beside(self.client(1).eval, ENDLESS, 1, 'half')

        def is_busy():
            other.incr('beside')
            return self.hears_busy(client)
        until(is_busy, 60, 'a client hears BUSY')
        self.assertEqual(other.delete('beside'), 1)
        self.assertTrue(self.ring().settled())
        self.kill_script(client)
        self.assertRegex(str(script.exception(60)), 'Script killed by user')
        self.assertIsNone(client.get('half'))
        with self.assertRaisesRegex(redis.ResponseError, 'NOTBUSY'): client.script_kill()

    def hears_busy(self, client):
        try: self.assertIsNone(client.get('half'))
        except redis.ResponseError as error: return str(error).startswith('BUSY')

    def test_a_client_that_reconnects_gets_busy_for_the_script_that_it_gave_up(self):
        client, node = self.empty(1), self.ring().nodes[0]
        with socket.create_connection(node.address) as link:
            link.sendall(b''.join(map(encode, [[b'SELECT', b'1'], [b'EVAL', ENDLESS.encode(), b'1', b'half']])))
            until(lambda: self.hears_busy(client), 60, 'a client hears BUSY')
            address, observer = '{}:{}'.format(*link.getsockname()), self.client(0, node)
            observer.client_kill_filter(addr=address)
        until(lambda: address not in [item['addr'] for item in observer.client_list()], 60, 'the connection is gone')
        self.assertTrue(self.hears_busy(self.client(1, node)))
        self.kill_script(client)

    def test_neither_busy_nor_script_kill_hits_the_rest_of_a_pipeline(self):
        client = self.empty(1)
        pipeline = self.client(1).pipeline(transaction=False).rpush('list', 0).eval(ENDLESS, 1, 'half')
        for number in range(1, 10): pipeline.rpush('list', number)
        replies = self.beside(pipeline.execute, False)
        until(lambda: self.hears_busy(client), 60, 'another client hears BUSY')
        self.kill_script(client)
        first, killed, *rest = replies.result(60)
        self.assertRegex(str(killed), 'Script killed by user')
        self.assertEqual([first, *rest], list(range(1, 11)))

    def test_script_kill_at_another_node_ends_a_script_without_keys(self):
        first, second = self.ring().nodes[:2]
        script = self.beside(self.client(0, first).eval, 'while true do end', 0)
        self.kill_script(self.client(0, second))
        self.assertRegex(str(script.exception(60)), 'Script killed by user')

    def test_the_time_limit_is_a_setting_of_the_ring(self):
        client = self.empty(1)
        self.addCleanup(client.config_set, 'script-time-limit', 60_000)
        client.config_set('script-time-limit', 300)
        for script, keys in ((ENDLESS, ['{t}half']), ('while true do end', [])):
            for database in (0, 1):
                with self.assertRaisesRegex(redis.ResponseError, 'raise script-time-limit'):
                    self.client(database).eval(script, len(keys), *keys)
                self.assertIsNone(self.client(database).get('{t}half'))


class Kills(Case):
    def ring(self): return targets.ring_on_disk()

    def test_a_script_whose_leader_is_killed_while_it_is_applied_takes_effect_once(self):
        leader, client, count = self.leader(1), self.empty(1), settings.amount(100_000, 300_000)
        script = self.beside(client.eval, FILL, 1, 'done', count)
        until(lambda: self.client(1, leader).info('keyspace').get('db1', {}).get('keys') or script.done(), 120, 'the first effects are there')
        leader.end()
        self.assertEqual(script.result(120), 1)
        self.assertEqual((client.dbsize(), client.zcard('done'), client.get('done:runs')), (count + 2, count, b'1'))
        leader.start(*self.ring().nodes)
        leader.await_ready()
        self.ring().await_settled()
