"""Transactions, scripts and commands on keys of any slots of database 0: Redis's replies, and all or nothing while nodes fail."""
import collections
import concurrent.futures
import contextlib
import json
import random
import signal
import socket
import threading
import time
import unittest

import redis

import settings
import targets
from caches.client import bring_back
from processes import Ring, until
from wire import Errand, Link, encode, exchange

TRANSFER = '''
local from, to = 'account:' .. ARGV[1], 'account:' .. ARGV[2]
local amount = math.min(tonumber(redis.call('get', from)), tonumber(ARGV[3]))
redis.call('decrby', from, amount)
redis.call('incrby', to, amount)
return amount'''


def pipeline(link, commands, seconds=120):
    request = b''.join(encode([word if isinstance(word, bytes) else str(word).encode() for word in command]) for command in commands)
    return exchange([Errand(link, [request], len(commands))], seconds)[0]


def counters(nodes):
    return collections.Counter({name: sum(redis.Redis(*node.address).info('stats')[f'cross_slot_{name}'] for node in nodes)
                                for name in ('transactions', 'retries', 'runs')})


class OnSharedRing(unittest.TestCase):
    def setUp(self): self.client().flushall()

    def client(self, number=0):
        addresses = targets.sharded_addresses()
        return self.enterContext(redis.Redis(*addresses[number % len(addresses)], socket_timeout=120))

    def link(self, address=None): return self.enterContext(contextlib.closing(Link(address or targets.sharded_addresses()[0])))

    def agree(self, *commands):
        """The commands, as one pipeline, have the replies that they have on Redis."""
        ours, theirs = (pipeline(self.link(address), [('flushall',), *commands]) for address in (None, targets.oracle().address))
        for command, own, other in zip(commands, ours[1:], theirs[1:], strict=True):
            self.assertTrue(own == other, f'{str(command)[:200]}: {own[:200]} instead of {other[:200]}')


