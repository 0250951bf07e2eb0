"""Commands that wait, and replies that come in pieces, with clients at all nodes of a ring."""
import contextlib
import functools
import itertools
import os
import re
import select
import shlex
import signal
import time
import unittest

import settings
import targets
from processes import Ring, until
from wire import CLOSED, Errand, Link, encode, exchange, tree

DATABASE = 9
GROUP, READ_GROUP = 'XGROUP CREATE a g $ MKSTREAM', 'XREADGROUP GROUP g c COUNT 1 BLOCK 0 STREAMS a >'
# Each blocking command, with what must be there before and what serves it.
COMMANDS = [
    *(('', command, 'RPUSH a 1 2 3') for command in (
        'BLPOP b a 0', 'BRPOP a b 0', 'BLMOVE a b LEFT RIGHT 0', 'BRPOPLPUSH a b 0', 'BLMPOP 0 2 b a RIGHT COUNT 2')),
    *(('', command, 'ZADD a 1 x 2.5 y 3 z') for command in ('BZPOPMIN b a 0', 'BZPOPMAX a 0', 'BZMPOP 0 2 b a MIN COUNT 2')),
    ('XADD a 1-1 f old', 'XREAD BLOCK 0 STREAMS b a $ $', 'XADD a 2-1 f v'),
    (GROUP, READ_GROUP, 'XADD a 2-1 f v'),
]
# What is there, who waits in which order, and what is done then. All are served in the end.
STORIES = [
    ('', 'BLPOP a 0; BRPOP a 0; BLMOVE a b LEFT LEFT 0; BLMPOP 0 1 a LEFT COUNT 2; BLPOP a 0; BLPOP c a 0', 'RPUSH a 1 2 3 4 5 6 7 8'),
    ('', 'BLPOP a 0; BLPOP a 0; BLPOP a 0; BLPOP a 0', 'LPUSH a 1; LPUSH a 2; LPUSH a 3; LPUSH a 4'),
    ('', 'BZPOPMIN a 0; BZPOPMAX a 0; BZPOPMIN a 0', 'ZADD a 1 w 2 x 3 y 4 z'),
    ('', 'BLPOP a a 0', 'RPUSH a 1 2'),
    ('', 'BLPOP c 0; BLMOVE b c LEFT LEFT 0; BLMOVE a b LEFT LEFT 0', 'RPUSH a 1'),
    ('', 'BRPOPLPUSH a a 0; BRPOPLPUSH a a 0', 'RPUSH a 1 2 3'),
    ('SET b text', 'BRPOPLPUSH a b 0; BLPOP a 0', 'RPUSH a 1'),
    ('', 'BZPOPMIN a 0; BLPOP a 0', 'SET a text; DEL a; RPUSH a 1; ZADD a 1 x'),
    ('RPUSH b 1 2', 'BLPOP a 0', 'RENAME b a'),
    ('RPUSH b 1 2', 'BLPOP a 0', 'COPY b a'),
    ('RPUSH b 2 1', 'BLPOP a 0', 'SORT b STORE a'),
    ('ZADD b 1 x 2 y', 'BZPOPMAX a 0', 'ZUNIONSTORE a 1 b'),
    ('', 'BLPOP a 0', 'MULTI; LPUSH a 1; LPUSH a 2; LLEN a; EXEC'),
    ('', 'BLPOP a 0', 'MULTI; RPUSH a 1; DEL a; EXEC; RPUSH a 2'),
    ('', 'BLPOP a 0', '''EVAL "redis.call('LPUSH', KEYS[1], 1) return redis.call('LPUSH', KEYS[1], 2)" 1 a'''),
    ('', 'BLPOP a 0', 'FLUSHDB; RPUSH a 1'),
    ('', 'XREAD BLOCK 0 STREAMS a 5; XREAD BLOCK 0 STREAMS a $; XREAD BLOCK 0 STREAMS a $', 'XADD a 1-1 f v; XADD a 6-1 f v'),
    (GROUP, f'{READ_GROUP}; {READ_GROUP}; XREAD BLOCK 0 STREAMS a $', 'XADD a 1-1 f v; XADD a 2-1 f v; XPENDING a g'),
    (f'XADD a 1-1 f v; {GROUP}', READ_GROUP, 'XGROUP DESTROY a g'),
    (GROUP, READ_GROUP, 'DEL a'),
    (GROUP, READ_GROUP, 'SET a text'),
    # Nothing overtakes a waiter, whether the pipeline goes as single commands or as a list.
    *(('', 'BLPOP a 0', f'RPUSH a 1; {then}{padding}') for padding in ('', '; EXISTS b' * 10) for then in (
        'LLEN a', 'LPOP a', 'DEL b a', 'FLUSHDB', 'DBSIZE', 'KEYS *', 'RANDOMKEY', 'SET a text', 'PEXPIRE a 0', 'RENAMENX a a', 'MULTI; LTRIM a 1 0; LLEN a; EXEC',
        '''EVAL "return redis.call('RPOP', KEYS[1])" 1 a''')),
    ('', 'BRPOP a 0; BRPOP a 0; BRPOP a 0; BRPOP a 0; BRPOP a 0', '; '.join(f'LPUSH a {job}; LTRIM a 0 0' for job in range(6))),
    # Nor does an addition that would change which element a waiter gets.
    *(('', waiting, then + padding) for padding in ('', '; EXISTS b' * 10) for waiting, then in (
        *((pop, 'LPUSH a 1; LPUSH a 2; LPUSHX a 3') for pop in ('BLPOP a 0', 'BLMOVE a b LEFT RIGHT 0', 'BLMPOP 0 2 c a LEFT')),
        *((pop, 'RPUSH a 1; RPUSH a 2; RPUSHX a 3') for pop in ('BRPOP a 0', 'BRPOPLPUSH a b 0', 'BLMPOP 0 1 a RIGHT')),
        ('BLPOP a 0; BRPOP a 0', 'RPUSH a 1; RPUSH a 2; RPUSH a 3'),
        ('BLPOP a 0', '''LPUSH a 1; EVAL "return redis.call('LPUSH', KEYS[1], 2)" 1 a'''),
        *((pop, 'ZADD a 2 x; ZADD a 3 y 1 z') for pop in ('BZPOPMIN a 0', 'BZMPOP 0 1 a MIN', 'BZPOPMAX a 0')),
        ('BZPOPMIN a 0', 'ZADD a 1 y; ZADD a 1 x'), ('BZPOPMIN a 0', 'ZADD a 1 x; ZADD a 5 x'),
        ('BZPOPMAX a 0', 'ZADD a 1 x; ZADD a INCR 1 x'))),
    # Nor does an addition behind its element.
    *(('', waiting, then + padding) for padding in ('', '; EXISTS b' * 10) for waiting, then in (
        ('BLPOP a 0; BLPOP a 0', 'RPUSH a 1; RPUSH a 2; RPUSH a 3; RPUSH a 4'),
        ('BLMPOP 0 1 a LEFT COUNT 5', 'RPUSH a 1; RPUSH a 2'),
        ('BZMPOP 0 1 a MIN COUNT 5', 'ZADD a 1 x; ZADD a 2 y'),
        ('BZPOPMIN a 0; BZPOPMIN a 0; BZPOPMIN a 0', 'ZADD a 0 x; ZADD a 0 x; ZADD a 0 x'),
        ('XREAD BLOCK 0 STREAMS a $', 'XADD a 1-1 f v; XADD a 2-1 f v'))),
    ('', '; '.join(['BLPOP a 0'] * 50), '; '.join(f'RPUSH a {job}' for job in range(52))),
    ('', '; '.join(['BZPOPMIN a 0'] * 100), '; '.join(['ZADD a 0 x'] * 100)),
    ('', 'BZPOPMIN a 0; BZPOPMIN a 0', 'ZADD a 1 x; ZADD a 2 y; ZADD a 3 z; ZADD a 0 w'),
    ('', 'BLPOP a 0', 'MULTI; RPUSH a 1; EXEC; MULTI; DEL a; EXEC'),
    ('', 'BLPOP b 0', 'RPUSH a 1; LMOVE a b LEFT LEFT; DEL b'),
    ('', 'BZPOPMIN a 0', 'ZADD a 1 x; ZREMRANGEBYRANK a 0 -1'),
    ('', 'XREAD BLOCK 0 STREAMS a $', 'XADD a MAXLEN 1 1-1 f v; XADD a MAXLEN 1 2-1 f v'),
    (GROUP, READ_GROUP, 'XADD a 1-1 f v; XDEL a 1-1'),
]
# Nor does a command on another of its keys, if they are in one shard.
OTHER_KEYS = [('', waiting, then + padding) for padding in ('', '; EXISTS c' * 10) for waiting, then in (
    ('BLPOP a b 0', 'RPUSH b 1; RPUSH a 2'),
    *(('BLMOVE a b LEFT LEFT 0', f'RPUSH a 1; {then}') for then in ('LLEN b', 'LPUSH b 2', 'DEL b', 'SET b text')))]
