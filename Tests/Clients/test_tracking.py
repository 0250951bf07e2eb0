"""CLIENT TRACKING: Redis's replies, invalidations across the ring, and libraries' caches while nodes are killed."""
import asyncio
import contextlib
import itertools
import json
import re
import signal
import socket
import threading
import time
import unittest
from unittest import mock

import coredis
import redis
from coredis.patterns.cache import LRUCache
from redis.cache import CacheConfig
from redis.connection import CacheProxyConnection

import settings
import targets
from processes import HOST, Gateway, Ring, stopped, until
from wire import Errand, Link, encode, exchange, tree

EVERYTHING = None
NUMBERS = itertools.count()
OPTIONS = [
    'GETREDIR', 'TRACKINGINFO', 'CACHING yes', 'TRACKING', 'TRACKING maybe', 'TRACKING on x', 'TRACKING on PREFIX',
    'TRACKING on PREFIX a', 'TRACKING on REDIRECT', 'TRACKING on REDIRECT x', 'TRACKING on REDIRECT 987654321',
    'TRACKING on OPTIN OPTOUT', 'TRACKING on BCAST OPTIN', 'TRACKING on BCAST PREFIX ab PREFIX a', 'TRACKING on NOLOOP',
    'TRACKINGINFO', 'GETREDIR', 'CACHING yes', 'CACHING no', 'CACHING x', 'TRACKING on BCAST', 'TRACKING on OPTIN', 'CACHING no',
    'CACHING yes', 'TRACKING on OPTOUT', 'TRACKING off', 'TRACKING on OPTOUT', 'CACHING no', 'TRACKINGINFO', 'TRACKING off x',
    'TRACKING off', 'TRACKING on BCAST PREFIX b PREFIX a', 'TRACKING on BCAST PREFIX c NOLOOP', 'TRACKING on BCAST PREFIX cd',
    'TRACKING on', 'TRACKINGINFO', 'TRACKING off', 'TRACKING on BCAST', 'TRACKINGINFO']


def fresh(name='k'): return f'{{tracked}}{name}{next(NUMBERS)}'


def words(line): return [word.encode() for word in line.split()]


def next_reply(link): return tree(link.replies.next() or exchange([Errand(link, [], 1)])[0][0])


class Client:
    """A RESP3 connection that keeps the invalidated keys apart from replies."""

    def __init__(self, address, database, *setup):
        self.link, self.dropped = Link(address), []
        for line in 'HELLO 3', f'SELECT {database}', *setup: self.ask(line)

    def close(self): self.link.close()

    def read(self):
        kind, value = next_reply(self.link)
        if kind == 'closed': raise ConnectionError(value)
        if kind != '>': return kind, value
        self.dropped += [EVERYTHING] if value[1][0] == '_' else [key.decode() for _, key in value[1][1]]
        return None

    def send(self, *lines):
        self.link.socket.setblocking(True)
        self.link.socket.sendall(b''.join(encode(words(line)) for line in lines))
        self.link.socket.setblocking(False)

    def ask(self, line):
        self.send(line)
        while (reply := self.read()) is None: pass
        if reply[0] == '-': raise redis.ResponseError(reply[1].decode())
        return reply[1]

    def pipe(self, *lines):
        self.send(*lines)
        for _ in lines:
            while (reply := self.read()) is None: pass
            if reply[0] == '-': raise redis.ResponseError(reply[1].decode())

    def dropped_through(self, key):
        """The invalidations up to that of `key`."""
        while key not in self.dropped: self.read()
        dropped, self.dropped = self.dropped, []
        return dropped


