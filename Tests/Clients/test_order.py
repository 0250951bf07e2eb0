"""On five nodes, a connection's commands take effect in the order sent, and a read of several keys sees one moment."""
import concurrent.futures
import contextlib
import random
import signal
import threading
import time
import unittest

import redis

import settings
import targets
from caches.client import bring_back
from processes import Gateway, Ring, until
from test_cross_slot import OnSharedRing, counters, pipeline
from wire import Link, tree

KEYS = [f'key:{number}' for number in range(24)]
APPEND = "return redis.call('append', KEYS[1], ARGV[1])"
# It keeps to its slot until it is asked to leave it.
STRAY = "return redis.call('incr', ARGV[1] == 'stay' and KEYS[1] or ARGV[1])"


def number(reply): return int(tree(reply)[1] or 0)


@contextlib.contextmanager
def repeating(*steps):
    """Runs each step in a loop on its own thread. Yields how often each has run."""
    is_over, counts = threading.Event(), [0] * len(steps)

    def repeat(index):
        try:
            while not is_over.is_set():
                steps[index]()
                counts[index] += 1
        finally: is_over.set()

    def await_rounds(rounds):
        before = list(counts)
        until(lambda: is_over.is_set() or all(now >= then + rounds for now, then in zip(counts, before, strict=True)), 120, lambda: counts)

    with concurrent.futures.ThreadPoolExecutor(len(steps)) as pool:
        runs = [pool.submit(repeat, index) for index in range(len(steps))]
        try: yield await_rounds
        finally: is_over.set()
        for run in runs: run.result()