LEFT = '; '.join(f'LRANGE {key} 0 -1; ZRANGE {key} 0 -1 WITHSCORES' for key in 'abc')


def commands(text): return [[word.encode() for word in shlex.split(line)] for line in text.split(';') if line]


class Client(Link):
    """Takes commands as text, with semicolons between them."""

    def send(self, text): self.socket.sendall(b''.join(map(encode, commands(text))))

    def reply(self): return self.replies.next() or exchange([Errand(self, [], 1)], 30)[0][0]

    def run(self, text):
        self.send(text)
        return [self.reply() for _ in commands(text)]


class Scene(contextlib.ExitStack):
    """Clients of an emptied database, at the addresses in turn."""

    def __init__(self, addresses, first=0, protocol=2, database=DATABASE):
        super().__init__()
        self.addresses, self.turns = addresses, itertools.count(first)
        self.greeting = f'SELECT {database}' + '; HELLO 3' * (protocol == 3)
        self.watchers = {address: self.client(address) for address in addresses}
        self.run = self.client().run
        self.await_blocked(0)
        self.run('FLUSHDB')

    def client(self, address=None):
        client = self.enter_context(contextlib.closing(Client(address or self.addresses[next(self.turns) % len(self.addresses)])))
        client.run(self.greeting)
        return client

    def blocked(self):
        """The last such field is a node's own count, which is never late."""
        return sum(int(re.findall(rb'(?:blocked_clients|blocked_here):(\d+)', watcher.ask(b'INFO', b'clients'))[-1])
                   for watcher in self.watchers.values())

    def await_blocked(self, count):
        until(lambda: self.blocked() == count, 20, lambda: f'{count} clients are blocked, and not {self.blocked()}')
        # What a node has told the leader of its waiters is there before its next write.
        for watcher in self.watchers.values(): watcher.run('DEL {a}nothing')

    def waiter(self, text, client=None):
        client, before = client or self.client(), self.blocked()
        client.send(text)
        self.await_blocked(before + 1)
        return client