@unittest.skipUnless(targets.is_torc(), 'about Torc')
class Case(unittest.TestCase):
    def client(self, address, database=1, *setup):
        return self.enterContext(contextlib.closing(Client(address, database, *setup)))

    def pairs(self, *setup):
        """A tracking client and a writer: at different nodes, at the same one, and at a lone node."""
        places = [*itertools.product(targets.addresses(), targets.addresses()[:1]), (targets.lone_address(),) * 2]
        for (reader, writer), database in itertools.product(places, (0, 1)):
            with contextlib.closing(Client(reader, database, *setup)) as one, contextlib.closing(Client(writer, database)) as other:
                yield one, other

    def assert_drops(self, reader, writer, expected):
        """A marker in the keys' slot comes behind all earlier invalidations."""
        marker = fresh('marker')
        if b'optin' in [flag for _, flag in reader.ask('CLIENT TRACKINGINFO')[1][1]]: reader.ask('CLIENT CACHING yes')
        reader.ask(f'GET {marker}')
        writer.ask(f'SET {marker} 1')
        self.assertCountEqual(reader.dropped_through(marker), [*expected, marker])


class Invalidations(Case):
    @classmethod
    def setUpClass(cls):
        """A new ring may still change its leader or its links, and either makes clients drop everything."""
        targets.ring().await_settled()

    def test_replies_are_those_of_redis(self):
        for version in b'2', b'3':
            def replies(address, version=version):
                with contextlib.closing(Link(address)) as link:
                    link.ask(b'HELLO', version)
                    return [link.ask(b'CLIENT', *words(line)) for line in OPTIONS]
            theirs = replies(targets.newer('redis-7.2').address)
            for line, our, their in zip(OPTIONS, replies(targets.addresses()[0]), theirs, strict=True):
                with self.subTest(line=line, version=version): self.assertEqual(our, their)

    def test_every_kind_of_read_is_invalidated_once(self):
        kinds = [('SET @ 1', 'GET @', 'SET @ 2'), ('SET @ 1', 'STRLEN @', 'DEL @'), ('PING', 'MGET @ other', 'INCR @'),
                 ('HSET @ f 1', 'HGETALL @', 'HSET @ g 1'), ('RPUSH @ a b', 'LRANGE @ 0 -1', 'LPOP @'),
                 (f'ZADD @ {" ".join(f"{n} m{n}" for n in range(3000))}', 'ZSCORE @ m7', 'ZADD @ 8 m7'),
                 ('SET @ 1', 'TTL @', 'EXPIRE @ 100'), ('SET @ 1', 'EXISTS @', 'RENAME @ {tracked}renamed'),
                 ('SET @ 1', 'EVAL_RO return(redis.call("get",KEYS[1])) 1 @', 'EVAL redis.call("set",KEYS[1],2) 1 @'),
                 ('SET @ 1', 'MULTI;PTTL @;GET @;EXEC', 'MULTI;SET @ 2;EXEC'), ('SET @ 1', 'GET @', 'MOVE @ 5')]
        for reader, writer in self.pairs('CLIENT TRACKING on'):
            keys = [fresh() for _ in kinds]
            for key, (before, read, write) in zip(keys, kinds, strict=True):
                for client, lines in (writer, before), (reader, read), (writer, write), (writer, 'SET @ again;SET @unread 1'):
                    for line in lines.replace('@', key).split(';'): client.ask(line)
            self.assert_drops(reader, writer, keys)

    def test_reads_in_pipelines_are_invalidated(self):
        """Each pipeline arrives whole, so it goes as plain commands, a list or a bundle."""
        script = 'EVAL return(redis.call("get",KEYS[1].."+")) 1'
        pipelines = ['GET @;GET @', 'HLEN @;INCR #;' * 5, 'MULTI;INCR #;HLEN @;EXEC;' * 2, 'STRLEN @;MGET @ @;EXISTS @', f'{script} @;' * 3]
        for reader, writer in self.pairs('CLIENT TRACKING on'): self.check_pipelines(reader, writer, pipelines, script, '{tracked}')
        for node in targets.sharded_ring().nodes:
            self.check_pipelines(self.client(node.address, 0, 'CLIENT TRACKING on'), self.client(node.address, 0), pipelines, script, '')

    def check_pipelines(self, reader, writer, pipelines, script, tag):
        read = []

        def name(kind):
            key = (tag or f'{{{next(NUMBERS)}}}') + f'piped{next(NUMBERS)}'
            if kind == '@': read.append(key)
            return key
        reader.ask(f'{script} {fresh()}')
        for pipeline in pipelines:
            first = len(read)
            reader.pipe(*re.sub('[@#]', lambda match: name(match[0]), pipeline).strip(';').split(';'))
            if script in pipeline: read += [key + '+' for key in read[first:]]
        for key in read: writer.ask(f'SET {key} 1')
        until(lambda: reader.ask('PING') and set(read) <= set(reader.dropped), 10, 'every read is invalidated')
        self.assertCountEqual(reader.dropped, read)

    def test_pipelined_writes_of_a_tracking_connection_share_log_entries(self):
        def version(node, key):
            with socket.create_connection(node.address, 20) as link, link.makefile() as lines:
                link.sendall(json.dumps({'type': 'GET', 'key': key}).encode())
                return json.loads(lines.readline())['version']
        for node, options in itertools.product(targets.ring().nodes, ('', 'NOLOOP', 'OPTOUT')):
            client = self.client(node.address, 0, f'CLIENT TRACKING on {options}')
            for write in 'SET @ 1', 'INCR @':
                keys = [fresh() for _ in range(64)]
                client.pipe(*(write.replace('@', key) for key in keys))
                self.assertLessEqual(len({version(node, key) for key in keys}), 8, (options, write))

    def test_noloop_keeps_tracking_a_key_that_is_read_behind_an_own_write(self):
        for reader, writer in self.pairs('CLIENT TRACKING on NOLOOP'):
            string, fields = fresh(), fresh()
            reader.pipe(f'SET {string} 1', f'GET {string}')
            reader.pipe(f'HSET {fields} f 1', f'HGET {fields} f')
            self.assert_drops(reader, writer, [])
            writer.ask(f'DEL {string} {fields}')
            self.assert_drops(reader, writer, [string, fields])

    def test_noloop_that_is_turned_on_behind_an_open_write_hides_no_other_write(self):
        for node in targets.ring().nodes:
            key = fresh()
            reader, writer = self.client(node.address, 0, 'CLIENT TRACKING on', f'GET {key}'), self.client(node.address, 0)
            # Both arrive in one turn, and so share a log entry.
            with stopped(node):
                reader.send(f'SET {fresh()} 1', 'CLIENT TRACKING on NOLOOP')
                writer.send(f'SET {key} 1')
            self.assertIn(key, reader.dropped_through(key))

    def test_expiry_and_flushes_invalidate(self):
        for reader, writer in self.pairs('CLIENT TRACKING on'):
            string, fields = fresh(), fresh()
            for line in 'MULTI', f'SET {string} 1 PX 300', f'HSETEX {fields} PX 300 FIELDS 1 f 1', f'HSET {fields} g 1', \
                    f'GET {string}', f'HLEN {fields}', 'EXEC':
                reader.ask(line)
            # The transaction's own writes come first. A second read stays tracked only if it beat the expiry.
            until(lambda r=reader, keys={string, fields}: r.ask('PING') and keys <= set(r.dropped), 10, 'the writes are told')
            reader.dropped = []
            alive = {string} if reader.ask(f'GET {string}') else set()
            if reader.ask(f'HLEN {fields}') == b'2': alive.add(fields)
            until(lambda r=reader, keys=alive: r.ask('PING') and keys <= set(r.dropped), 10, 'the expiries are told')
            reader.ask(f'GET {fresh()}')
            writer.ask('FLUSHDB')
            reader.dropped_through(EVERYTHING)

    def test_a_key_that_a_script_reads_without_declaring_it_is_tracked(self):
        for reader, writer in self.pairs('CLIENT TRACKING on'):
            index, record = fresh(), fresh()
            writer.ask(f'MSET {index} {record} {record} admin')
            self.assertEqual(reader.ask(f'EVAL_RO return(redis.call("get",redis.call("get",KEYS[1]))) 1 {index}'), b'admin')
            writer.ask(f'SET {record} guest')
            self.assertIn(record, reader.dropped_through(record))

    def test_a_flush_in_a_script_and_a_swap_invalidate(self):
        reader, writer = self.client(targets.addresses()[1], 6, 'CLIENT TRACKING on'), self.client(targets.addresses()[0], 6)
        for write, is_flush in ('EVAL redis.call("flushdb") 0', True), ('SWAPDB 6 7', False):
            key = fresh()
            writer.ask(f'SET {key} 1')
            reader.ask(f'GET {key}')
            writer.ask(write)
            reader.dropped_through(EVERYTHING if is_flush else key)

    def test_an_evicted_key_is_invalidated(self):
        reader, writer = self.client(targets.addresses()[1], 8, 'CLIENT TRACKING on'), self.client(targets.addresses()[0], 8)
        writer.ask('CONFIG SET db8.maxmemory 100kb db8.maxmemory-policy volatile-random')
        self.addCleanup(writer.ask, 'CONFIG SET db8.maxmemory default db8.maxmemory-policy default')
        key = fresh()
        writer.ask(f'SET {key} 1 EX 1000')
        reader.ask(f'GET {key}')
        with contextlib.suppress(redis.ResponseError):
            for _ in range(200): writer.ask(f'SET {fresh()} {"x" * 10_000}')
        reader.dropped_through(key)
        self.assertEqual(reader.ask(f'EXISTS {key}'), b'0')

    def test_optin_and_optout_choose_the_next_command_or_transaction(self):
        for option, word in ('OPTIN', 'yes'), ('OPTOUT', 'no'):
            for reader, writer in self.pairs(f'CLIENT TRACKING on {option}'):
                marked, others = [fresh() for _ in range(3)], [fresh() for _ in range(2)]
                lines = [f'CLIENT CACHING {word}', f'GET {marked[0]}', f'GET {others[0]}', f'CLIENT CACHING {word}', 'MULTI',
                         f'GET {marked[1]}', f'GET {marked[2]}', 'EXEC', f'HLEN {others[1]}']
                reader.send(*lines)
                for _ in lines: reader.read()
                for key in marked + others: writer.ask(f'SET {key} 1')
                self.assert_drops(reader, writer, marked if option == 'OPTIN' else others)

    def test_broadcast_tells_of_prefixes_and_noloop_leaves_out_own_writes(self):
        for reader, writer in self.pairs('CLIENT TRACKING on BCAST NOLOOP PREFIX {tracked}a PREFIX {tracked}marker'):
            told = [fresh('a'), fresh('a')]
            own = [f'SET {fresh("a")} 1', f'HSET {fresh("a")} f 1', f'DEL {told[1]}', *(f'INCR {fresh("a")}' for _ in range(20))]
            writer.ask(f'MSET {told[0]} 1 {fresh("b")} 1 {told[1]} 1')
            reader.send(*own)
            for _ in own:
                while reader.read() is None: pass
            self.assert_drops(reader, writer, told)

    def dropped_in_two_slots(self, reader, writer):
        markers = [f'{{{tag}}}marker{next(NUMBERS)}' for tag in 'xy']
        for marker in markers: writer.ask(f'SET {marker} 1')
        while not set(markers) <= set(reader.dropped): reader.read()
        dropped, reader.dropped = set(reader.dropped), []
        return dropped - set(markers)

    def test_noloop_leaves_out_own_writes_across_slots(self):
        writer = self.client(targets.addresses()[0], 0)
        for address in targets.addresses():
            reader = self.client(address, 0, 'CLIENT TRACKING on BCAST NOLOOP PREFIX {x} PREFIX {y}')
            for line in ('MSET {x}a 1 {y}a 1', 'RENAME {x}a {y}b', 'MOVE {y}b 1', 'DEL {x}a {y}a', 'SELECT 1', 'DEL {y}b'): reader.ask(line)
            self.assertEqual(self.dropped_in_two_slots(reader, writer), set())

    def test_noloop_tells_of_exactly_the_others_writes_when_all_write_at_once(self):
        address = targets.addresses()[0]
        writer = self.client(address, 0)
        readers = [self.client(address, 0, 'CLIENT TRACKING on BCAST NOLOOP PREFIX {x} PREFIX {y}') for _ in range(8)]
        for _ in range(5):
            keys = [(f'{{x}}{next(NUMBERS)}', f'{{y}}{next(NUMBERS)}') for _ in readers]
            for reader, (one, other) in zip(readers, keys, strict=True): reader.send(f'MSET {one} 1 {other} 1')
            for reader in readers:
                while reader.read() is None: pass
            for reader, own in zip(readers, keys, strict=True):
                dropped = {key for key in self.dropped_in_two_slots(reader, writer) if 'marker' not in key}
                self.assertEqual(dropped, set(itertools.chain(*keys)) - set(own))

    def test_redirect_reaches_a_resp2_subscriber_and_reports_its_loss(self):
        address, key = targets.addresses()[1], fresh()
        listener, writer = Link(address), self.client(targets.addresses()[0])
        self.addCleanup(listener.close)
        number = int(tree(listener.ask(b'CLIENT', b'ID'))[1])
        listener.ask(b'SUBSCRIBE', b'__redis__:invalidate')
        reader = self.client(address, 1, f'CLIENT TRACKING on REDIRECT {number}', f'GET {key}')
        writer.ask(f'SET {key} 1')
        self.assertEqual(next_reply(listener)[1],
                         [('$', b'message'), ('$', b'__redis__:invalidate'), ('*', [('$', key.encode())])])
        reader.ask(f'GET {key}')
        writer.ask(f'CLIENT KILL ID {number}')
        writer.ask(f'SET {key} 2')
        self.assertEqual(next_reply(reader.link)[1], [('$', b'tracking-redir-broken'), (':', b'%d' % number)])

    def test_a_blocked_client_hears_invalidations(self):
        key = fresh()
        reader, writer = self.client(targets.addresses()[1], 1, 'CLIENT TRACKING on', f'GET {key}'), self.client(targets.addresses()[0])
        reader.send(f'BLPOP {fresh()} 0')
        until(lambda: b'flags=bt' in writer.ask('CLIENT LIST'), 10, 'it is blocked')
        writer.ask(f'SET {key} 1')
        self.assertEqual(reader.dropped_through(key), [key])

    def test_a_full_table_invalidates_the_keys_that_it_forgets(self):
        reader = self.client(targets.lone_address(), 1, 'CLIENT TRACKING on', 'CONFIG SET tracking-table-max-keys 10')
        self.addCleanup(reader.ask, 'CONFIG SET tracking-table-max-keys 1000000')
        keys = [fresh() for _ in range(100)]
        reader.ask('MGET ' + ' '.join(keys))
        until(lambda: b'tracking_total_keys:10\r' in reader.ask('INFO stats'), 10, 'the table is within its limit')
        self.assertEqual(len(set(reader.dropped)), 90)
        reader.ask('MSET ' + ' '.join(f'{key} 1' for key in keys))
        until(lambda: reader.ask('PING') and sorted(reader.dropped) == sorted(keys), 10, 'each key is told once')

    def test_an_invalidation_never_overtakes_the_reply_that_it_outdates(self):
        """A slow command of another slot holds the reply back while the key is written."""
        ring = targets.sharded_ring()
        slow = next(key for key in map(str, range(100)) if ring.leader(key) is not ring.leader('{tracked}'))
        for node in ring.nodes:
            key = fresh()
            reader, writer = self.client(node.address, 0, 'CLIENT TRACKING on', 'READONLY'), self.client(node.address, 0)
            writer.ask(f'SET {key} old')
            script = b'for i = 1, tonumber(ARGV[1]) do end'
            for rounds in b'1', b'30000000':
                reader.link.socket.sendall(encode([b'EVAL', script, b'1', slow.encode(), rounds]) + encode(words(f'GET {key}')))
                if rounds == b'1': reader.read(), reader.read()
            writer.ask(f'SET {key} new')
            while reader.read() is None: pass
            while (reply := reader.read()) is None: pass
            reader.dropped = []
            if reply[1] == b'old': self.assertEqual(reader.dropped_through(key), [key])


