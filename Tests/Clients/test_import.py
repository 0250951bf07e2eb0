"""torc import and torc export, between a ring of three on disk and Redis 7.0, today's Redis and today's Valkey."""
import contextlib
import functools
import json
import os
import queue
import random
import re
import signal
import socket
import subprocess
import threading
import time
import unittest

import redis

import processes
import settings
import targets
from certificates import Authority
from processes import HOST, until
from test_dump import crc64

LIBRARY = "#!lua name=lib\nredis.register_function('answer', function() return 42 end)"
HOUR = 3_600_000


@functools.cache
def ring(): return processes.Ring(settings.binaries, 3, '-fsync', 'everysec', storage='rocksdb')


def connect(server, database=0, **options):
    """A client that gives replies as they come."""
    client = redis.Redis(*server.address, db=database, protocol=2, retry=None, **options)
    client.response_callbacks.clear()
    return client


def contents(server, databases):
    """Everything that an application can read, without Torc's own codec."""
    found = {}
    for place, database in enumerate(databases):
        with connect(server, database) as client:
            ask = client.execute_command
            for key in ask('KEYS', '*'):
                kind = ask('TYPE', key)
                if kind == b'string': value = ask('GET', key)
                elif kind == b'list': value = ask('LRANGE', key, 0, -1)
                elif kind == b'set': value = sorted(ask('SMEMBERS', key))
                elif kind == b'zset':
                    value = ask('ZRANGE', key, 0, -1, 'WITHSCORES')
                    value = value[::2], [float(score) for score in value[1::2]]
                elif kind == b'hash':
                    value = ask('HGETALL', key)
                    value = sorted(zip(value[::2], value[1::2], strict=True))
                    if key.startswith(b'fields'): value = value, ask('HPEXPIRETIME', key, 'FIELDS', len(value), *(row[0] for row in value))
                else:
                    groups = [(group[1], group[7], [row[:2] for row in ask('XPENDING', key, group[1], '-', '+', 10_000)])
                              for group in ask('XINFO', 'GROUPS', key)]
                    value = ask('XRANGE', key, '-', '+'), groups
                found[place, key] = kind, value, ask('PEXPIRETIME', key)
    return found


def fill(server, has_field_expiry=False):
    noise = random.Random(1)
    with connect(server) as first, connect(server, 3) as other:
        first.execute_command('FUNCTION', 'LOAD', LIBRARY)
        for client in first, other:
            pipeline = client.pipeline(transaction=False)
            ask = pipeline.execute_command
            for number in range(300): ask('SET', f'text{number}', number, *(['PX', HOUR + number] if number % 2 else []))
            ask('SET', b'\xff\x00\r\n', noise.randbytes(70_000))
            ask('SET', '', 'a' * 1000)
            for name, count in ('small', 3), ('large', 700):
                ask('RPUSH', f'list-{name}', *range(count))
                ask('SADD', f'numbers-{name}', *range(count))
                ask('SADD', f'set-{name}', *(f'm{number}' for number in range(count)))
                ask('HSET', f'hash-{name}', *range(2 * count))
                ask('ZADD', f'zset-{name}', '-inf', 'first', *(word for number in range(count) for word in (number / 7, number)))
                ask('PEXPIRE', f'zset-{name}', HOUR)
                fill_stream(ask, f'stream-{name}', count + 2, 'v')
            if has_field_expiry:
                ask('HSET', 'fields', 'a', 1, 'b', 2)
                ask('HPEXPIRE', 'fields', HOUR, 'FIELDS', 1, 'a')
            pipeline.execute()


def fill_stream(ask, key, count, value):
    for number in range(count): ask('XADD', key, f'{number + 1}-1', 'f', value)
    ask('XGROUP', 'CREATE', key, 'workers', 0)
    for consumer in 'ab': ask('XREADGROUP', 'GROUP', 'workers', consumer, 'COUNT', 2, 'STREAMS', key, '>')
    ask('XDEL', key, '1-1', f'{count}-1')


