"""Expiry of hash fields: the replies and events of today's Redis and Valkey, and removal on time without a read."""
import os
import random
import signal
import time
import unittest

import redis

import processes
import settings
import targets
from processes import Ring, until
from test_dump import Client, pairs, sealed

FAR = 4_102_444_800_000
NAMES = [b'a', b'b', b'c', b'd', b'', b'7', b'FIELDS']
# For the large encoding, and for a field that overflows its leaf.
LONG_NAMES = [b'l' * 100, b'o' * 300 + b'1', b'o' * 300 + b'2']
UNORDERED = {b'HGETALL': 2, b'HKEYS': 1, b'HVALS': 1}


class Generator:
    """Random commands. Without `odd` they keep to the forms on which Redis and Valkey agree."""

    def __init__(self, seed, odd):
        self.random, self.odd = random.Random(seed), odd
        self.one = self.random.choice
        self.names = NAMES[:None if odd else -1] + self.one([[], LONG_NAMES])
        self.keys = [b'{%d}%d' % (seed, number) for number in range(2)]
        self.relative = 0

    def is_odd(self): return self.odd and self.random.random() < 0.06

    def fields(self, values=False):
        names = self.random.choices(self.names, k=self.random.randint(1, 3))
        count = self.one([0, -1, 'x', 1, 2, 9, 2 ** 40]) if self.is_odd() else len(names)
        return [self.one(['FIELDS', 'fields']), count, *(pairs(names, [self.one(['1', 'v', 'v' * 600]) for _ in names]) if values else names)]

    def time(self, unit):
        """No two relative times are close, so that GT and LT do not depend on the clock."""
        if self.is_odd(): return self.one([-1, 'x', '', 2 ** 46, 2 ** 63 - 1])
        scale = 1000 if unit[0] == 'P' else 1
        if 'AT' in unit: return self.one([1, 1_600_000_000] + [FAR // 1000 + step for step in range(6)]) * scale
        self.relative += 1000
        return self.one([0] + [self.relative] * 6) * scale

    def option(self, flag):
        unit = self.one(['EX', 'PX', 'EXAT', 'PXAT'])
        return self.one([[], [flag], [unit, self.time(unit)], [unit, self.time(unit)]])

    def arranged(self, *parts):
        parts = list(parts)
        if self.is_odd(): parts.append(self.one(parts + [['NX'], ['FXX'], ['PERSIST'], ['EX'], ['what']]))
        if self.is_odd(): self.random.shuffle(parts)
        words = [word for part in parts for word in part]
        return words[:-1] if self.is_odd() else words

    def command(self):
        key, name = self.one(self.keys), self.one(self.names)
        unit = self.one(['', 'P']) + 'EXPIRE' + self.one(['', 'AT'])
        expire = ['H' + unit, key, self.time(unit), *self.arranged(self.one([[], [], ['NX'], ['XX'], ['gt'], ['LT']]), self.fields())]
        setex = ['HSETEX', key, *self.arranged(self.one([[], [], ['FNX'], ['FXX']]), self.option('KEEPTTL'), self.fields(True))]
        getex = ['HGETEX', key, *self.arranged(self.option('PERSIST'), self.fields())]
        plain = [self.one(['HTTL', 'HPTTL', 'HEXPIRETIME', 'HPEXPIRETIME', 'HPERSIST', 'HGETDEL']), key, *self.arranged(self.fields())]
        old = self.one([['HSET', key, name, 1], ['HSETNX', key, name, 2], ['HINCRBY', key, name, 1], ['HINCRBYFLOAT', key, name, 0.5],
                        ['HDEL', key, name], ['HGETALL', key], ['HLEN', key], ['EXISTS', key]])
        rare = self.one([['RENAME', *self.keys], ['COPY', *reversed(self.keys), 'REPLACE'], ['DEL', key], ['DEL', key], ['SET', key, 1]])
        shown = ['HPEXPIRETIME', key, 'FIELDS', len(self.names), *self.names]
        words = self.random.choices([expire, setex, getex, plain, old, rare, shown], [5, 5, 2, 3, 5, 1, 4])[0]
        return [word if isinstance(word, bytes) else str(word).encode() for word in words]


def values(reply): return [item[1] for item in reply]
def numbers(reply): return [int(item[1]) for item in reply]


def rounded(seconds):
    """Relative times are multiples of 1,000 s."""
    return 'far' if seconds > 10 ** 9 else f'{round(seconds / 1000)} ks'


def comparable(words, reply):
    """Without the order of fields, and with times that depend on the clock rounded to 1,000 s."""
    if reply[0] != '*': return reply
    if step := UNORDERED.get(words[0]): return sorted(reply[1][at:at + step] for at in range(0, len(reply[1]), step))
    if not words[0].endswith((b'TTL', b'TIME')): return reply
    scale = 1000 if words[0].startswith(b'HP') else 1
    start = int(time.time()) * scale if words[0].endswith(b'TIME') else 0
    return [at if at < 0 or start and at >= FAR // 1000 * scale else rounded((at - start) // scale) for at in numbers(reply[1])]


def flat(items):
    for item in items:
        if isinstance(item[0], str): yield item
        else: yield from item


def expired_payload(stays, gone):
    """A hash in RDB type 24 whose fields `gone` expired in 1970. Each value is its field's name."""
    body = b'\x18' + (5).to_bytes(8, 'little') + (0x4000 | len(stays + gone)).to_bytes(2, 'big')
    for name in sorted(stays + gone, key=lambda name: name[::-1]): body += bytes([name[0] == ord('g')]) + (bytes([len(name)]) + name) * 2
    return sealed(body, 12)


@unittest.skipUnless(targets.is_torc(), 'redis-server 7.0 does not have them')
class HashFields(unittest.TestCase):
    def client(self, address=None, database=0):
        client = Client(address or targets.addresses()[0], database)
        self.addCleanup(client.link.close)
        return client

    def listener(self, address, database, pattern):
        """A function that returns the events since its last call."""
        client, listener = self.client(address, database), redis.Redis(*address).pubsub()
        self.addCleanup(listener.close)
        client.must('CONFIG', 'SET', 'notify-keyspace-events', 'Kghn$')
        self.addCleanup(client.must, 'CONFIG', 'SET', 'notify-keyspace-events', '')
        for other in targets.addresses() if address in targets.addresses() else []:
            until(lambda node=self.client(other): node.must('CONFIG', 'GET', 'notify-keyspace-events')[1][1], 10, 'the setting has spread')
        listener.psubscribe(f'__keyspace@{database}__:{pattern}')
        self.assertTrue(listener.get_message(timeout=10))

        def events(tag):
            client.must('SETRANGE', f'{{{tag}}}end', 0, 'x')
            heard = []
            while not heard or heard[-1][1] != b'setrange':
                message = listener.get_message(timeout=10) or self.fail('no event comes')
                heard.append((message['channel'].partition(b'}')[2], message['data']))
            return [event for event in heard if event[0] != b'end']
        return events

    def compare(self, name):
        addresses, refused, count = (targets.newer(name).address, targets.addresses()[0]), 0, 0
        # Valkey has other events for a time in the past.
        listeners = [self.listener(address, 1, '*') for address in addresses] if name == 'redis' else []
        for seed in range(settings.seed, settings.seed + settings.amount(24, 1_000)):
            generator, database = Generator(seed, odd=name == 'redis'), int(seed % 4 > 0)
            commands = [[b'HELLO', b'%d' % (2 + seed % 2)], [b'DEL', *generator.keys]] + [generator.command() for _ in range(100)]
            clients = [self.client(address, database) for address in addresses]
            theirs, ours = ([client(*words) for words in commands] for client in clients)
            for index, words in list(enumerate(commands))[2:]:
                if theirs[index][0] == '%': theirs[index], ours[index] = (('*', list(flat(reply[index][1]))) for reply in (theirs, ours))
                self.assertEqual(comparable(words, theirs[index]), comparable(words, ours[index]), f'seed {seed}, step {index}: {words}')
                refused, count = refused + (ours[index][0] == '-'), count + 1
            for client in clients:
                client.must('DEL', *generator.keys)
                client.link.close()
            if listeners and database: self.assertEqual(*[events(seed) for events in listeners], f'seed {seed}')
        print(f'{count} commands, {refused} of them refused', flush=True)
        self.assertLess(refused, count / 2)

    def test_replies_and_events_are_those_of_redis(self): self.compare('redis')
    def test_replies_are_those_of_valkey(self): self.compare('valkey')

    def test_commands_are_described_as_redis_describes_them(self):
        for name in ('hexpire hpexpire hexpireat hpexpireat httl hpttl hexpiretime hpexpiretime hpersist hgetex hsetex hgetdel').split():
            theirs, ours = (self.client(address).must('COMMAND', 'INFO', name)[0][1][:8] for address in (targets.newer('redis').address, None))
            self.assertEqual(theirs, ours)

    def await_removal(self, client, *keys):
        """EXISTS does not look at fields, so only the leader's own removal ends this."""
        until(lambda: not any(int(client.must('EXISTS', key)) for key in keys), 20, f'{keys} have lost their last field')

    def test_fields_go_unread_and_the_key_goes_with_the_last(self):
        client, events = self.client(database=1), self.listener(targets.addresses()[0], 1, '{unread}*')
        client.must('HSET', '{unread}h', 'first', 1, 'last', 2)
        client.must('HPEXPIRE', '{unread}h', 1, 'FIELDS', 1, 'first')
        heard = []
        until(lambda: heard.extend(events('unread')) or len(heard) >= 4, 10, 'the first field has gone')
        client.must('HPEXPIRE', '{unread}h', 1, 'FIELDS', 1, 'last')
        self.await_removal(client, '{unread}h')
        self.assertEqual(values(heard + events('unread')), [b'new', b'hset', b'hexpire', b'hexpired', b'hexpire', b'hexpired', b'del'])

    def test_many_fields_go_and_leave_a_hash_of_the_former_size(self):
        client, names = self.client(), [b'field%d' % number for number in range(2_500)] + LONG_NAMES
        client.must('DEL', 'many', 'none')
        for key in ('many', 'none'): client.must('HSET', key, b'stays' * 20, 1)
        for at in range(0, len(names), 500):
            part = names[at:at + 500]
            client.must('HSETEX', 'many', 'PX', 300, 'FIELDS', len(part), *pairs(part, part))
        until(lambda: client.must('MEMORY', 'USAGE', 'many') == client.must('MEMORY', 'USAGE', 'none'), 30, 'the fields have gone')
        self.assertEqual(values(client.must('HKEYS', 'many')), [b'stays' * 20])

    def test_no_command_sees_a_field_that_has_expired_and_is_still_stored(self):
        """In a transaction the leader cannot remove them between RESTORE and the command."""
        client = self.client(database=2)
        for size in (3, 700):
            live, gone = ([b'%s%d' % (kind, number) for number in range(size)] for kind in (b'live', b'gone'))
            for stays in (live, []):
                payload, plain = expired_payload(stays, gone), self.client(targets.newer('redis').address, 2)
                for words in (['HLEN'], ['HGETALL'], ['HKEYS'], ['HVALS'], ['HGET', 'gone1'], ['HMGET', 'gone1', 'live1'], ['HEXISTS', 'gone1'],
                              ['HSTRLEN', 'gone1'], ['HSETNX', 'gone1', 1], ['HSET', 'gone1', 1], ['HINCRBY', 'gone1', 2], ['HDEL', 'gone1'],
                              ['HTTL', 'FIELDS', 2, 'gone1', 'live1'], ['HPERSIST', 'FIELDS', 1, 'gone1'], ['HRANDFIELD', 5_000],
                              ['HSCAN', 0, 'COUNT', 5_000], ['HRANDFIELD', -40 * size]):
                    if size > 3 and words[0] not in ('HLEN', 'HGETALL', 'HRANDFIELD', 'HSCAN', 'HSET') or words[-1] == -28_000: continue
                    plain.must('DEL', 'h')
                    if stays: plain.must('HSET', 'h', *pairs(stays, stays))
                    for step in (['MULTI'], ['RESTORE', 'h', 0, payload, 'REPLACE'], [words[0], 'h', *words[1:]]): client.must(*step)
                    ours, theirs = client.must('EXEC')[1], plain(words[0], 'h', *words[1:])
                    if words[0] == 'HSCAN': ours, theirs = ours[1][1], theirs[1][1]
                    if words[0] in ('HSCAN', 'HRANDFIELD', 'HGETALL', 'HKEYS', 'HVALS'):
                        ours, theirs = (sorted(set(values(reply[1])) if words[-1] == -120 else values(reply[1])) for reply in (ours, theirs))
                    self.assertEqual(ours, theirs, (size, words))

    def test_a_long_reply_is_whole_while_fields_expire(self):
        client, names = self.client(database=6), [b'%0200d' % number for number in range(1_500)]
        client.must('DEL', 'long')
        for at in range(0, len(names), 100): client.must('HSETEX', 'long', 'PX', 200 + at // 2, 'FIELDS', 100, *pairs(*[names[at:at + 100]] * 2))
        def is_empty():
            reply = values(client.must('HGETALL', 'long'))
            self.assertEqual((len(reply) % 200, reply[::2]), (0, reply[1::2]))
            return not reply
        until(is_empty, 20, 'all fields have expired')

    def test_renamed_copied_and_moved_hashes_lose_their_fields_on_time(self):
        client, other = self.client(database=3), self.client(database=4)
        for each in (client, other): each.must('FLUSHDB')
        for key in ('renamed', 'copied', 'moved'): client.must('HSETEX', key, 'PXAT', FAR, 'FIELDS', 1, LONG_NAMES[1], 1)
        client.must('COPY', 'copied', 'far', 'DB', 4)
        self.assertEqual(numbers(other.must('HPEXPIRETIME', 'far', 'FIELDS', 1, LONG_NAMES[1])), [FAR])
        for key, words in ('moved', ['MOVE', 'moved', 4]), ('renamed', ['RENAME', 'renamed', 'new']), ('copied', ['COPY', 'copied', 'copy']):
            client.must('HPEXPIRE', key, 1_000, 'FIELDS', 1, LONG_NAMES[1])
            client(*words)
        self.await_removal(client, 'new', 'copied', 'copy')
        self.await_removal(other, 'moved')

    def test_dump_and_restore_carry_the_times(self):
        torc, oracle = self.client(), self.client(targets.newer('redis').address)
        for name, value in ('redis', 'short'), ('redis', 'long' * 20), ('valkey', 'short'):
            source, key = self.client(targets.newer(name).address), name + value
            source.must('HSET', key, 'a', value, 'b', value, 'c', value)
            for field, at in ('a', FAR + 70_000), ('c', FAR): source.must('HPEXPIREAT', key, at, 'FIELDS', 1, field)
            for sender, receiver in (source, torc), (torc, oracle):
                receiver.must('RESTORE', key, 0, sender.must('DUMP', key), 'REPLACE')
                self.assertEqual(numbers(receiver.must('HPEXPIRETIME', key, 'FIELDS', 3, 'a', 'b', 'c')), [FAR + 70_000, -1, FAR])
                self.assertEqual(receiver.must('HGET', key, 'c'), value.encode())

    def test_times_outlive_a_crash_and_a_backup_and_are_not_counted_as_keys(self):
        ring = Ring(settings.binaries, 1, '-fsync', 'always', storage='rocksdb')
        self.addCleanup(ring.close)
        node, path = ring.nodes[0], os.path.join(processes.folder('backup'), 'whole')
        field = LONG_NAMES[1]  # gives the hash a page
        def fill(key, *expiry):
            for database in (0, 1): self.client(node.address, database).must('HSETEX', key, *expiry, 'FIELDS', 1, field, 1)
        def check():
            for database in (0, 1):
                client = self.client(node.address, database)
                self.await_removal(client, 'soon')
                self.assertEqual(numbers(client.must('HPEXPIRETIME', 'far', 'FIELDS', 1, field)), [FAR])
                until(lambda client=client, database=database: b'db%d:keys=1,expires=0' % database in client.must('INFO', 'keyspace'),
                      10, 'one key without an expiry is left')
        fill('far', 'PXAT', FAR)
        fill('soon', 'PX', 1_000)
        node.ring.order('backup', path)
        node.end(signal.SIGKILL)
        node.start().await_ready()
        check()
        self.client(node.address).must('FLUSHALL')
        node.ring.order('restore', path)
        check()

    def test_the_next_leader_removes_the_fields(self):
        ring = targets.ring_on_disk()
        leader = ring.leader('db5')
        other = next(node for node in ring.nodes if node is not leader)
        client = self.client(other.address, 5)
        client.must('DEL', 'far', 'soon')
        client.must('HSETEX', 'far', 'PXAT', FAR, 'FIELDS', 1, 'f', 1)
        client.must('HSETEX', 'soon', 'PX', 1_000, 'FIELDS', 1, 'f', 1)
        leader.end(signal.SIGKILL)
        self.addCleanup(ring.await_settled)
        self.addCleanup(lambda: leader.start(other).await_ready())
        until(lambda: client('EXISTS', 'soon') == (':', b'0'), 30, 'the next leader has removed the field')
        self.assertEqual(numbers(client.must('HPEXPIRETIME', 'far', 'FIELDS', 1, 'f')), [FAR])

    def test_hashes_that_have_left_memory_lose_their_fields(self):
        ring = Ring(settings.binaries, 1, '-memory', '16MB', storage='rocksdb')
        self.addCleanup(ring.close)
        client, filler = self.client(ring.nodes[0].address, 1), self.client(ring.nodes[0].address, 2)
        for number in range(50): client.must('HSETEX', number, 'PX', 2_000, 'FIELDS', 1, 'f', 'v' * 600)
        for number in range(600): filler.must('SET', number, random.randbytes(60_000))
        until(lambda: client.must('DBSIZE') == b'0', 30, 'all hashes have gone')