@functools.cache
def default_ring(count):
    if not targets.is_torc(): return targets.addresses()
    return [node.address for node in Ring(settings.binaries, count, '-fsync', 'always', storage='rocksdb').nodes]


class BesideRedis(unittest.TestCase):
    """In database 0 of three nodes on disk."""
    maxDiff = None
    database = 0

    def addresses(self): return default_ring(3)

    def compare(self, name, play):
        """With the first client at each node."""
        with self.subTest(name):
            for first, protocol in enumerate((2, 3, 2)):
                with (Scene(self.addresses(), first, protocol, self.database) as ours,
                      Scene([targets.oracle().address], 0, protocol, self.database) as theirs):
                    self.assertEqual(play(ours) + ours.run(LEFT), play(theirs) + theirs.run(LEFT))

    def tell(self, before, waiting, then):
        def play(scene):
            scene.run(before)
            waiters = [scene.waiter(command) for command in waiting.split(';')]
            return scene.run(then) + [waiter.reply() for waiter in waiters]
        self.compare(f'{waiting} <- {then}', play)

    def test_each_command_is_served(self):
        for story in COMMANDS: self.tell(*story)

    def test_waiters_are_served_in_the_same_order_and_by_the_same_writes(self):
        for story in STORIES: self.tell(*story)

    def test_a_pipeline_of_pops_goes_on_behind_the_one_that_waits(self):
        def play(scene):
            scene.run('RPUSH a 1 2 3; ZADD b 1 x')
            pipeline = 'BLPOP a 0; BZPOPMIN b 0; BLMOVE a c LEFT LEFT 0; BRPOP a 0; BLPOP a 0; LLEN a; BLPOP a 0; LLEN a'
            waiter = scene.waiter(pipeline)
            return scene.run('RPUSH a 4 5 6') + [waiter.reply() for _ in commands(pipeline)]
        self.compare('pipelined pops', play)

    def test_other_keys_of_a_waiter_wait_for_it(self):
        if os.environ.get('TORC_SHARDING') == 'always': self.database = DATABASE
        for story in OTHER_KEYS: self.tell(*story)

    def test_each_large_element_goes_to_the_first_of_many_waiters(self):
        with Scene(self.addresses(), database=self.database) as scene:
            waiters, pusher = [scene.waiter('BLPOP a 0') for _ in range(16)], scene.client()
            for number, waiter in enumerate(waiters[:6]):
                element = b'%d' % number + bytes(5 << 20)
                pusher.ask(b'RPUSH', b'a', element)
                self.assertTrue(waiter.reply() == encode([b'a', element]), number)
                scene.await_blocked(len(waiters) - number - 1)

    def test_each_command_times_out_and_takes_nothing_later(self):
        for before, command, serving in COMMANDS:
            limited = command.replace(' 0', ' 10' if 'BLOCK' in command else ' 0.01')
            self.compare(limited, lambda scene: scene.run(f'{before}; {limited}; {serving}'))

    def test_none_waits_in_a_transaction_or_a_script(self):
        for before, command, serving in COMMANDS:
            for form in (f'MULTI; {command}; EXEC', f'EVAL "return redis.pcall(unpack(ARGV))" 0 {command}'):
                if form.startswith('EVAL') and 'BLOCK' in form: continue  # Redis 7.2 refuses the option there, Torc ignores it
                self.compare(form, lambda scene: scene.run(f'{before}; {form}; {serving}; {form}'))

    def test_what_follows_on_the_connection_waits_too(self):
        def play(scene):
            waiter = scene.waiter('RPUSH b before; BLPOP a 0; RPUSH b after; PING')
            return [waiter.reply(), *scene.run('LRANGE b 0 -1'), *scene.run('RPUSH a 1'), *(waiter.reply() for _ in range(3))]
        self.compare('BLPOP', play)

    def test_client_unblock_and_kill_end_the_wait(self):
        def play(scene):
            scene.run(before)
            client = scene.client()
            number, neighbour = int(client.ask(b'CLIENT', b'ID')[1:]), scene.watchers[client.address]
            scene.waiter(command, client)
            flags = re.findall(rb'flags=\w+', neighbour.run(f'CLIENT LIST ID {number}')[0])
            said = [*neighbour.run(ending.format(number)), client.reply(), *neighbour.run(ending.format(number))]
            scene.await_blocked(0)
            return flags + said + scene.run(serving)
        for ending in ('CLIENT UNBLOCK {}', 'CLIENT UNBLOCK {} ERROR', 'CLIENT KILL ID {}'):
            for before, command, serving in COMMANDS[::3]: self.compare(f'{command} <- {ending}', play)