WRITES = [
    'INCR n#', 'INCR n#', 'APPEND text# x', 'RPUSH l# $ $', 'LPOP l#', 'LMOVE l# l# LEFT RIGHT', 'RPOPLPUSH l# l#', 'RENAME l# l#',
    'SADD s# $', 'SPOP s#', 'SMOVE s# s# $', 'SUNIONSTORE s# s# s#', 'ZINCRBY z# 0.1 $', 'ZPOPMIN z#', 'HINCRBY h# $ 1',
    'HINCRBYFLOAT h# f 0.1', 'MSET a# $ a# $', 'DEL a# n# h#', 'PEXPIRE h# 3600000', 'PERSIST h#', 'SET a# $ EX 3600', 'GETDEL a#',
    'SET a# $ XX', 'MOVE a# 3', 'COPY z# z# DB 3 REPLACE', 'SORT s# STORE l#', 'PUBLISH news $', 'XADD stream-small MAXLEN ~ 50 * f $',
    'XREADGROUP GROUP workers c# COUNT 2 STREAMS stream-small >', 'XAUTOCLAIM stream-small workers d 0 0 COUNT 1',
    "EVAL redis.call('INCR',KEYS[1]);redis.call('RPUSH',KEYS[2],1) 2 n# l#"]


@contextlib.contextmanager
def writing(server):
    """Keeps sending commands of which few are safe to repeat. Yields a function that waits until many more have been sent."""
    is_over, sent = threading.Event(), [0]

    def write():
        r, clients = random.Random(settings.seed), [connect(server), connect(server, 3)]
        while not is_over.is_set():
            pipeline = r.choice(clients).pipeline(transaction=r.random() < 0.2)
            for line in r.choices(WRITES, k=10):
                pipeline.execute_command(*(word.replace('#', str(r.randrange(8))).replace('$', str(r.randrange(50))) for word in line.split()))
            # No other command makes the import copy this key, so a push that is lost or repeated stays visible.
            pipeline.rpush('witness', sent[0])
            with contextlib.suppress(redis.ConnectionError): pipeline.execute(raise_on_error=False)
            sent[0] += 10
            is_over.wait(0.002)
        for client in clients: client.close()

    def await_more():
        goal = sent[0] + 1500
        until(lambda: sent[0] >= goal, 60, 'more is written')
    thread = threading.Thread(target=write)
    thread.start()
    try: yield await_more
    finally:
        is_over.set()
        thread.join()


def rdb(*records):
    body = b'REDIS0010' + b''.join(records) + b'\xff'
    return body + crc64(body).to_bytes(8, 'little')


@unittest.skipUnless(targets.is_torc(), 'about Torc')
class Case(unittest.TestCase):
    maxDiff = 3000

    def setUp(self):
        ring().await_settled()
        self.node = ring().nodes[0]
        for command in ['FLUSHALL'], ['FUNCTION', 'FLUSH']: self.assertEqual(self.node.ask(*command), ('+', b'OK'))
        self.folder = processes.folder('import')

    def source(self, *options, name='debian'):
        program = 'redis-server' if name == 'debian' else processes.newer_oracle(name)
        server = processes.Redis('--repl-diskless-sync-delay', '0', *options, program=program)
        self.addCleanup(server.end)
        return server

    def command(self, *words): return [os.path.join(settings.binaries, 'torc'), '-server', f'{HOST}:{self.node.port}', *map(str, words)]

    def torc(self, *words, code=0, **options):
        result = subprocess.run(self.command(*words), capture_output=True, timeout=120, check=False, **options)
        text = (result.stdout + result.stderr).decode(errors='replace')
        self.assertEqual(result.returncode, code, text)
        return text

    def file(self, data):
        path = os.path.join(self.folder, 'dump.rdb')
        with open(path, 'wb') as file: file.write(data)
        return path

    def assert_same(self, source, theirs=(0, 3), ours=(0, 3)):
        expected, found = contents(source, theirs), contents(self.node, ours)
        self.assertGreater(len(expected), 0)
        self.assertEqual({key: (expected.get(key), found.get(key)) for key in expected | found if expected.get(key) != found.get(key)}, {})

    def assert_empty(self): self.assertEqual(contents(self.node, (0, 1, 3)), {})