class Order(OnSharedRing):
    def links(self):
        """One to each node, and one to a gateway."""
        addresses = targets.sharded_addresses()
        if targets.is_torc():
            ring = targets.sharded_ring()
            gateway = Gateway(ring.program, ring.folder, '-join', '{}:{}'.format(*addresses[0])).await_ready()
            self.addCleanup(gateway.end)
            addresses = [*addresses, gateway.address]
        return [self.link(address) for address in addresses * (1 if targets.is_torc() else 6)]

    def test_a_lock_and_its_data_in_one_pipeline_lose_no_update(self):
        done = []

        def add(link):
            locked, cart = pipeline(link, [('set', 'lock', 1, 'nx'), ('get', 'cart')])
            if locked != b'+OK\r\n': return
            pipeline(link, [('set', 'cart', number(cart) + 1), ('del', 'lock')])
            done.append(1)

        with repeating(*[lambda link=link: add(link) for link in self.links()]):
            until(lambda: len(done) >= settings.amount(300, 3000), 120, 'the lock is taken often')
        self.assertEqual(int(self.client().get('cart')), len(done))

    def test_nobody_sees_a_later_write_without_the_earlier_ones(self):
        """Each kind of filler takes its own route, and divides the pipeline in another way."""
        writer, *readers = self.links()
        draw = random.Random(settings.seed)
        fillers = [[], [], [('ping',)], [('set', 'large', b'x' * 70_000)], [('sort', 'missing')], [('rpoplpush', 'none', 'other')],
                   [('multi',), ('incr', 'a'), ('incr', 'b'), ('exec',)], [('eval', STRAY, 1, 'a', 'b')], [('mget', 'a', 'b')],
                   [('select', 1), ('incr', 'a'), ('select', 0)]]

        def write(): pipeline(writer, [command for key in KEYS for command in (('incr', key), *(draw.choice(fillers) if draw.random() < 0.2 else []))])

        def read(link):
            values = [number(reply) for reply in pipeline(link, [('get', key) for key in reversed(KEYS)])]
            self.assertEqual(values, sorted(values))

        with repeating(write, *[lambda link=link: read(link) for link in readers[-3:]]) as await_rounds: await_rounds(settings.amount(60, 600))

    def test_order_holds_between_databases(self):
        writer, reader = self.links()[:2]

        def through(databases, command): return [step for database in databases for step in (('select', database), (command, 'count'))]

        def read():
            values = [number(reply) for reply in pipeline(reader, through(range(8, -1, -1), 'get'))[1::2]]
            self.assertEqual(values, sorted(values))

        with repeating(lambda: pipeline(writer, through(range(9), 'incr')), read) as await_rounds: await_rounds(settings.amount(60, 600))

    def test_mget_and_exists_see_one_moment(self):
        writer, *readers = self.links()

        def write():
            pipeline(writer, [('mset', *[word for value in [random.random()] for key in KEYS for word in (key, value)])])
            if random.random() < 0.5: pipeline(writer, [('del', *KEYS)])

        def read(link):
            self.assertEqual(len({value for _, value in tree(pipeline(link, [('mget', *KEYS)])[0])[1]}), 1)
            self.assertIn(number(pipeline(link, [('exists', *KEYS)])[0]), (0, len(KEYS)))

        with repeating(write, *[lambda link=link: read(link) for link in readers[-3:]]) as await_rounds: await_rounds(settings.amount(100, 1000))

    def test_counts_and_listings_have_a_write_that_was_just_answered(self):
        writer, reader = self.client(0), self.client(1)
        for turn in range(1, 40):
            writer.mset({f'{turn}:{key}': 1 for key in KEYS})
            self.assertEqual(reader.dbsize() if turn % 2 else reader.info('keyspace')['db0']['keys'], turn * len(KEYS))
        writer.mset({key: 1 for key in KEYS})
        reader.flushdb()
        self.assertEqual(writer.exists(*KEYS), 0)

    def test_a_script_that_leaves_its_slot_keeps_its_place(self):
        self.agree(*[('eval', STRAY, 1, 'own', 'stay')] * 3, ('ping',), ('set', 'far', 10), ('eval', STRAY, 1, 'own', 'far'), ('incr', 'own'),
                   ('get', 'far'), ('set', 'far', 20), ('eval', STRAY, 1, 'own', 'far'), ('mget', 'far', 'own'))

    def test_a_script_that_no_list_or_bundle_can_run_goes_by_itself(self):
        slow = "for i = 1, ARGV[1] do end return redis.call('incr', KEYS[1])"
        self.agree(('eval', slow, 1, 'own', 1), ('ping',), *[('eval', slow, 1, 'own', 3_000_000), ('incr', 'own')] * 3)

    def test_each_command_of_a_pipeline_has_its_own_outcome(self):
        self.agree(('eval', APPEND, 1, 'text', 'a'), ('ping',), *[command for key in KEYS for command in (
            ('set', key, 'v'), ('lpush', key, 'wrong type'), ('eval', APPEND, 1, key, 'w'), ('mset', key, 1, 'half'), ('mget', key, 'text', key),
            ('multi',), ('incr', key), ('mset', key, 5, 'text', key), ('incr', key), ('exists', key, key, 'none'), ('exec',),
            ('hset', f'{key}:hash', *range(200)), ('hlen', f'{key}:hash'), ('del', key, key, f'{key}:hash'))])

    def test_a_command_that_needs_the_general_route_holds_no_other_back(self):
        members = [f'member:{index:040}' for index in range(4000)]
        self.agree(('rpush', 'list', *members), ('set', 'large', b'x' * 2_000_000), *[command for key in KEYS for command in (
            ('incr', key), ('lrange', 'list', 0, -1) if key[-1] == '3' else ('get', 'large') if key[-1] == '7' else ('get', key))])

    def test_collections_that_come_and_go_in_one_pipeline_leave_nothing(self):
        members = [f'member:{index:040}' for index in range(600)]
        self.agree(*[command for key in KEYS[:4] for command in (
            ('rpush', key, *members), ('sadd', f'{key}:set', *members), ('del', key), ('rename', f'{key}:set', f'{{{key}:set}}2'),
            ('scard', f'{{{key}:set}}2'), ('set', f'{{{key}:set}}2', 1, 'px', 100_000))], ('dbsize',))


