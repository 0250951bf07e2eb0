"""Publish and subscribe, events of keys, SLOWLOG, LATENCY and MONITOR: beside redis-server, and in a ring with faults."""
import contextlib
import functools
import itertools
import os
import random
import re
import select
import signal
import unittest

import redis

import settings
import targets
from processes import HOST, Redis, Ring, newer_oracle, run, stopped, until
from wire import CLOSED, Errand, Link, encode, exchange, tree

EVENTS = 'notify-keyspace-events'


class Client(Link):
    """Commands are lines, or lists of words."""

    def errand(self, commands, count):
        words = [command.encode().split() if isinstance(command, str) else command for command in commands]
        errand = Errand(self, [b''.join(map(encode, words))] if words else [], count)
        while not words and len(errand.got) < count and (reply := self.replies.next()): errand.got.append(reply)
        return errand

    def raw(self, *commands, count=None):
        return exchange([self.errand(commands, len(commands) if count is None else count)])[0]

    def do(self, *commands): return value(self.raw(*commands)[-1])

    def hear(self, count): return [value(reply) for reply in self.raw(count=count)]

    def drain(self, *commands):
        """All that comes until the commands are answered."""
        got = self.raw(*commands, 'PING drained', count=1)
        while not got[-1].endswith(b'drained\r\n'):
            assert not got[-1].startswith(b'('), got
            got += self.raw(count=1)
        return got


def value(reply):
    kind, inside = tree(reply) if isinstance(reply, bytes) else reply
    if isinstance(inside, list): return [value(item) for item in inside]
    return int(inside) if kind == ':' else inside


@functools.cache
def alone(): return Ring(settings.binaries, 1, '-debug-command').nodes[0]


@functools.cache
def oracle(): return Redis('--databases', '256', '--enable-debug-command', 'yes', program=newer_oracle('redis-7.2'))


@unittest.skipUnless(targets.is_torc(), 'about Torc')
class Case(unittest.TestCase):
    maxDiff = 3000

    def client(self, server, *commands):
        client = Client(server.address)
        self.addCleanup(client.close)
        if commands: client.drain(*commands)
        return client

    def configure(self, server, name, setting):
        self.addCleanup(server.ask, 'CONFIG', 'SET', name, value(server.ask('CONFIG', 'GET', name))[1])
        self.assertEqual(server.ask('CONFIG', 'SET', name, setting), ('+', b'OK'))

    def same(self, scene): self.assertEqual(scene(alone()), scene(oracle()))


def generated(choice):
    """Some commands of one client."""
    def channel(): return choice.choice([b'a', b'b', b'ab', b'', b'*', b'\x00\r\n'])
    def pattern(): return choice.choice([b'*', b'a*', b'?', b'[^a]', b'a', b'', b'\\*'])
    def some(name): return [name() for _ in range(choice.randrange(4))]
    def publish(): return [choice.choice([b'PUBLISH', b'publish', b'SPUBLISH']), channel(), choice.randbytes(2)]
    kind, name = choice.choice([(b'', channel), (b'P', pattern), (b'S', channel)])
    shard = choice.choice([b'', b'SHARD'])
    return choice.choice([
        *[[[kind + b'SUBSCRIBE', *some(name)]]] * 3, [[kind + b'UNSUBSCRIBE', *some(name)]],
        *[[publish() for _ in range(choice.randint(1, 4))]] * 4, [[b'PUBLISH', *some(channel)]],
        ['MULTI', 'SET pubsub 1', publish(), 'PUBSUB NUMPAT', 'DISCARD'], ['SET pubsub 1', publish(), 'GETDEL pubsub'],
        ['RESET', 'MULTI', 'SET pubsub 1', publish(), 'PUBSUB NUMPAT', 'DEL pubsub', 'EXEC'],
        ['RESET', [b'EVAL', b'return redis.call(unpack(ARGV))', *choice.choice([[b'0'], [b'1', b'k']]), *publish()]],
        ['RESET', 'SELECT 1', 'MULTI', publish(), [b'EVAL', b'return redis.call(unpack(ARGV))', b'0', *publish()], 'EXEC'],
        [[b'PUBSUB', shard + b'NUMSUB', *some(channel)]], [[b'PUBSUB', shard + b'CHANNELS', *some(pattern)]],
        [[b'PUBSUB', b'NUMPAT', *some(channel)]], [[b'PING', *some(channel)]], ['RESET', 'HELLO 3'], ['HELLO 3'],
        [choice.choice(['HELLO 2', 'GET', 'NOTHING', 'PUBSUB', 'PUBSUB x', 'CLIENT GETNAME', 'RESET'])],
        ['CLIENT REPLY SKIP', choice.choice([publish(), 'SUBSCRIBE a'])]])