def url(server, login=''): return f'redis://{login}{HOST}:{server.port}'


class Copying(Case):
    def test_the_end_names_keys_that_flush_has_left_and_a_ring_at_its_maxmemory(self):
        source = self.source()
        source.ask('SET', 'job', 1)
        self.torc('import', url(source), '-map', '0:3')
        self.assertIn('database 3 of the ring keeps its keys', self.torc('import', url(source), '-flush'))
        self.assertNotRegex(self.torc('import', url(source) + '/0', '-flush'), 'keeps its keys|maxmemory')
        self.addCleanup(self.torc, 'RING', 'maxmemory=default')
        source.ask('CONFIG', 'SET', 'maxmemory', 1)
        self.assertIn('has reached its maxmemory', self.torc('import', url(source), '-flush', '-settings'))

    def test_each_server_goes_in_and_comes_out_again(self):
        for name, diskless in ('debian', 'no'), ('redis', 'yes'), ('valkey', 'yes'):
            with self.subTest(name):
                source = self.source('--repl-diskless-sync', diskless, name=name)
                fill(source, has_field_expiry=name != 'debian')
                self.assertRegex(self.torc('import', url(source), '-flush'), r'^imported 6\d\d keys .* and 1 library of functions\n$')
                self.assert_same(source)
                self.assertIn('no differences', self.torc('import', url(source), '-verify'))
                path = os.path.join(self.folder, f'{name}.rdb')
                self.torc('export', path, *(['-for', 'valkey'] if name == 'valkey' else []))
                for loader in ('debian', 'redis', 'valkey') if name == 'debian' else (name,):
                    back = self.source('--dir', self.folder, '--dbfilename', f'{name}.rdb', name=loader)
                    self.assert_same(back)
                    self.assertEqual(back.ask('FCALL', 'answer', 0), (':', b'42'))

    def test_a_file_goes_in_with_other_numbers_also_from_a_pipe(self):
        source = self.source()
        fill(source)
        source.ask('SAVE')
        path = os.path.join(source.folder, 'dump.rdb')
        self.assertIn('0 and 3 would both go to 3', self.torc('import', path, '-map', '0:3', code=2))
        self.assertIn('database 0: 314 keys into database 1\n', self.torc('import', path, '-map', '0:1,3:0', '-dry-run'))
        self.assert_empty()
        with open(path, 'rb') as file: self.torc('import', '-', '-map', '0:1,3:0', input=file.read())
        self.assert_same(source, ours=(1, 0))
        self.assertIn('the import needs -flush or -merge', self.torc('import', path, '-dry-run'))
        self.assertNotIn('the import needs', self.torc('import', path, '-dry-run', '-merge'))
        self.assertIn('database 0 of the ring is not empty', self.torc('import', path, code=2))
        self.assert_same(source, ours=(1, 0))
        self.torc('import', path, '-map', '0:1,3:0', '-verify')

    def test_large_collections_go_in_pieces(self):
        source, noise = self.source(name='redis'), random.Random(2)
        words = [noise.randbytes(5000) for _ in range(1000)]
        with connect(source) as client:
            ask = client.execute_command
            ask('RPUSH', 'list', *words)
            ask('SADD', 'set', *words)
            ask('ZADD', 'zset', 'inf', 'last', *(item for word in words for item in (noise.random() * 1e-9, word)))
            ask('HSET', 'fields', *words)
            ask('HPEXPIRE', 'fields', HOUR, 'FIELDS', 2, words[0], words[998])
            fill_stream(ask, 'stream', 1000, words[0])
            ask('PEXPIRE', 'list', HOUR)
        self.torc('import', url(source))
        self.assert_same(source)

    def test_a_server_that_denies_replication_is_scanned(self):
        source = self.source()
        fill(source)
        source.ask('ACL', 'SETUSER', 'mover', 'on', '>p@ss/%', '~*', '+@all', '-psync', '-sync')
        self.assertIn('allow PSYNC', self.torc('import', url(source, 'mover:p%40ss%2F%25@'), '-follow', code=2))
        self.assertNotIn('secret', self.torc('import', url(source, 'mover:secret@'), code=3))
        self.assert_empty()
        text = self.torc('import', url(source, 'mover@') + '/3', env=os.environ | {'TORC_SOURCE_PASSWORD': 'p@ss/%'})
        self.assertIn('so it is scanned', text)
        self.assert_same(source, (3, 4), (3, 0))

    def test_a_server_with_tls_is_verified(self):
        source, authority = self.source(), Authority(self.folder)
        port = processes.free_ports(1)[0]
        pair = authority.issue()
        source.ask('CONFIG', 'SET', 'tls-cert-file', pair.cert, 'tls-key-file', pair.key, 'tls-ca-cert-file', authority.cert, 'tls-port', port)
        fill(source)
        own = ['-source-tls-cert', pair.cert, '-source-tls-key', pair.key]
        self.assertIn('certificate', self.torc('import', f'rediss://{HOST}:{port}', *own, code=3))
        self.torc('import', f'rediss://{HOST}:{port}', *own, '-source-tls-ca', authority.cert)
        self.assert_same(source)

    def test_a_torn_or_foreign_file_is_named_and_nothing_is_written(self):
        whole = rdb(b'\x00\x01a\x011', b'\x00\x01b\x012')
        for data, words in [(b'', 'is empty'), (b'name,value\r\n', 'does not begin as an RDB file'), (whole[:-3], 'ends too early'),
                            (whole.replace(b'b\x012', b'b\x013'), 'checksum'), (rdb(b'\x00\x01a\x011', b'\x01\x01b\x05'), 'past key "b"'),
                            (rdb(b'\x00\x01a\x011', b'\x63'), 'RDB type 99')]:
            with self.subTest(words): self.assertRegex(self.torc('import', self.file(data), code=2), f'^torc: .*dump.rdb.*{words}.*\n$')
        self.assert_empty()

    def test_what_torc_cannot_hold_is_listed_first_and_left_out_only_on_request(self):
        module = b'\x07\x03doc\x81' + (0x45E25238DF912C03).to_bytes(8, 'big') + b'\x05\x02{}\x00'
        long_key = b'\x00\x80' + (70_000).to_bytes(4, 'big') + b'k' * 70_000 + b'\x011'
        path = self.file(rdb(b'\x00\x01a\x011', module, long_key))
        for flags, code in (['-dry-run'], 1), ([], 2), (['-skip-unsupported'], 0), (['-verify'], 1):
            if code == 0: self.assert_empty()
            text = self.torc('import', path, *flags, code=code)
            self.assertRegex(text, 'key "doc" of database 0.*module type ReJSON-RL')
            self.assertIn('kkk…" of database 0', text)
        self.assertEqual(list(contents(self.node, [0])), [(0, b'a')])

    def test_a_node_that_serves_only_its_own_keys_is_refused(self):
        own = processes.Ring(settings.binaries, 1, '-redis-cluster')
        self.addCleanup(own.close)
        self.node = own.nodes[0]
        self.assertIn('-redis-cluster', self.torc('-database', 0, 'export', os.path.join(self.folder, 'part.rdb'), code=2))
        self.assertEqual(os.listdir(self.folder), [])

    def test_verify_names_each_difference(self):
        source = self.source()
        fill(source)
        self.torc('import', url(source))
        for line in ('DEL text0', 'PEXPIRE text1 9999999', 'SET extra 1', 'LSET list-large 600 x', 'ZINCRBY zset-small 1e-9 1',
                     'XACK stream-large workers 2-1', 'FUNCTION FLUSH'): self.node.ask(*line.split())
        text = self.torc('import', url(source), '-verify', code=1)
        for words in ('7 differences', '"text0" of database 0 is missing', '"text1" of database 0 has another expiry', 'library "#!lua name=lib"',
                      '"extra" of database 0 is only in the ring', *(f'"{key}" of database 0 has another value' for key in ('list-large', 'stream-large'))):
            self.assertIn(words, text)


