"""DUMP, RESTORE and MIGRATE between a ring of three and Redis 7.0, today's Redis and today's Valkey."""
import functools
import random
import unittest

import processes
import settings
import targets
from wire import Errand, Link, encode, exchange, tree

OK = ('+', b'OK')
# Around the limits of each encoding of integers and strings.
NUMBERS = [sign * (2 ** bits + step) for bits in (0, 7, 12, 15, 23, 31, 62) for step in (-1, 0) for sign in (1, -1)]
WORDS = [b'', b'007', b'\xff\x00\r\n', b'w' * 63, b'w' * 64]
LONG_WORDS = [b'l' * 65, b'l' * 4095, b'l' * 4096, random.Random(1).randbytes(70_000)]


class Client:
    def __init__(self, address, database=0):
        self.link = Link(address)
        self('SELECT', database)

    def __call__(self, *words): return tree(self.link.ask(*[word if isinstance(word, bytes) else str(word).encode() for word in words]))

    def must(self, *words):
        reply = self(*words)
        assert reply[0] != '-', (words[:2], reply)
        return reply[1]


@functools.cache
def server(name):
    return processes.Redis() if name == 'debian' else processes.Redis(program=processes.newer_oracle(name))


def crc64(data):
    crc = 0
    for byte in data:
        crc ^= byte
        for _ in range(8): crc = crc >> 1 ^ 0x95AC9329AC4BC9B5 * (crc & 1)
    return crc


def sealed(body, version=10):
    body += version.to_bytes(2, 'little')
    return body + crc64(body).to_bytes(8, 'little')


def pairs(firsts, seconds): return [word for pair in zip(firsts, seconds) for word in pair]