def comparable(replies, commands):
    """Without a connection's id, and the order of Redis's hash tables."""
    items = [tree(re.sub(rb'(\$2\r\nid|version)\r\n(\$\d+\r\n)?[:\d.]+', rb'\1\r\n:0', reply)) for reply in replies]
    first = commands[0] if commands and isinstance(commands[0], list) else [b'']
    if first[0] == b'PUBSUB' and first[1].endswith(b'CHANNELS') and items[0][0] == '*': items[0][1].sort()
    loose = [item for _, item in items if isinstance(item, list) and item and (
        item[0][1] == b'pmessage' or first == [item[0][1].upper()] != [b''])]
    return sorted((item.pop(1) for item in loose), key=repr), items


class Generated(Case):
    def compare(self, servers, steps):
        choice = random.Random(settings.seed)
        pairs = [(self.client(server), self.client(oracle())) for server in servers]
        # Its reply comes once the other nodes have taken up what its node has sent them.
        barriers = [self.client(server) for server in servers]
        for step in range(steps):
            actor, commands = choice.randrange(len(pairs)), generated(choice)
            for number in sorted(range(len(pairs)), key=lambda number: number != actor):
                sent = commands if number == actor else []
                got, expected = (comparable(client.drain(*sent), sent) for client in pairs[number])
                self.assertEqual(got, expected, f'step {step}, client {number}, after {commands} of {actor}')
                if sent: barriers[actor].do('UNSUBSCRIBE')

    def test_one_node_answers_as_redis(self): self.compare([alone()] * 3, settings.amount(1500, 20000))

    def test_a_ring_answers_as_one_redis(self): self.compare(targets.ring().nodes, settings.amount(600, 10000))


class OneNode(Case):
    def test_a_subscriber_that_does_not_read_is_closed_and_others_get_all(self):
        slow, quick = (self.client(alone(), 'SUBSCRIBE big') for _ in range(2))
        publisher, payload, counts = self.client(alone()), random.randbytes(1 << 20), []
        for _ in range(64):
            counts.append(publisher.do([b'PUBLISH', b'big', payload]))
            self.assertTrue(quick.hear(1) == [[b'message', b'big', payload]])
        self.assertEqual((counts[30], counts[-1], slow.raw(count=64)[-1]), (2, 1, CLOSED))

    def test_a_name_over_the_limit_is_refused_with_its_whole_command(self):
        client = self.client(alone())
        self.assertIn(b'over the limit', client.do([b'SUBSCRIBE', b'short', b'x' * 65601]))
        self.assertIn(b'over the limit', client.do([b'PUBLISH', b'x' * 65601, b'm']))
        self.assertEqual(client.do('PUBLISH short m'), 0)

    def test_subscribers_are_listed_and_killed_by_type(self):
        def scene(server):
            client = self.client(server, 'CLIENT KILL TYPE pubsub')
            subscriber = self.client(server, 'SELECT 3', 'SUBSCRIBE a b', 'PSUBSCRIBE c', 'SSUBSCRIBE d')
            return (re.findall(rb'flags=.* ssub=\d+', client.do('CLIENT LIST TYPE pubsub')),
                    re.findall(rb'pubsub\w*_(?:channels|patterns):\d+', client.do('INFO stats')),
                    client.do('CLIENT KILL TYPE pubsub'), subscriber.hear(1), client.do('PUBLISH a m'))
        self.same(scene)

    def test_monitor_shows_what_redis_shows(self):
        def scene(server):
            monitor = self.client(server)
            monitor.do('MONITOR')
            self.client(server).raw(
                [b'SET', b'm', bytes(range(256))], 'GET m', 'GET', 'CONFIG GET save', 'AUTH default secret', 'MULTI',
                'DEL m', 'EXEC', 'SELECT 2', 'PUBLISH c m')
            lines = monitor.drain('MONITOR', 'GET m', 'RESET', 'GET m')
            return [re.sub(rb'^\+\d{10}\.\d{6} (\[\d+) [\d.:]+', rb'\1', line) for line in lines]
        self.same(scene)

    def test_slowlog_keeps_the_latest_shortened(self):
        def scene(server):
            self.configure(server, 'slowlog-log-slower-than', 0)
            self.configure(server, 'slowlog-max-len', 4)
            client = self.client(server, 'CLIENT SETNAME me')
            for line in ('PING', 'SET s ' + 'v' * 200, 'GET s', 'DEL' + ' s' * 40, 'AUTH default secret'): client.do(line)
            entries = client.do('SLOWLOG GET -1')
            return [(entry[0] - entries[0][0], entry[3], entry[5]) for entry in entries], client.raw(
                'SLOWLOG LEN', 'SLOWLOG GET -2', 'SLOWLOG GET 1 2', 'SLOWLOG GET 0', 'SLOWLOG RESET', 'SLOWLOG LEN')
        self.same(scene)

    def test_what_takes_long_is_in_slowlog_and_latency(self):
        self.configure(alone(), 'latency-monitor-threshold', 50)
        client = self.client(alone(), 'SLOWLOG RESET', 'DEBUG SLEEP 0.06')
        self.assertIn((b'DEBUG', True), [(entry[3][0], entry[2] >= 60000) for entry in client.do('SLOWLOG GET')])
        self.assertEqual([(event[0], event[3] >= 60) for event in client.do('LATENCY LATEST')],
                         [(b'command', True), (b'turn', True)])
        self.assertTrue(client.do('LATENCY HISTORY command'))
        self.assertEqual(client.raw('LATENCY RESET turn x', 'LATENCY RESET'), [b':1\r\n'] * 2)

    def test_settings_are_taken_and_refused_as_by_redis(self):
        def scene(server):
            self.configure(server, EVENTS, '')
            client = self.client(server)
            return [client.raw(f'CONFIG SET {words}', f'CONFIG GET {EVENTS}', 'CONFIG GET slowlog-max-len') for words in (
                f'{EVENTS} KEA', f'{EVENTS} mnE$x', f'slowlog-max-len 5 {EVENTS} q', f'{EVENTS} K slowlog-max-len 7',
                'slowlog-max-len -1', 'slowlog-max-len x', 'timeout 0 timeout 0', 'timeout 0 x', 'slowlog-max-len 128')]
        self.same(scene)