class InSplitRing(BesideRedis):
    def addresses(self): return default_ring(5)

    def test_other_keys_of_a_waiter_wait_for_it(self):
        self.database = DATABASE
        super().test_other_keys_of_a_waiter_wait_for_it()


@unittest.skipUnless(targets.is_torc(), 'about a ring')
class WhileTheRingGrows(unittest.TestCase):
    def test_each_job_of_a_capped_list_reaches_its_worker(self):
        ring = self.enterContext(contextlib.closing(Ring(settings.binaries, 3, '-fsync', 'always', storage='rocksdb')))
        scene = self.enterContext(Scene([node.address for node in ring.nodes], database=0))
        keys, workers = [f'jobs{number}' for number in range(12)], [scene.client() for _ in range(12)]
        for _ in range(2):
            ring.add()
            is_last = False
            while not is_last:
                is_last = ring.nodes[-1].is_ready() and ring.settled()
                for key, worker in zip(keys, workers, strict=True): worker.send(f'BLPOP {key} 5')
                scene.await_blocked(len(keys))
                # Its node has registered the waiter before this write.
                for key, worker in zip(keys, workers, strict=True): scene.watchers[worker.address].run(f'DEL {{{key}}}nothing')
                for key in keys: scene.run(f'RPUSH {key} job; LTRIM {key} 1 0')
                self.assertEqual([worker.reply() for worker in workers], [encode([key.encode(), b'job']) for key in keys])