class Failures(Case):
    def setUp(self):
        self.ring = self.enterContext(contextlib.closing(Ring(settings.binaries, 3, '-fsync', 'always', storage='rocksdb')))

    def test_a_failover_drops_everything_at_nodes_and_gateways(self):
        leader = self.ring.leader('db1')
        other = next(node for node in self.ring.nodes if node is not leader)
        gateway = Gateway(self.ring.program, self.ring.folder, '-join', f'{HOST}:{other.port}').await_ready()
        self.addCleanup(gateway.end)
        readers = [self.client(node.address, 1, 'CLIENT TRACKING on', 'GET a') for node in (other, gateway)]
        self.client(leader.address).ask('SET a 1')
        for reader in readers:
            self.assertEqual(reader.dropped_through('a'), ['a'])
            reader.ask('GET a')
        with stopped(leader):
            for reader in readers: self.assertEqual(reader.dropped_through('a'), [EVERYTHING, 'a'])

    def check_through_kills(self, read):
        """`read` gets keys through a cache at the first node, while the two others are killed in turn under writes."""
        keys = [f'key{number}' for number in range(40)]
        for round_number, victim in enumerate(self.ring.nodes[1:] * 2):
            is_over = threading.Event()

            def write(is_over=is_over, round_number=round_number):
                for number in itertools.count():
                    if is_over.is_set(): return
                    with contextlib.suppress(redis.RedisError): writers[number % 2].set(keys[number // 2 % 40], f'{round_number}.{number}')
            writers = [self.enterContext(redis.Redis(*self.ring.nodes[0].address, db=database)) for database in (0, 1)]
            thread = threading.Thread(target=write)
            thread.start()
            try:
                read(keys)
                victim.end(signal.SIGKILL)
                end = time.monotonic() + 0.3 * round_number
                while read(keys) and time.monotonic() < end: pass
            finally:
                is_over.set()
                thread.join()
            self.ring.await_led()
            until(lambda w=writers: read(keys) == [writer.mget(keys) for writer in w], 10, 'the caches show what the ring has')
            victim.start().await_ready()
            self.ring.await_settled()
        # redis-py does not cache a missing key, and a slow writer may not have reached every key.
        for writer in writers: writer.mset(dict.fromkeys(keys, 'last'))
        self.assert_is_cached(lambda: read(keys))

    def assert_is_cached(self, read):
        def commands(): return [line for line in self.ring.nodes[0].ask('INFO', 'commandstats')[1].split() if b'cmdstat_get:' in line]

        def reads_nothing():
            before = commands()
            return read() and commands() == before != []
        until(reads_nothing, 10, 'reads are answered from the cache')

    def test_the_cache_of_redis_py_stays_right_through_kills(self):
        # redis-py keeps its cache for servers that report 7.4.
        self.enterContext(mock.patch.object(CacheProxyConnection, 'MIN_ALLOWED_VERSION', '7.2.0'))
        clients = [self.enterContext(redis.Redis(*self.ring.nodes[0].address, db=database, protocol=3, cache_config=CacheConfig()))
                   for database in (0, 1)]
        self.check_through_kills(lambda keys: [[client.get(key) for key in keys] for client in clients])

    def test_the_cache_of_coredis_stays_right_through_kills(self):
        async def serve():
            host, port = self.ring.nodes[0].address
            async with coredis.Redis(host, port, db=0, cache=LRUCache()) as zero, coredis.Redis(host, port, db=1, cache=LRUCache()) as one:
                async def read(keys): return [[await client.get(key) for key in keys] for client in (zero, one)]
                loop = asyncio.get_running_loop()
                await asyncio.to_thread(self.check_through_kills, lambda keys: asyncio.run_coroutine_threadsafe(read(keys), loop).result())
        asyncio.run(serve())