def fill_stream(client, key, count):
    for number in range(1, count + 1):
        fields = ['n', NUMBERS[number % len(NUMBERS)], 'text', WORDS[number % len(WORDS)]] if number % 4 else [number, 'x' * number]
        client.must('XADD', key, f'{number * 1000}-{-number % 7}', *fields)
    client.must('XADD', key, f'{2 ** 64 - 1}-{2 ** 63}', *LONG_WORDS)
    for group in ('workers', 'g' * 300): client.must('XGROUP', 'CREATE', key, group, 0)
    client.must('XGROUP', 'CREATE', key, 'late', '$')
    client.must('XGROUP', 'CREATECONSUMER', key, 'workers', 'idle')
    for consumer in ('b', 'a', 'b'): client.must('XREADGROUP', 'GROUP', 'workers', consumer, 'COUNT', count // 4, 'STREAMS', key, '>')
    client.must('XCLAIM', key, 'workers', 'a', 0, '1000-6', 'RETRYCOUNT', 70_000)
    client.must('XACK', key, 'workers', '2000-5')
    client.must('XDEL', key, '3000-4')


def fill(client):
    """Writes every type in its small and its large encoding, and returns the keys."""
    client.must('FLUSHALL')
    for index, word in enumerate([*NUMBERS[::3], *WORDS, *LONG_WORDS, b'ab' * 400_000]): client.must('SET', f'string{index}', word)
    small = [*dict.fromkeys(NUMBERS), *WORDS]
    for size, words in ('small', small), ('long', small + LONG_WORDS), ('large', [f'member{n}' for n in range(settings.amount(600, 20_000))]):
        scores = ['inf', '-inf', 0.1, -1.5e300, 2 ** 53, *range(len(words))]
        client.must('RPUSH', f'list-{size}', *words, *words)
        client.must('SADD', f'set-{size}', *words)
        client.must('HSET', f'hash-{size}', *pairs(words, reversed(words)))
        client.must('ZADD', f'zset-{size}', *pairs(scores, words))
    for bits in (15, 31, 63): client.must('SADD', f'intset{bits}', -2 ** bits, 0, 2 ** bits - 1)
    client.must('PFADD', 'hll', *range(100))
    fill_stream(client, 'stream-small', 8)
    fill_stream(client, 'stream-large', 220)
    client.must('XGROUP', 'CREATE', 'stream-empty', 'g', '5-5', 'MKSTREAM')
    return sorted(key for _, key in client.must('KEYS', '*'))


def without_extras(node):
    """XINFO's reply without the fields that depend on the server."""
    _, items = node
    if not isinstance(items, list): return items
    extras = (b'radix-tree', b'idmp', b'pids', b'iids', b'active-time', b'nacked', b'lag')
    dropped = {at + step for at, (_, name) in enumerate(items) if isinstance(name, bytes) and name.startswith(extras) for step in (0, 1)}
    return [without_extras(item) for at, item in enumerate(items) if at not in dropped]


def content(client, key):
    kind = client.must('TYPE', key)
    if kind == b'stream': return kind, without_extras(client('XINFO', 'STREAM', key, 'FULL', 'COUNT', 0))
    if kind == b'set': return kind, sorted(client.must('SMEMBERS', key))
    if kind == b'list': return kind, client.must('LRANGE', key, 0, -1)
    if kind not in (b'hash', b'zset'): return kind, client.must('GET', key)
    items = [item for _, item in client.must(*(['HGETALL', key] if kind == b'hash' else ['ZRANGE', key, 0, -1, 'WITHSCORES']))]
    return kind, dict(zip(items[::2], items[1::2])) if kind == b'hash' else list(zip(items[::2], map(float, items[1::2])))


class Dumps(unittest.TestCase):
    def client(self, address, database=0):
        client = Client(address, database)
        self.addCleanup(client.link.close)
        return client

    def torc(self, database=0): return self.client(targets.addresses()[database % len(targets.addresses())], database)

    def setUp(self):
        if not targets.is_torc(): self.skipTest('redis-server 7.0 cannot read these payloads')
        self.torc().must('FLUSHALL')

    def copy(self, key, source, target):
        self.assertEqual(target('RESTORE', key, 0, source.must('DUMP', key), 'REPLACE'), OK, key)
        self.assertTrue(content(target, key) == content(source, key), key)

    def check_exchange(self, name, database):
        source, back, torc = self.client(server(name).address), self.client(server(name).address, 1), self.torc(database)
        # The server then checks every structure in Torc's payloads.
        source.must('CONFIG', 'SET', 'sanitize-dump-payload', 'yes')
        for key in fill(source):
            self.copy(key, source, torc)
            self.copy(key, torc, back)
        # Releases of Redis encode an element of this length in two ways.
        source.must('XADD', 'edge', '*', 'field', b'e' * 16_378)
        self.copy('edge', source, torc)

    def test_payloads_are_exchanged_with_redis_7(self): self.check_exchange('debian', 0)

    def test_payloads_are_exchanged_with_todays_redis(self): self.check_exchange('redis', 1)

    def test_payloads_are_exchanged_with_valkey(self): self.check_exchange('valkey', 0)

    def test_values_that_torc_has_built_are_restored_in_redis_and_in_torc(self):
        torc, redis, other = self.torc(1), self.client(server('debian').address), self.torc(0)
        for key in fill(torc):
            for target in (redis, other): self.copy(key, torc, target)

    def test_a_restored_stream_goes_on_as_the_original_does(self):
        source, torc = self.client(server('debian').address), self.torc()
        source.must('FLUSHALL')
        fill_stream(source, 's', 8)
        self.copy('s', source, torc)
        for line in ('XREADGROUP GROUP workers new COUNT 1 STREAMS s >', 'XREADGROUP GROUP workers a STREAMS s 0',
                     'XGROUP DELCONSUMER s workers b', 'XAUTOCLAIM s workers c 0 0', 'XPENDING s workers', 'XINFO GROUPS s'):
            self.assertTrue(torc(*line.split()) == source(*line.split()), line)

    def test_redis_migrates_keys_into_torc(self):
        # A node of a cluster sends RESTORE-ASKING.
        for database, origin in (1, server('debian')), (0, processes.Redis.cluster()[0]):
            source, torc = self.client(origin.address), self.torc(database)
            fill_stream(source, '{m}stream', 8)
            source.must('HSET', '{m}hash', 'a', 1)
            source.must('SET', '{m}string', 'x', 'EX', 1000)
            before = {key: content(source, key) for key in ('{m}stream', '{m}hash', '{m}string')}
            self.assertEqual(source('MIGRATE', *targets.addresses()[0], '', database, 30_000, 'KEYS', *before), OK)
            self.assertTrue({key: content(torc, key) for key in before} == before)
            self.assertAlmostEqual(int(torc.must('TTL', '{m}string')), 950, delta=50)
            self.assertEqual(source.must('EXISTS', *before), b'0')

    def test_options_and_errors_are_those_of_redis(self):
        redis, torc, payload = self.client(server('debian').address), self.torc(), sealed(b'\x01\x01\x01v')
        redis.must('FLUSHALL')
        for line in ('DUMP k', 'RESTORE k 0 x', 'RESTORE k -1 x', 'RESTORE k x P', 'RESTORE k 0 P NOSUCH', 'RESTORE k 0 P FREQ',
                     'RESTORE k 0 P FREQ 256', 'RESTORE k 0 P FREQ x', 'RESTORE k 0 P IDLETIME -1', 'RESTORE k 0 P FREQ 1 IDLETIME 1',
                     'RESTORE k 0 P IDLETIME 1 FREQ 1', 'RESTORE k 5 P ABSTTL', 'RESTORE k 9000000000000 P absttl IDLETIME 5',
                     'RESTORE k -1 x', 'RESTORE k 0 x REPLACE', 'RESTORE k 0 P REPLACE ABSTTL FREQ 5', 'RESTORE k 5 P REPLACE ABSTTL',
                     'RESTORE-ASKING k 0 P', 'RESTORE k 0'):
            words = [payload if word == 'P' else word for word in line.split()]
            self.assertEqual(*[(client(*words), client('PEXPIRETIME', 'k')) for client in (torc, redis)], line)

    def test_restore_wakes_a_blocked_client(self):
        torc, waiter = self.torc(), self.torc()
        waiter.link.socket.sendall(encode([b'BLPOP', b'jobs', b'0']))
        processes.until(lambda: b'blocked_clients:1\r\n' in torc.must('INFO', 'clients'), 10, 'BLPOP waits')
        torc.must('RESTORE', 'jobs', 0, sealed(b'\x01\x01\x03job'))
        self.assertEqual(exchange([Errand(waiter.link, [], 1)], 10)[0], [encode([b'jobs', b'job'])])

    def test_restore_publishes_its_event(self):
        torc, listener = self.torc(1), self.torc(1)
        torc.must('CONFIG', 'SET', 'notify-keyspace-events', 'KAn')
        self.addCleanup(torc.must, 'CONFIG', 'SET', 'notify-keyspace-events', '')
        for address in targets.addresses():
            node = self.client(address)
            processes.until(lambda: node.must('CONFIG', 'GET', 'notify-keyspace-events')[1][1], 10, 'the node has the setting')
        source = self.client(server('debian').address)
        fill_stream(source, 'heard', 8)
        listener.must('SUBSCRIBE', '__keyspace@1__:heard')
        for ttl in (0, 0, 1): torc.must('RESTORE', 'heard', ttl, source.must('DUMP', 'heard'), 'REPLACE', 'ABSTTL')
        events = [tree(message)[1][2][1] for message in exchange([Errand(listener.link, [], 5)], 10)[0]]
        self.assertEqual(events, [b'new', b'restore', b'new', b'restore', b'del'])

    def test_a_hash_whose_fields_no_longer_expire_is_restored(self):
        torc = self.torc()
        for name, value in ('redis', 'short'), ('redis', 'long' * 20), ('valkey', 'short'):
            source, key = self.client(server(name).address), name + value
            source.must('HSET', key, 'stays', value, 'goes', value)
            source.must('HEXPIRE', key, 1000, 'FIELDS', 1, 'goes')
            source.must('HPERSIST', key, 'FIELDS', 1, 'goes')
            self.copy(key, source, torc)

    def test_streams_with_producers_and_released_entries_are_restored(self):
        source, torc = self.client(server('redis').address), self.torc()
        entry = source.must('XADD', 'released', 'IDMP', 'producer', 'first', '*', 'a', 1)
        source.must('XGROUP', 'CREATE', 'released', 'g', 0)
        source.must('XREADGROUP', 'GROUP', 'g', 'c', 'STREAMS', 'released', '>')
        source.must('XNACK', 'released', 'g', 'FAIL', 'IDS', 1, entry)
        torc.must('RESTORE', 'released', 0, source.must('DUMP', 'released'))
        self.assertEqual(*[client('XAUTOCLAIM', 'released', 'g', 'd', 60_000, 0) for client in (torc, source)])

    def test_a_refused_payload_is_named_and_changes_nothing(self):
        torc = self.torc()
        torc.must('RPUSH', 'kept', *range(2000))
        before = content(torc, 'kept')
        members = b''.join(b'\x04%04d' % number for number in range(2000))
        for payload, text in ((sealed(b'\x00\x01v')[:-1] + b'x', b'checksum are wrong'), (sealed(b'\x00\x01v', 160), b'RDB version 160'),
                              (sealed(b'\x07\x81\x45\xe2\x52\x38\xdf\x91\x2c\x03'), b'module type ReJSON-RL'),
                              (sealed(b'\x63'), b'RDB type 99'), (sealed(b'\x01\x80\xff\xff\xff\xff'), b'ends too early'),
                              (sealed(b'\x00\xc3\x02\x80\x7f\xff\xff\xff\x00a'), b'impossible length'),
                              (sealed(b'\x02\x47\xd1' + members + b'\x040007'), b'set member occurs twice'),
                              (sealed(b'\x04\x02' + b'\x01a\x01b' * 2), b'hash field occurs twice'),
                              (sealed(b'\x03\x02' + b'\x01a\x011' * 2), b'sorted set member occurs twice'),
                              (sealed(b'\x0f\0\0\0\0\x02' + b'\x01g\0\0\0\0' * 2), b'consumer group occurs twice'),
                              (sealed(b'\x0f\0\0\0\0\x01\x01g\0\0\0\x02' + (b'\x01c' + bytes(9)) * 2), b'consumer occurs twice')):
            self.assertIn(text, torc('RESTORE', 'kept', 0, payload, 'REPLACE')[1])
        self.assertEqual(content(torc, 'kept'), before)

    def test_mutated_payloads_are_refused_or_give_a_sound_value(self):
        source, torc, chance = self.client(server('debian').address), self.torc(1), random.Random(settings.seed)
        source.must('FLUSHALL')
        for line in ('RPUSH l a 1 300', 'SADD i 1 2 3', 'HSET h a 1 b 2', 'ZADD z 1 a 2.5 b', 'XADD s 1-1 a 1', 'XADD s 2-1 b 2',
                     'XGROUP CREATE s g 0', 'XREADGROUP GROUP g c STREAMS s >'): source.must(*line.split())
        bodies = [source.must('DUMP', key)[:-10] for key in 'lihzssss']
        for _ in range(settings.amount(300, 20_000)):
            body = bytearray(chance.choice(bodies))
            body[chance.randrange(len(body))] = chance.choice([0, 1, 0x7F, 0x80, 0xFF, chance.randrange(256)])
            reply = torc('RESTORE', 'mutant', 0, sealed(bytes(body)), 'REPLACE')
            if reply == OK:
                before = content(torc, 'mutant')
                torc.must('RESTORE', 'mutant', 0, torc.must('DUMP', 'mutant'), 'REPLACE')
                self.assertEqual(content(torc, 'mutant'), before, body)
            else:
                self.assertIn(b'ERR Bad data format: ', reply[1], body)