class Waiters(unittest.TestCase):
    def test_a_timeout_does_not_come_early_even_beyond_the_deadline_of_requests(self):
        with Scene(targets.addresses()) as scene:
            began = time.monotonic()
            waiters = [(seconds, scene.client()) for seconds in (0.2, 0.5, 3, 3, 3)]
            for seconds, client in waiters: client.send(f'BLPOP a {seconds}')
            for seconds, client in waiters:
                self.assertEqual(client.reply(), b'*-1\r\n')
                self.assertGreaterEqual(time.monotonic() - began, seconds - 0.01)

    def test_a_key_of_another_database_serves_nobody(self):
        with Scene(targets.addresses(), database=0) as scene:
            key = f'{{db{DATABASE}}}a'
            waiter = scene.waiter(f'BLPOP {key} 0')
            scene.run(f'SELECT {DATABASE}; RPUSH {key} other; SELECT 0; RPUSH {key} own')
            self.assertEqual(waiter.reply(), encode([key.encode(), b'own']))

    def test_the_last_of_two_thousand_keys_serves_a_waiter(self):
        with Scene(targets.addresses()) as scene:
            waiters = [scene.waiter(f'BLPOP {" ".join(map(str, range(2000)))} 0') for _ in range(3)]
            scene.run('RPUSH 1999 x x x')
            self.assertEqual([waiter.reply() for waiter in waiters], [encode([b'1999', b'x'])] * 3)

    @unittest.skipUnless(targets.is_torc(), 'about -memory')
    def test_a_full_node_refuses_to_move_a_job_and_goes_on_popping(self):
        ring = self.enterContext(contextlib.closing(Ring(settings.binaries, 1, '-replicas', '1', '-memory', '8MiB')))
        with Scene([ring.nodes[0].address]) as scene:
            scene.run('ZADD delayed 1 job 2 other')
            filler, job = scene.client(), 'j' * 4000
            self.assertTrue(any(filler.ask(b'RPUSH', b'a', job.encode()).startswith(b'-OOM') for _ in range(5000)))
            before = scene.run('ZCARD delayed; LLEN a')
            self.assertGreater(int(before[1][1:]), 500, 'the jobs have filled the node')
            self.assertRegex(scene.run(f'MULTI; ZREM delayed job; LPUSH a {job} {job}; EXEC')[-1], rb'^-.*OOM')
            self.assertEqual(scene.run('ZCARD delayed; LLEN a'), before)
            self.assertEqual(scene.run('ZPOPMIN delayed; BRPOP a 0'), [encode([b'job', b'1']), encode([b'a', job.encode()])])

    def test_closed_connections_take_nothing(self):
        with Scene(targets.addresses()) as scene:
            *gone, staying = [scene.waiter(text) for text in ['BLPOP a 0'] * 3 + ['BLPOP a 0; PING'] * 3 + ['BLPOP a 0']]
            for client in gone: client.close()
            scene.await_blocked(1)
            scene.run('RPUSH a 1 2 3')
            self.assertEqual([staying.reply(), *scene.run('LRANGE a 0 -1')], [encode([b'a', b'1']), encode([b'2', b'3'])])

    def test_a_long_pipeline_to_many_idle_queues_gets_no_error(self):
        keys = [f'jobs{number // 10}' for number in range(5_000)]
        with Scene(default_ring(3), database=0) as scene:
            workers = [scene.client() for _ in keys]
            for key, worker in zip(keys, workers, strict=True): worker.send(f'BLPOP {key} 0')
            scene.await_blocked(len(keys))
            replies = scene.run('; '.join(f'MULTI; RPUSH {key} job; EXEC' for key in keys))
            self.assertEqual([reply for reply in replies if reply.startswith(b'-')], [])
            self.assertEqual([worker.reply() for worker in workers], [encode([key.encode(), b'job']) for key in keys])

    @unittest.skipUnless(targets.is_torc(), 'about a ring')
    def test_each_of_thousands_gets_its_own(self):
        count = settings.amount(2_000, 10_000)
        with Scene(targets.addresses()) as scene:
            clients = [scene.client() for _ in range(count)]
            for number, client in enumerate(clients): client.send(f'BLPOP own{number} a {number % 2 * 600}')
            scene.await_blocked(count)
            scene.client().ask(b'RPUSH', b'a', *(b'%d' % number for number in range(count)))
            self.assertEqual({client.reply() for client in clients}, {encode([b'a', b'%d' % number]) for number in range(count)})