class InARing(Case):
    def test_a_flood_arrives_whole_and_in_order(self):
        first, second, _ = targets.ring().nodes
        subscriber, payloads = self.client(second, 'SUBSCRIBE flood'), [b'%05d' % n * 1000 for n in range(3000)]
        sending = self.client(first).errand([[b'PUBLISH', b'flood', payload] for payload in payloads], len(payloads))
        counts, messages = exchange([sending, subscriber.errand([], len(payloads))])
        self.assertEqual(set(counts), {b':1\r\n'})
        self.assertTrue([value(message)[2] for message in messages] == payloads)

    def test_redis_py_hears_at_another_node(self):
        first, second, _ = targets.ring().nodes
        for protocol in (2, 3):
            with redis.Redis(*first.address, protocol=protocol).pubsub() as listener:
                listener.psubscribe('news.*')
                self.assertEqual(listener.get_message(timeout=10)['type'], 'psubscribe')
                second.ask('PUBLISH', 'news.today', 'm')
                self.assertEqual(listener.get_message(timeout=10)['channel'], b'news.today')

    def test_events_of_keys_are_those_of_redis(self):
        def scene(servers, letters, database):
            self.configure(servers[0], EVENTS, letters)
            subscriber = self.client(servers[1], 'PSUBSCRIBE __key*')
            self.client(servers[2], f'SELECT {database}', 'SET {e}a 1', 'INCR {e}a', 'APPEND {e}a 0', 'SET {e}a 1 NX',
                        'EXPIRE {e}a 100', 'PERSIST {e}a', 'RENAME {e}a {e}b', 'DEL {e}b', 'DEL {e}b', 'SET {e}c 1 PX 20')
            heard = subscriber.hear(1)
            while b'expired' not in heard[-1][2] + heard[-1][3]: heard += subscriber.hear(1)
            return heard
        for case in (('KEA', 0), ('Egx', 1), ('K$x', 1)):
            self.assertEqual(scene(targets.ring().nodes, *case), scene([oracle()] * 3, *case))