class Snapshots(Case):
    def fetch(self, node, flag='--rdb', code=0):
        result = subprocess.run(['redis-cli', '-p', str(node.port), flag, os.path.join(self.folder, 'cli.rdb')], capture_output=True,
                                text=True, timeout=120, check=False)
        self.assertEqual(result.returncode, code, result.stderr)
        return result.stderr

    def load(self, name='debian'): return self.source('--dir', self.folder, '--dbfilename', 'cli.rdb', name=name)

    def test_redis_cli_fetches_a_file_that_redis_loads(self):
        for name, node in ('debian', self.node), ('redis', self.node), ('valkey', targets.lone_node()):
            with self.subTest(name):
                self.node = node
                fill(node, has_field_expiry=name == 'redis')
                self.fetch(node)
                self.assert_same(self.load(name))
                self.fetch(node, '--functions-rdb')
                self.assertEqual([self.load(name).ask(*line.split()) for line in ('DBSIZE', 'FCALL answer 0')], [(':', b'0'), (':', b'42')])
                for command in ['FLUSHALL'], ['FUNCTION', 'FLUSH']: node.ask(*command)

    def test_a_slow_client_holds_the_walk_back_and_gets_all_keys_although_a_node_dies(self):
        with connect(self.node) as client:
            for start in range(0, 600, 100): client.mset({f'key{number}': bytes(100_000) for number in range(start, start + 100)})
        with socket.create_connection(self.node.address, 60) as link, link.makefile('rb') as stream:
            link.sendall(b'REPLCONF capa eof rdb-only 1\r\nSYNC\r\n')
            self.assertEqual(stream.readline(), b'+OK\r\n')
            mark, data = stream.readline()[5:-2], bytearray(stream.read(1 << 20))
            held = []

            def has_stalled():
                held.append(int(re.search(rb'mem_clients_normal:(\d+)', self.node.ask('INFO', 'memory')[1])[1]))
                return len(held) > 20 and len(set(held[-20:])) == 1 and held[-1] > 1_000_000
            until(has_stalled, 60, 'the node holds what the client has not read')
            self.assertLess(held[-1], 20_000_000)
            victim = ring().nodes[1]
            victim.end(signal.SIGKILL)
            self.addCleanup(lambda: victim.start(*ring().nodes).await_ready())
            while not data.endswith(mark):
                data += (piece := stream.read1(1 << 20))
                self.assertTrue(piece)
        with open(os.path.join(self.folder, 'cli.rdb'), 'wb') as file: file.write(data[:-len(mark)])
        self.assertEqual(self.load().ask('DBSIZE'), (':', b'600'))

    def test_a_replica_and_a_user_with_only_some_keys_are_refused(self):
        self.assertIn(b'no Redis replicas', self.node.ask('SYNC')[1])
        own = processes.Ring(settings.binaries, 1)
        self.addCleanup(own.close)
        own.nodes[0].ask('ACL', 'SETUSER', 'default', 'resetkeys', '~own:*')
        self.assertIn('NOPERM', self.fetch(own.nodes[0], code=1))