@unittest.skipUnless(targets.is_torc(), 'about a ring')
class Failovers(unittest.TestCase):
    def setUp(self):
        self.ring = targets.ring_on_disk()
        self.ring.await_settled()
        self.leader = self.ring.leader(f'db{DATABASE}')
        self.others = [node for node in self.ring.nodes if node is not self.leader]
        self.scene = self.enterContext(Scene([node.address for node in self.others]))

    @contextlib.contextmanager
    def killed(self, node):
        node.end()
        try: yield
        finally:
            node.start(self.others[0]).await_ready()
            self.ring.await_settled()

    @contextlib.contextmanager
    def paused(self, node):
        node.process.send_signal(signal.SIGSTOP)
        try: yield
        finally: node.process.send_signal(signal.SIGCONT)

    def wait_through(self, fault):
        scene = self.scene
        scene.run(f'{GROUP}; XADD news 1-1 f old')
        pops = [scene.waiter('BLPOP list 0') for _ in range(6)]
        rest = [scene.waiter(text) for text in ('BZPOPMIN zset 0', READ_GROUP, 'XREAD BLOCK 0 STREAMS news $', 'BLMOVE b c LEFT LEFT 0')]
        late, limited = scene.waiter('BLPOP late 0'), scene.waiter('BLPOP never 3')
        with fault:
            until(lambda: scene.run('SET probe 1') == [b'+OK\r\n'], 30, 'another node leads')
            scene.run('XADD news 2-1 f new; XADD a 2-1 f new; ZADD zset 1 new; RPUSH b new; RPUSH list 1 2 3 4 5 6 7')
            got = [waiter.reply() for waiter in pops]
            self.assertCountEqual(got, [encode([b'list', b'%d' % number]) for number in range(1, 7)])
            for of_one_node in (got[0::2], got[1::2]): self.assertEqual(of_one_node, sorted(of_one_node))
            for waiter in rest: self.assertIn(b'$3\r\nnew\r\n', waiter.reply())
            self.assertEqual(limited.reply(), b'*-1\r\n')
        until(lambda: self.ring.leader(f'db{DATABASE}') is self.leader, 60, 'the lead comes back')
        self.assertEqual(scene.run('RPUSH late 1; RPUSH list 8; LLEN list'), [b':1\r\n', b':2\r\n', b':2\r\n'])
        self.assertEqual(late.reply(), encode([b'late', b'1']))

    def test_waiters_outlast_a_killed_leader(self): self.wait_through(self.killed(self.leader))

    def test_waiters_outlast_a_paused_leader(self): self.wait_through(self.paused(self.leader))

    def test_waiters_of_a_killed_node_take_nothing(self):
        self.scene.waiter('BLPOP a 0', self.scene.client(self.others[1].address))
        with self.killed(self.others[1]):
            until(lambda: self.leader.ask('DBSIZE')[0] == ':', 30, 'the others have taken over its slots')
            self.assertEqual(self.scene.run('RPUSH a 1; LLEN a'), [b':1\r\n'] * 2)

    def test_waiters_at_the_last_of_three_nodes_lose_their_connection(self):
        for survivor in [self.others[0], self.leader][:settings.amount(1, 2)]:
            waiter = self.scene.client(survivor.address)
            waiter.send('BLPOP a 0')

            def waits(node=survivor): return b'clients_blocked_here:1' in node.ask('INFO', 'clients')[1]

            until(waits, 20, 'it waits')
            # The leader may have the waiter try once more when it registers. That word arrives before this reply.
            self.assertEqual(survivor.ask('LLEN', 'a'), (':', b'0'))
            until(waits, 20, 'it waits again')
            first, second = (node for node in self.ring.nodes if node is not survivor)
            with self.paused(first), self.paused(second):
                self.assertEqual(waiter.reply(), b'*-1\r\n')
                self.assertEqual(waiter.reply(), CLOSED)
            self.ring.await_settled()

    def test_a_key_that_is_put_back_keeps_its_ttl(self):
        waiter, pusher, other = (self.scene.client(self.others[0].address) for _ in range(3))
        number = int(waiter.ask(b'CLIENT', b'ID')[1:])
        self.scene.waiter('BLPOP a 0', waiter)
        with self.paused(self.leader):
            pusher.send('''EVAL "redis.call('RPUSH', KEYS[1], 'x') return redis.call('PEXPIREAT', KEYS[1], 4102444800000)" 1 a''')
            for _ in range(2): other.run('PING')
            waiter.close()
            until(lambda: b'id=' not in other.run(f'CLIENT LIST ID {number}')[0], 10, 'the connection is gone')
        self.assertEqual(pusher.reply(), b':1\r\n')
        until(lambda: other.run('LLEN a') == [b':1\r\n'], 10, 'the element is there')
        self.assertEqual(other.run('PEXPIRETIME a'), [b':4102444800000\r\n'])

    def test_what_was_popped_for_a_closed_connection_is_put_back(self):
        for waiting, serving, reading in (('BLPOP a 0', 'RPUSH a x y z', 'LRANGE a 0 -1'),
                                          ('BLMPOP 0 1 b RIGHT COUNT 2', 'RPUSH b x y z', 'LRANGE b 0 -1'),
                                          ('BZPOPMIN c 0', 'ZADD c 1 x 2 y 3 z', 'ZRANGE c 1 3 BYSCORE')):
            waiter, pusher, other = (self.scene.client(self.others[0].address) for _ in range(3))
            self.scene.await_blocked(0)
            number = int(waiter.ask(b'CLIENT', b'ID')[1:])
            self.scene.waiter(waiting, waiter)
            # The leader finds the push before the word that the waiter is gone.
            with self.paused(self.leader):
                pusher.send(serving)
                for _ in range(2): other.run('PING')
                waiter.close()
                until(lambda: b'id=' not in other.run(f'CLIENT LIST ID {number}')[0], 10, 'the connection is gone')
            self.assertEqual(pusher.reply(), b':3\r\n')
            until(lambda: other.run(reading) == [encode([b'x', b'y', b'z'])], 10, lambda: f'after {waiting}: {other.run(reading)}')