class Replies(OnSharedRing):
    def test_a_pipeline_sees_its_own_cross_slot_commands_in_order(self):
        self.agree(*[command for n in range(30) for command in (
            ('set', 'a', n), ('rename', 'a', 'b'), ('get', 'b'), ('get', 'a'), ('mset', 'a', 1, 'c', n), ('incr', 'c'),
            ('eval', "return redis.call('incr', 'undeclared')", 1, 'a'), ('get', 'undeclared'), ('del', 'a', 'b', 'c'), ('dbsize',))])

    def test_large_collections_are_renamed_copied_and_combined(self):
        members = [f'member:{n:040}' for n in range(20_000)]
        self.agree(
            ('rpush', 'list', *members), ('sadd', 'set', *members), ('sadd', 'other', *members[::3]),
            ('zadd', 'zset', *[word for n, member in enumerate(members) for word in (n, member)]), ('rpush', 'renamed', *members[:500]),
            ('rename', 'list', 'renamed'), ('copy', 'renamed', 'copy'), ('lmove', 'copy', 'list', 'left', 'left'),
            ('lrange', 'renamed', 0, -1), ('lrange', 'copy', 0, -1), ('sinterstore', 'both', 'set', 'other'), ('sort', 'both', 'alpha'),
            ('zunionstore', 'sum', 2, 'zset', 'other'), ('zrange', 'sum', 0, -1, 'withscores'),
            ('multi',), ('rename', 'zset', 'moved'), ('zadd', 'moved', -1, 'first'), ('copy', 'moved', 'zset'), ('zpopmax', 'moved', 900),
            ('exec',), ('zrange', 'moved', 0, -1), ('zrange', 'zset', 0, -1), ('dbsize',))

    def test_long_strings_and_elements_travel_whole(self):
        value = bytes(range(256)) * 1200
        self.agree(
            ('mset', 'a', value, 'b', value[1:]), ('msetnx', 'a', 1, 'c', 2), ('bitop', 'xor', 'c', 'a', 'b'), ('get', 'c'),
            ('rename', 'a', 'd'), ('get', 'd'), ('rpush', 'list', *[value[n:n + 9000] for n in range(300)]),
            ('multi',), ('lrange', 'list', 0, -1), ('append', 'b', 'x'), ('exec',), ('del', 'b', 'c', 'd', 'missing'), ('dbsize',))

    def test_long_strings_are_replaced_or_kept_without_being_read(self):
        long = b'x' * 100_000
        replacing = [('rename', 'small', 'long'), ('renamenx', 'small', 'long'), ('msetnx', 'long', 1, 'new', 2), ('copy', 'small', 'long'),
                     ('sunionstore', 'long', 'set'), ('sinterstore', 'long', 'set', 'none'), ('zunionstore', 'long', 1, 'set'),
                     ('sort', 'set', 'store', 'long'), ('bitop', 'not', 'long', 'small'), ('exists', 'long', 'small'), ('del', 'long', 'small')]
        self.agree(*[step for command in replacing for step in (
            ('set', 'long', long, 'ex', 1000), ('set', 'small', 1), ('sadd', 'set', 1, 2), ('multi',), ('rename', 'set', 'set'), ('sort', 'set'), command,
            ('type', 'long'), ('strlen', 'long'), ('persist', 'long'), ('exec',), ('dbsize',))])

    def test_sort_finds_its_weights_and_fields_in_any_slot(self):
        self.agree(
            ('rpush', 'ids', *range(200)), *[('set', f'weight:{n}', n * 37 % 200) for n in range(200)],
            *[('hset', f'user:{n}', 'name', f'n{n}') for n in range(0, 200, 2)],
            ('sort', 'ids', 'by', 'weight:*', 'get', 'user:*->name', 'get', '#'), ('set', 'weight:0', 999),
            ('sort', 'ids', 'by', 'weight:*', 'store', 'sorted'), ('lrange', 'sorted', 0, -1))

    def test_scripts_and_transactions_list_and_flush_all_keys(self):
        listing = "local keys = redis.call('keys', ARGV[1]) table.sort(keys) return keys"
        self.agree(
            *[('set', f'key:{n}', n) for n in range(300)], ('set', '{tag}a', 1), ('rpush', 'other', *range(5000)),
            ('eval', "redis.call('del', 'key:1') redis.call('set', 'key:new', 1) " + listing, 0, 'key:*'),
            ('eval', listing, 2, 'a', 'b', '{tag}*'), ('multi',), ('del', 'key:2'), ('dbsize',), ('flushdb',), ('set', 'last', 1),
            ('randomkey',), ('scan', 0), ('exec',), ('dbsize',))

    def test_a_script_scans_by_its_count(self):
        scan = """local cursor, found, longest = '0', {}, 0
            repeat
                local page = redis.call('scan', cursor, 'match', ARGV[1], 'count', 500)
                cursor, longest = page[1], math.max(longest, #page[2])
                for _, key in ipairs(page[2]) do found[key] = true end
                if ARGV[2] == 'del' and #page[2] > 0 then redis.call('del', unpack(page[2])) end
            until cursor == '0'
            local count = 0
            for _ in pairs(found) do count = count + 1 end
            return {count, longest <= 1000 and 1 or 0}"""
        self.agree(('mset', *[word for n in range(9000) for word in (f'key:{n}', n)]), ('mset', *[word for n in range(1500) for word in (f'k{{tag}}{n}', n)]),
                   ('eval', "redis.call('del', 'k{tag}7') redis.call('mset', 'k{tag}new', 1, 'knew', 1, 'k{tag}8', 1) " + scan, 0, 'k*', 'keep'),
                   ('eval', scan, 0, 'key:*', 'del'), ('dbsize',))

    def test_a_script_cannot_catch_the_end_of_its_slot(self):
        self.agree(('eval', "redis.call('set', KEYS[1], 1) return {pcall(redis.call, 'incr', 'b'), redis.pcall('incr', 'c')}", 1, 'a'),
                   ('mget', 'a', 'b', 'c'))

    def test_a_script_that_would_loop_on_missing_keys_ends(self):
        self.agree(('set', 'b', 1), ('eval', "while redis.call('exists', 'b') == 0 do end return 1", 2, 'a', 'c'))

    def test_a_transaction_spans_all_slots(self):
        keys = [f'key:{n}' for n in range(settings.amount(40_000, 200_000))]
        self.agree(('multi',), ('mset', *[word for key in keys for word in (key, key)]), ('exec',), ('dbsize',), ('mget', *keys[::97]))

    def test_no_reader_sees_a_part_of_a_large_mset_or_del(self):
        keys = [f'key:{n}' for n in range(20_000)]
        for database in (0, 1):
            writer, reader = (self.enterContext(redis.Redis(*targets.sharded_addresses()[0], db=database, socket_timeout=120)) for _ in range(2))
            for command in (('mset', *[word for key in keys for word in (key, 1)]), ('del', *keys)):
                with concurrent.futures.ThreadPoolExecutor(1) as pool:
                    write = pool.submit(writer.execute_command, *command)
                    while not write.done(): self.assertIn(reader.pipeline().exists(*keys[::1000]).execute()[0], (0, 20))
                    self.assertTrue(write.result())