class WithFaults(Case):
    @classmethod
    def setUpClass(cls):
        cls.ring = Ring(settings.binaries, 3, '-failover-after', '5s', storage='rocksdb')
        cls.addClassCleanup(cls.ring.close)

    def test_a_message_waits_for_the_write_before_it(self):
        here, *others = self.ring.nodes
        subscriber = self.client(here, 'SUBSCRIBE done')
        pipelines = (['SET k 1', 'PUBLISH done m'], ['SET k 1', 'MULTI', 'PUBLISH done m', 'EXEC'],
                     ['MULTI', 'PUBLISH done m', 'SET k 1', 'EXEC'])
        senders = [self.client(here, 'PING') for _ in pipelines]
        with stopped(*others):
            for sender, lines in zip(senders, pipelines): sender.socket.sendall(b''.join(encode(line.encode().split()) for line in lines))
            # Once this is answered the node has read the pipelines. Only the wait after that counts for SLOWLOG.
            self.assertEqual(len(subscriber.drain()), 1)
            self.assertFalse(select.select([subscriber], [], [], 0.1)[0])
        self.assertEqual(subscriber.hear(3), [[b'message', b'done', b'm']] * 3)
        self.assertIn([b'EXEC'], [entry[3] for entry in value(here.ask('SLOWLOG', 'GET'))])

    def test_messages_come_in_the_order_of_their_replies_or_the_subscriber_is_closed(self):
        *others, there = self.ring.nodes
        forms = (lambda text: [f'PUBLISH order {text}'], lambda text: ['MULTI', 'SET k 1', f'PUBLISH order {text}', 'EXEC'])
        for form in forms:
            subscriber, publishers = self.client(there, 'SUBSCRIBE order'), [self.client(node) for node in others]
            until(lambda: all(publisher.do('PUBSUB NUMSUB order')[1] == 1 for publisher in publishers), 10, 'both know the subscriber')
            with stopped(there):
                for number in range(6): publishers[number % 2].raw(*form(number))
            heard = list(itertools.takewhile(lambda reply: reply != CLOSED, (subscriber.raw(count=1)[0] for _ in range(6))))
            self.assertEqual([value(reply)[2] for reply in heard], [b'%d' % number for number in range(len(heard))])
            subscriber.close()

    def test_a_subscriber_of_a_node_that_stands_gets_all_of_one_node(self):
        ring = self.enterContext(contextlib.closing(Ring(settings.binaries, 3, '-failover-after', '5s')))
        subscriber, publisher = self.client(ring.nodes[2], 'SUBSCRIBE news'), self.client(ring.nodes[0])
        with stopped(ring.nodes[2]):
            for number in range(3): self.assertEqual(publisher.do(f'PUBLISH news {number}'), 1)
        self.assertEqual([message[2] for message in subscriber.hear(3)], [b'0', b'1', b'2'])
        self.assertEqual(len(subscriber.drain()), 1)

    def test_a_node_that_stands_holds_nobody_up_for_long_and_keeps_its_link(self):
        here, there, _ = self.ring.nodes
        self.client(there, 'SUBSCRIBE flood')
        bystander = self.client(there, 'SUBSCRIBE quiet')
        client = self.client(here)
        with stopped(there):
            client.socket.send(b'SUBSCRIBE late\r\n')
            self.assertFalse(select.select([client], [], [], 0.05)[0])
            self.assertEqual(client.hear(1), [[b'subscribe', b'late', 1]])
            counts = self.client(here).raw(*[[b'PUBLISH', b'flood', bytes(1 << 20)]] * 40)
            self.assertEqual(counts, [b':1\r\n'] * 32 + [b':0\r\n'] * 8)
            self.assertIn(b'cluster_connections:2', value(here.ask('INFO', 'clients')))
        until(lambda: value(there.ask('PUBLISH', 'late', 'm')) == 1, 10, 'it has heard of the subscriber')
        self.assertEqual(bystander.raw(count=1), [CLOSED], 'its node has missed messages')

    def test_killed_nodes_lose_their_subscribers_and_learn_the_others_and_the_setting(self):
        here, *others = self.ring.nodes
        torc = [os.path.join(settings.binaries, 'torc'), '-server', f'{HOST}:{here.port}', 'RING']
        self.assertEqual(run([*torc, f'{EVENTS}=Ex'], 20)[0], 0)
        subscriber = self.client(here, 'PSUBSCRIBE kill*')
        for node in others:
            self.client(node, 'SUBSCRIBE kills')
            self.assertEqual(value(here.ask('PUBSUB', 'NUMSUB', 'kills')), [b'kills', 1])
            node.end()
            until(lambda: value(here.ask('PUBSUB', 'NUMSUB', 'kills'))[1] == 0, 10, 'its subscriber is forgotten')
            node.start(here).await_ready()
            until(lambda node=node: value(node.ask('PUBLISH', 'kills', node.name)) == 1, 10, 'it knows the subscriber')
            self.assertEqual(subscriber.hear(1)[0][3], node.name.encode())
            self.assertEqual(value(node.ask('CONFIG', 'GET', EVENTS))[1], b'xE')
        subscriber.drain('SUBSCRIBE __keyevent@0__:expired')
        self.ring.await_led()
        keys = [b'brief%02d' % number for number in range(30)]
        self.client(here, *[[b'SET', key, b'1', b'PX', b'1'] for key in keys])
        self.assertEqual(sorted(message[2] for message in subscriber.hear(len(keys))), keys)
        self.assertEqual(run(torc, 20)[1].splitlines()[:4], ['replicas=3', f'{EVENTS}=xE', 'read-leases=no', 'db0=sharded'])

    def test_the_death_of_a_node_whose_scripts_publish_closes_subscribers_and_its_stop_does_not(self):
        ring = Ring(settings.binaries, 3, storage='rocksdb')
        self.addCleanup(ring.close)
        here, there = ring.nodes[:2]
        news = self.client(here, 'SUBSCRIBE news')
        for how in (signal.SIGTERM, signal.SIGKILL):
            until(lambda: value(there.ask('PUBSUB', 'NUMSUB', 'news'))[1] == 1, 10, 'it knows the subscriber')
            self.assertEqual(value(there.ask('EVAL', "redis.call('INCR', KEYS[1]) return redis.call('PUBLISH', 'news', 'm')", 1, 'k')), 1)
            self.assertEqual(news.hear(1)[0][2], b'm')
            there.end(how)
            there.start(here).await_ready()
        self.assertEqual(news.raw(count=1), [CLOSED])

    def test_the_death_of_a_node_before_its_first_committed_message_closes_subscribers(self):
        script = b"redis.call('INCR', KEYS[1]) return redis.call('publish', 'news', 'm')"
        for commands in [[b'EVAL', script, b'1', b'k']], [[b'MULTI'], [b'INCR', b'k'], [b'PUBLISH', b'news', b'm'], [b'EXEC']]:
            with contextlib.closing(Ring(settings.binaries, 3)) as ring:
                leader = ring.leader('k')
                here, there = (node for node in ring.nodes if node is not leader)
                news, publisher = self.client(here, 'SUBSCRIBE news'), self.client(there)
                self.assertEqual(publisher.do([b'EVAL', b'return 1', b'1', b'k']), 1)
                with stopped(leader):
                    publisher.socket.sendall(b''.join(map(encode, commands)))
                    for _ in range(2): self.assertEqual(there.ask('PING'), ('+', b'PONG'))
                    there.end(signal.SIGKILL)
                self.assertEqual(news.raw(count=1), [CLOSED])

    def test_a_node_that_falls_silent_for_good_closes_subscribers(self):
        """They cannot tell it from one that is cut off and still takes messages."""
        with contextlib.closing(Ring(settings.binaries, 3)) as ring:
            news = self.client(ring.nodes[0], 'SUBSCRIBE news')
            with stopped(ring.nodes[1]):
                self.assertTrue(select.select([news], [], [], 30)[0])
                self.assertEqual(news.raw(count=1), [CLOSED])

    def test_a_failover_closes_the_subscribers_of_events_and_no_others(self):
        ring = Ring(settings.binaries, 3)
        self.addCleanup(ring.close)
        leader = ring.leader('k')
        here = next(node for node in ring.nodes if node is not leader)
        self.assertEqual(here.ask('CONFIG', 'SET', EVENTS, 'Ex'), ('+', b'OK'))
        events, news = self.client(here, 'PSUBSCRIBE __keyevent@*'), self.client(here, 'PSUBSCRIBE news*')
        leader.end(signal.SIGKILL)
        self.assertEqual(events.raw(count=1), [CLOSED])
        self.assertEqual(value(here.ask('PUBLISH', 'news', 'm')), 1)
        self.assertEqual(news.hear(1)[0][3], b'm')