class Follower:
    def __init__(self, command):
        self.process, self.lines, self.states = subprocess.Popen(command, stdout=subprocess.PIPE, text=True), queue.Queue(), []
        threading.Thread(target=lambda: [*map(self.lines.put, self.process.stdout), self.lines.put(None)], daemon=True).start()

    def await_state(self, state):
        while line := self.lines.get(timeout=90):
            self.states.append(json.loads(line)['state'])
            if self.states[-1] == state: return json.loads(line)
        raise AssertionError(f'it ended without {state}: {self.states}')

    def finish(self, state='done'):
        self.process.send_signal(signal.SIGINT)
        self.await_state(state)
        return self.process.wait(30)


class FollowCase(Case):
    def start(self, address, *flags):
        follower = Follower(self.command('-json', 'import', address, '-follow', *flags))
        self.addCleanup(processes.kill, follower.process)
        return follower

    def follow(self, address, *flags):
        follower = self.start(address, *flags)
        follower.await_state('imported')
        return follower

    def sentinel(self, master):
        sentinel = processes.Server(processes.free_ports(1)[0])
        configuration = os.path.join(self.folder, 'sentinel.conf')
        with open(configuration, 'w') as file:
            file.write(f'port {sentinel.port}\nbind {HOST}\nsentinel monitor main {HOST} {master.port} 1\n')
        sentinel.launch(['redis-server', configuration, '--sentinel'], self.folder)
        self.addCleanup(sentinel.end)

        def knows_replica():
            with contextlib.suppress(OSError): return ('$', b'ok') in [item for row in sentinel.ask('SENTINEL', 'REPLICAS', 'main')[1] for item in row[1]]
        until(knows_replica, 30, 'Sentinel knows the replica')
        return sentinel