class LongReplies(unittest.TestCase):
    """Each write stamps elements all over a collection of 20 MB with its number: a reply of one moment has one stamp."""
    COUNT = 20_000
    STAMPED = range(0, COUNT, 1_999)

    def read_beside_writes(self, adding, stamping, reading, values):
        def plain(number): return b'%01000d' % number

        def stamp():
            number = next(stamps)
            writes = '; '.join(f'{stamping} {at} stamp{number}' for at in self.STAMPED)
            self.assertNotIn(b'-', scene.run(f'MULTI; {writes}; EXEC')[-1])
        with Scene(targets.addresses()) as scene:
            scene.callback(scene.run, 'DEL a')
            filler, stamps = scene.client(), itertools.count()
            for start in range(0, self.COUNT, 500): filler.ask(*adding({at: plain(at) for at in range(start, start + 500)}))
            stamp()
            for turn in range(4):
                reader, is_removed = scene.client(), turn == 3
                reader.send(reading)
                while (reply := reader.replies.next()) is None:
                    if is_removed and reader.replies.data: scene.run('DEL a')
                    else: stamp()
                    self.assertTrue(select.select([reader], [], [], 30)[0] and reader.receive(), 'the reply breaks off')
                self.assertEqual(reply[:1], b'*', reply[:200])
                found = values([value for _, value in tree(reply)[1]])
                self.assertEqual(len(found), self.COUNT)
                self.assertEqual(len({found[at] for at in self.STAMPED}), 1)
                self.assertEqual([at for at, value in enumerate(found) if value != plain(at)], list(self.STAMPED))

    def test_hgetall_is_of_one_moment(self):
        self.read_beside_writes(lambda some: [b'HSET', b'a', *(word for at in some for word in (b'%d' % at, some[at]))], 'HSET a',
                                'HGETALL a', lambda words: [value for _, value in sorted(zip(map(int, words[0::2]), words[1::2]))])

    def test_lrange_is_of_one_moment(self):
        self.read_beside_writes(lambda some: [b'RPUSH', b'a', *some.values()], 'LSET a', 'LRANGE a 0 -1', list)