class Behaviour(OnSharedRing):
    def test_watch_notices_changes_in_any_slot_and_keys_that_came_and_went(self):
        client, other = self.client(), self.client(1)
        for change, is_aborted in ((lambda: other.set('b', 1), True), (lambda: other.set('d', 1), False),
                                   (lambda: (other.set('c', 1), other.delete('c')), True)):
            with client.pipeline() as pipe:
                pipe.watch('a', 'b', 'c')
                change()
                pipe.multi()
                pipe.incr('x').incr('y')
                with self.assertRaises(redis.WatchError) if is_aborted else contextlib.nullcontext(): pipe.execute()
        self.assertEqual(client.mget('x', 'y'), [b'1', b'1'])

    def test_expiries_move_with_their_keys_and_fields(self):
        client = self.client()
        client.hset('hash', mapping={f'field{n}': 'v' * 100 for n in range(3000)}), client.set('string', 1, px=3000)
        client.hpexpire('hash', 3000, 'field1')
        client.pipeline().rename('hash', 'other').rename('string', 'moved').execute()
        until(lambda: client.dbsize() == 1 and client.hlen('other') == 2999, 13, 'both have expired')

    def test_events_come_for_every_slot(self):
        client = self.client()
        client.set('a', 1), client.config_set('notify-keyspace-events', 'EA')
        self.addCleanup(client.config_set, 'notify-keyspace-events', '')
        with client.pubsub() as listener:
            listener.psubscribe('__keyevent*'), listener.get_message(timeout=10)
            client.pipeline().rename('a', 'b').set('c', 1).execute()
            heard = {(message['channel'].split(b':')[1], message['data']) for message in [listener.get_message(timeout=10) for _ in range(3)]}
        self.assertEqual(heard, {(b'rename_from', b'a'), (b'rename_to', b'b'), (b'set', b'c')})

    def test_a_write_over_an_expired_key_publishes_the_expiry_first(self):
        client = self.client()
        client.config_set('notify-keyspace-events', 'Exn')
        self.addCleanup(client.config_set, 'notify-keyspace-events', '')
        writes = [('set', '@', 2), ('set', '@', 2, 'nx'), ('incr', '@'), ('rpush', '@', 1), ('mset', '@', 1, 'other', 1), ('copy', 'other', '@')]
        client.set('other', 1)
        with client.pubsub() as listener:
            listener.psubscribe('__keyevent*'), listener.get_message(timeout=10)
            for number, write in enumerate(writes * 3):
                key, heard = f'brief{number}'.encode(), []
                client.set(key, 1, px=1)
                until(lambda key=key: client.pttl(key) == -2, 10, 'it has expired')
                client.execute_command(*[key if word == '@' else word for word in write])
                while heard.count(b'new') < 2:
                    message = listener.get_message(timeout=10)
                    if message['data'] == key: heard.append(message['channel'].split(b':')[1])
                self.assertEqual(heard, [b'new', b'expired', b'new'], write)

    def await_blocked(self, count): until(lambda: self.client().info('clients')['blocked_clients'] >= count, 10, 'they wait')

    def test_clients_that_wait_on_several_slots_are_served_in_their_order(self):
        client = self.client()
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            waiters = []
            for count in range(1, 7):
                waiters.append(pool.submit(self.client().blpop, ['a', 'b'], 30))
                self.await_blocked(count)
            for number, waiter in enumerate(waiters):
                client.rpush('ab'[number // 3], number)
                self.assertEqual(waiter.result()[1], b'%d' % number)

    def test_a_blocking_pop_takes_the_first_key_and_is_woken_by_any(self):
        client, queues = self.client(), [f'queue{n}' for n in range(6)]
        client.rpush('queue4', 'late'), client.rpush('queue2', 'early')
        self.assertEqual([client.blpop(queues, 0.05) for _ in range(3)], [(b'queue2', b'early'), (b'queue4', b'late'), None])
        with concurrent.futures.ThreadPoolExecutor() as pool:
            for queue in queues:
                waiter = pool.submit(self.client().brpop, queues, 30)
                self.await_blocked(1)
                self.client(1).pipeline().set('record', 1).lpush(queue, 'job').execute()
                self.assertEqual(waiter.result(), (queue.encode(), b'job'))

    @unittest.skipUnless(targets.is_torc(), 'about Torc')
    def test_blocked_commands_do_not_poll(self):
        client = self.client()
        for stream in ('one', 'two'): client.xgroup_create(stream, 'group', mkstream=True)
        before = counters(targets.sharded_ring().nodes)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            waiters = [pool.submit(self.client().xreadgroup, 'group', 'me', {'one': '>', 'two': '>'}, block=30_000),
                       pool.submit(self.client().xread, {'one': '$', 'two': '$'}, block=30_000),
                       pool.submit(self.client().blmove, 'source', 'target', 30)]
            self.await_blocked(3)
            self.assertIsNone(client.blpop(['a', 'b'], 0.5))
            self.assertEqual((counters(targets.sharded_ring().nodes) - before)['transactions'], 4)
            client.xadd('two', {'a': 1}, id='1-1'), client.rpush('source', 'job')
            message = [[b'two', [(b'1-1', {b'a': b'1'})]]]
            self.assertEqual([waiter.result() for waiter in waiters], [message, message, b'job'])

    def test_a_worker_never_pops_an_id_whose_record_is_missing(self):
        count = settings.amount(3000, 30_000)

        def enqueue(n): return [('hset', f'job:{n}', 'data', n), *[('lrem', 'queue', 0, n)] * (n % 2), ('rpush', 'queue', n)]

        def work(worker):
            return sum(not worker.exists(b'job:' + worker.blpop('queue', 30)[1]) for _ in range(count // 3))
        with concurrent.futures.ThreadPoolExecutor() as pool:
            workers = [pool.submit(work, self.client(number)) for number in range(3)]
            for start in range(0, count, 30):
                with contextlib.closing(Link(targets.sharded_addresses()[0])) as link:
                    pipeline(link, enqueue(start + 1))
                    pipeline(link, [command for n in range(start, start + 30) if n != start + 1 for command in enqueue(n)])
            self.assertEqual([worker.result() for worker in workers], [0, 0, 0])

    def test_all_transactions_on_two_hot_keys_get_through(self):
        def add(number):
            client, keys = self.client(number), ['a', 'b'][::1 if number % 2 else -1]
            return [tuple(client.pipeline().incr(keys[0]).incr(keys[1]).execute()) for _ in range(40)]
        with concurrent.futures.ThreadPoolExecutor(24) as pool: replies = [reply for part in pool.map(add, range(24)) for reply in part]
        self.assertEqual(sorted(replies), [(n, n) for n in range(1, 961)])

    def test_large_writes_that_share_a_commit_are_all_done(self):
        links, value = [self.link() for _ in range(30)], b'v' * 30_000
        errands = [Errand(link, [encode([b'MSET', b'{hot}%d' % n, value, b'other%d' % n, b'1'])], 1) for n, link in enumerate(links)]
        self.assertEqual((exchange(errands), self.client().dbsize()), ([[b'+OK\r\n']] * 30, 60))

    def test_a_script_that_fails_takes_no_other_client_with_it(self):
        script = "redis.call('incr', KEYS[1]) redis.call('incr', KEYS[2]) if ARGV[1] == '1' then error('failed') end"

        def add(number):
            client = self.client()
            for _ in range(30):
                with self.assertRaises(redis.ResponseError) if number % 2 else contextlib.nullcontext():
                    client.eval(script, 2, 'a', 'b', number % 2)
        with concurrent.futures.ThreadPoolExecutor(10) as pool: list(pool.map(add, range(10)))
        self.assertEqual(self.client().mget('a', 'b'), [b'300'] * 2)

    @unittest.skipUnless(targets.is_torc(), 'about Torc')
    def test_a_scan_of_many_keys_and_pages_takes_few_runs(self):
        client, count = self.client(), 20_000
        pipeline(self.link(), [('hset', f'job:{n}', 'data', n) for n in range(count)])
        client.zadd('done', {f'job:{n}': n for n in range(count)})
        before = counters(targets.sharded_ring().nodes)
        script = "for _, id in ipairs(redis.call('zrange', KEYS[1], 0, -1)) do redis.call('del', id) end return redis.call('del', KEYS[1])"
        self.assertEqual((client.eval(script, 1, 'done'), client.dbsize()), (1, 0))
        self.assertLess((counters(targets.sharded_ring().nodes) - before)['runs'], 40)

    @unittest.skipUnless(targets.is_torc(), 'about Torc')
    def test_a_script_that_cannot_go_on_without_each_value_takes_few_runs(self):
        client, count = self.client(), 1000
        client.mset({f'order:{n}': json.dumps({'price': n}) for n in range(count)})
        client.rpush('list', *[f'member:{n:040}' for n in range(20_000)])
        before = counters(targets.sharded_ring().nodes)
        script = """local sum = 0
            for id = 0, ARGV[1] - 1 do sum = sum + cjson.decode(redis.call('get', 'order:' .. id)).price end
            return redis.call('incrby', 'total', sum + #redis.call('lrange', 'list', 0, -1))"""
        self.assertEqual(client.eval(script, 0, count), sum(range(count)) + 20_000)
        self.assertLess((counters(targets.sharded_ring().nodes) - before)['runs'], 20)

    @unittest.skipUnless(targets.is_torc(), 'about Torc')
    def test_script_kill_ends_a_script_on_several_slots_and_undoes_it(self):
        client = self.client()

        def kill():
            with contextlib.suppress(redis.ResponseError): return self.client(1).script_kill()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            for value in ('small', 'large' * 100_000):
                script = pool.submit(client.eval, "redis.call('mset', KEYS[1], ARGV[1], KEYS[2], 1) while true do end", 2, 'a', 'b', value)
                until(kill, 10, 'it is killed')
                self.assertRaisesRegex(redis.ResponseError, 'killed', script.result)
        self.assertEqual(client.mget('a', 'b'), [None, None])

    @unittest.skipUnless(targets.is_torc(), 'about Torc')
    def test_a_json_batch_is_atomic_in_order_and_done_once(self):
        def ask(number, *requests):
            with socket.create_connection(targets.sharded_addresses()[number], 20) as link, link.makefile() as lines:
                link.sendall(''.join(json.dumps(request) for request in requests).encode())
                return [json.loads(lines.readline()) for _ in requests]

        def batch(*writes, **fields): return {'type': 'BATCH', 'value': ''.join(json.dumps(write) for write in writes)} | fields
        add = batch({'type': 'INCR', 'key': 'a'}, {'type': 'INCR', 'key': 'b'}, client='test', seq=1)
        _, first, read = ask(0, {'type': 'SET', 'key': 'b', 'value': '10'}, add, {'type': 'GET', 'key': 'b'})
        again, = ask(1, add | {'retry': True})
        self.assertEqual((first['status'], read['value'], again['version']), ('SUCCESS', '11', first['version']))
        self.assertEqual([json.loads(line)['value'] for line in again['value'].splitlines()], ['1', '11'])
        self.client().rpush('list', 1)
        failed, = ask(2, batch({'type': 'INCR', 'key': 'a'}, {'type': 'INCR', 'key': 'list'}))
        self.assertEqual((failed['status'], self.client().mget('a', 'b')), ('ERROR', [b'1', b'11']))


@unittest.skipUnless(targets.is_torc(), 'needs a ring')
class OnOwnRing(unittest.TestCase):
    ACCOUNTS = [f'account:{number}' for number in range(40)]

    def test_cluster_clients_keep_their_error(self):
        with contextlib.closing(Ring(settings.binaries, 3, '-redis-cluster')) as ring, contextlib.ExitStack() as stack:
            links = [stack.enter_context(contextlib.closing(Link(node.address))) for node in ring.nodes]
            leader, = (link for link in links if not pipeline(link, [('get', 'a')])[0].startswith(b'-MOVED'))
            replies = pipeline(leader, [('rename', 'a', 'b'), ('eval', "redis.call('set', 'b', 1)", 1, 'a'),
                                        ('multi',), ('set', 'a', 1), ('set', 'b', 1), ('exec',), ('dbsize',)])
        self.assertEqual([replies[index][:10] for index in (0, 1, 5, 6)], [b'-CROSSSLOT'] * 3 + [b':0\r\n'])

    def step(self, client, kind, draw):
        """One transfer, which returns None, or a reader's sum."""
        one, other = draw.sample(range(len(self.ACCOUNTS)), 2)
        if kind == 'script': client.eval(TRANSFER, 0, one, other, draw.randrange(100))
        elif kind == 'multi': client.pipeline().decrby(self.ACCOUNTS[one], 7).incrby(self.ACCOUNTS[other], 7).execute()
        else: return sum(map(int, client.pipeline().mget(self.ACCOUNTS).execute()[0]))

    def test_no_reader_sees_another_sum_while_nodes_are_killed_and_paused(self):
        ring = self.enterContext(contextlib.closing(Ring(settings.binaries, 4, '-fsync', 'always', storage='rocksdb')))
        redis.Redis(*ring.nodes[0].address).mset(dict.fromkeys(self.ACCOUNTS, 1000))
        over, done, sums = threading.Event(), collections.Counter(), set()

        def keep(node, kind):
            client, draw = redis.Redis(*node.address, retry=None, socket_timeout=30), random.Random(f'{settings.seed}{node.name}{kind}')
            while not over.is_set():
                try:
                    sums.add(self.step(client, kind, draw))
                    done[node.name, kind] += 1
                except redis.RedisError: over.wait(0.02)

        def await_progress(nodes):
            before = done.copy()
            until(lambda: all((done - before)[node.name, kind] >= 20 for node in nodes for kind in kinds), 60, lambda: f'work goes on: {done - before}')
        kinds = ('script', 'multi', 'read')
        with concurrent.futures.ThreadPoolExecutor(12) as pool:
            try:
                workers = [pool.submit(keep, node, kind) for node in ring.nodes for kind in kinds]
                for number in range(settings.amount(3, 24)):
                    await_progress(ring.nodes)
                    victim = ring.nodes[number % 4]
                    if number % 2: victim.process.send_signal(signal.SIGSTOP)
                    else: victim.end(signal.SIGKILL)
                    began = time.monotonic()
                    await_progress([node for node in ring.nodes if node is not victim])
                    print(f'  all other clients went on within {time.monotonic() - began:.1f} s', flush=True)
                    if number % 2: victim.process.send_signal(signal.SIGCONT)
                    else: bring_back(ring, victim)
                for node in ring.nodes: node.end(signal.SIGKILL)
                for node in ring.nodes: node.start(*ring.nodes)
                await_progress(ring.nodes)
            finally:
                over.set()
                for node in ring.nodes: node.process.send_signal(signal.SIGCONT)
            for worker in workers: worker.result()
        self.assertEqual(sums, {None, 1000 * len(self.ACCOUNTS)})