class Following(FollowCase):
    def test_each_server_is_followed_through_a_broken_connection_and_a_dead_node(self):
        for number, (name, ours) in enumerate([('debian', (0, 3)), ('redis', (1, 0)), ('valkey', (0, 1))]):
            with self.subTest(name):
                source = self.source('--repl-backlog-size', '64mb', name=name)
                fill(source)
                with writing(source) as await_more:
                    follower = self.follow(url(source), '-flush', '-map', f'0:{ours[0]},3:{ours[1]}')
                    await_more()
                    source.ask('CLIENT', 'KILL', 'TYPE', 'replica')
                    follower.await_state('reconnecting')
                    await_more()
                    victim = ring().nodes[number]
                    victim.end(signal.SIGKILL)
                    await_more()
                    victim.start(*ring().nodes).await_ready()
                    source.ask('FUNCTION', 'LOAD', 'REPLACE', LIBRARY.replace('42', '43'))
                    follower.await_state('caught-up')
                self.assertEqual(follower.finish(), 0)
                self.assertNotIn('reloading', follower.states)
                ring().await_settled()
                self.assert_same(source, ours=ours)
                self.assertEqual(self.node.ask('FCALL', 'answer', 0), (':', b'43'))

    def test_the_usual_commands_of_queues_and_sessions_are_replayed_and_not_copied(self):
        lines = ['INCR n', 'SET s v EX 100', 'PEXPIRE s 200000', 'HSET h f v', 'RPUSH {q}a 1 2', 'LMOVE {q}a {q}b LEFT LEFT', 'ZADD z 1 a 2 b',
                 'ZPOPMIN z', 'MSET a 1 b 2', 'DEL a n', 'XGROUP CREATE x g 0 MKSTREAM', 'XADD x 1-1 f v', 'XADD x MAXLEN ~ 10 * f v',
                 'XREADGROUP GROUP g c STREAMS x >', 'XACK x g 1-1', 'XTRIM x MAXLEN 1', 'XADD x MAXLEN ~ 10 LIMIT 5 * LIMIT 1',
                 'XTRIM x MAXLEN ~ 0 LIMIT 100', 'XAUTOCLAIM x g d 0 0', 'EXPIRE h 100', 'HINCRBY h n 1', 'RENAMENX {q}b {q}c']
        for name in 'debian', 'redis', 'valkey':
            with self.subTest(name):
                self.node.ask('FLUSHALL')
                source = self.source(name=name)
                follower = self.follow(url(source))
                for line in lines: self.assertNotEqual(source.ask(*line.split())[0], '-')
                self.assertEqual(follower.finish(), 0)
                self.assertNotIn(b'cmdstat_dump', source.ask('INFO', 'commandstats')[1])
                self.assert_same(source)

    def test_a_key_that_expires_in_the_ring_before_its_renewal_arrives_stays_whole(self):
        source = self.source()
        follower = self.follow(url(source))
        with connect(source) as client:
            ask = client.execute_command
            for key in 'session', 'kept': ask('HSET', key, 'user', 'ada')
            end = int(time.time() * 1000) + 2000
            for key in 'session', 'kept': ask('PEXPIREAT', key, end)
            until(lambda: self.node.ask('PEXPIRETIME', 'kept') == (':', b'%d' % end), 10, 'the ring has the expiry')
            follower.process.send_signal(signal.SIGSTOP)
            for key in 'session', 'kept': ask('HSET', key, 'seen', 'now')
            self.assertEqual([ask('PEXPIRE', 'session', HOUR), ask('PERSIST', 'kept')], [1, 1])
        until(lambda: self.node.ask('EXISTS', 'session', 'kept') == (':', b'0'), 10, 'they expire in the ring')
        follower.process.send_signal(signal.SIGCONT)
        self.assertEqual(follower.finish(), 0)
        self.assert_same(source)

    def test_flushes_and_swaps_are_followed_with_the_permissions_of_the_manual(self):
        source = self.source()
        fill(source)
        with open(os.path.join(settings.ROOT, 'docs/getting-started/migration.md')) as page: rules = re.search(r'needs `(\+psync.*?)`', page.read())[1]
        source.ask('ACL', 'SETUSER', 'mover', 'on', '>secret', *rules.split())
        follower = self.follow(url(source, 'mover:secret@'))
        with writing(source) as await_more:
            for command in ['FLUSHDB'], ['SWAPDB', 0, 3]:
                await_more()
                source.ask(*command)
            follower.await_state('imported')
            await_more()
            source.ask('FLUSHDB')
            await_more()
        self.assertEqual(follower.finish(), 0)
        self.assert_same(source)

    def test_an_end_while_the_source_is_written_to_is_no_success(self):
        source = self.source()
        follower = self.follow(url(source))
        with writing(source) as await_more:
            await_more()
            self.assertEqual(follower.finish('interrupted'), 1)

    def test_a_replica_is_followed_in_the_database_that_its_master_had_selected(self):
        master = self.source()
        replica = self.source('--replicaof', HOST, str(master.port))
        with connect(master, 3) as client:
            until(lambda: client.execute_command('INCR', 'count') and client.execute_command('WAIT', 1, 100) == 1, 30, 'the replica has it')
            follower = self.follow(url(replica))
            client.execute_command('INCR', 'count')
            self.assertEqual(client.execute_command('WAIT', 1, 10_000), 1)
        self.assertEqual(follower.finish(), 0)
        self.assert_same(master)

    def test_sentinel_leads_to_the_new_master(self):
        master = self.source()
        replica = self.source('--replicaof', HOST, str(master.port))
        fill(master)
        until(lambda: b'master_link_status:up' in replica.ask('INFO')[1], 30, 'the replica is there')
        sentinel = self.sentinel(master)
        self.assertIn('is a Sentinel', self.torc('import', url(sentinel), code=2))
        until(lambda: int(re.search(rb'uptime_in_seconds:(\d+)', replica.ask('INFO')[1])[1]) >= 3, 30, 'the replica is clearly older than the import')
        follower = self.follow(f'redis+sentinel://{HOST}:{processes.free_ports(1)[0]},{HOST}:{sentinel.port}/main')
        with writing(master) as await_more:
            await_more()
            master.end()
        # Only now, or a stall of the master would cause a failover too.
        sentinel.ask('SENTINEL', 'SET', 'main', 'down-after-milliseconds', 500)
        until(lambda: b'role:master' in replica.ask('INFO')[1], 60, 'Sentinel has promoted the replica')
        with writing(replica) as await_more: await_more()
        self.assertEqual(follower.finish(), 0)
        self.assert_same(replica)