@unittest.skipUnless(targets.is_torc(), 'about Torc')
class Setting(OnSharedRing):
    def transactions_of_a_pipeline(self, link):
        before = counters(targets.sharded_ring().nodes)['transactions']
        pipeline(link, [('incr', key) for key in KEYS])
        return counters(targets.sharded_ring().nodes)['transactions'] - before

    def test_a_connection_or_the_ring_can_choose_the_order_per_key(self):
        link, client = self.link(), self.client()
        self.assertEqual(link.ask(b'client', b'pipeline-order'), b'$6\r\nstrict\r\n')
        self.assertEqual(self.transactions_of_a_pipeline(link), 1)
        self.assertIn(b'strict or per-key', link.ask(b'client', b'pipeline-order', b'none'))
        link.ask(b'client', b'pipeline-order', b'PER-KEY')
        self.assertEqual(self.transactions_of_a_pipeline(link), 0)
        link.ask(b'reset')
        self.assertEqual(self.transactions_of_a_pipeline(link), 1)
        self.addCleanup(client.config_set, 'pipeline-order', 'strict')
        client.config_set('pipeline-order', 'per-key')
        self.assertEqual(self.transactions_of_a_pipeline(link), 0)
        link.ask(b'client', b'pipeline-order', b'strict')
        self.assertEqual(self.transactions_of_a_pipeline(link), 1)

    def test_only_cluster_mode_keeps_the_order_per_key(self):
        for flags, order in (['-sharding', 'always'], b'strict'), (['-db0', 'single'], b'strict'), (['-redis-cluster'], b'per-key'):
            with contextlib.closing(Ring(settings.binaries, 1, '-replicas', '1', *flags)) as ring:
                self.assertEqual(ring.nodes[0].ask('CLIENT', 'PIPELINE-ORDER')[1], order)


@unittest.skipUnless(targets.is_torc(), 'about Torc')
class UnderFaults(unittest.TestCase):
    def test_a_read_never_sees_the_write_behind_it_when_the_leader_dies(self):
        ring = self.enterContext(contextlib.closing(Ring(settings.binaries, 3, '-fsync', 'everysec', storage='rocksdb')))

        def count(link, name):
            replies = pipeline(link, [(command, f'{name}:{key}') for key in KEYS for command in ('get', 'incr')])
            for before, after in zip(replies[::2], replies[1::2], strict=True):
                if before.startswith(b'$') and after.startswith(b':'): self.assertEqual(number(before) + 1, number(after))

        for _ in range(settings.amount(3, 10)):
            leader = ring.leader('any')
            links = [self.enterContext(contextlib.closing(Link(node.address))) for node in ring.nodes * 4 if node is not leader]
            with repeating(*[lambda link=link, name=name: count(link, name) for name, link in enumerate(links)]) as await_rounds:
                await_rounds(10)
                leader.end()
                await_rounds(10)
            bring_back(ring, leader)

    def test_pipelines_are_whole_and_done_once_while_nodes_are_killed_and_paused(self):
        ring = self.enterContext(contextlib.closing(Ring(settings.binaries, 5, '-fsync', 'everysec', storage='rocksdb')))
        acknowledged, in_doubt = [], []

        def write(node):
            with contextlib.closing(Link(node.address)) as link:
                try: replies = pipeline(link, [('incr', key) for key in KEYS])
                except OSError: replies = []
            replies = [*replies, *[b''] * (len(KEYS) - len(replies))]
            # A pipeline that is declined goes command by command, and any of them may fail.
            for key, reply in zip(KEYS, replies, strict=True):
                if reply.startswith(b':'): acknowledged.append(key)
                elif not reply.startswith((b'-UNAVAILABLE', b'-TRYAGAIN')): in_doubt.append(key)

        def transfer(node):
            with redis.Redis(*node.address, retry=None) as client, contextlib.suppress(redis.RedisError):
                source, target = random.sample(range(8), 2)
                client.pipeline().decr(f'account:{source}').incr(f'account:{target}').execute()
                self.assertEqual(sum(int(value or 0) for value in client.mget(f'account:{index}' for index in range(8))), 0)

        def at(node, step):
            """A refused connection has sent nothing, so it leaves no doubt."""
            try: step(node)
            except OSError: time.sleep(0.01)

        steps = [lambda node=node, step=step: at(node, step) for node in ring.nodes[1:4] for step in (write, transfer)]
        with repeating(*steps) as await_rounds:
            for victim in ring.nodes[2:2 + settings.amount(2, 3)]:
                await_rounds(10)
                victim.end()
                ring.await_led()
                await_rounds(10)
                bring_back(ring, victim)
            ring.nodes[3].process.send_signal(signal.SIGSTOP)
            ring.await_led()
            until(lambda: ring.nodes[0].ask('MSET', *[word for key in KEYS for word in (f'{key}:other', 1)])[1] == b'OK', 30, 'the others go on')
            ring.nodes[3].process.send_signal(signal.SIGCONT)
            await_rounds(10)
        with redis.Redis(*ring.nodes[0].address) as client:
            for key, value in zip(KEYS, client.mget(KEYS), strict=True):
                self.assertIn(int(value) - acknowledged.count(key), range(in_doubt.count(key) + 1), key)
