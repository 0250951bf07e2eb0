"""Three nodes on disk with far more data than -memory."""
import json
import os
import re
import signal
import socket
import unittest
import urllib.request

import processes
import settings
from processes import HOST, Ring, until
from wire import Errand, Link, encode, exchange

ALERTS = os.path.join(os.path.dirname(__file__), '..', '..', 'docs', 'alerts.yml')
MEMORY = 6 << 20
COUNT = 3_000  # of 8 kB in each database
OK = b'+OK\r\n'


def value(number): return b'%08d' % number * 1_000


def bulk(text): return b'$%d\r\n%b\r\n' % (len(text), text)


def metric(node, name):
    with urllib.request.urlopen(f'http://{HOST}:{node.port}/metrics', timeout=20) as response:
        return int(re.search(rf'^{name} (\d+)$', response.read().decode(), re.MULTILINE)[1])


def connect(node, database):
    link = Link(node.address)
    link.ask(b'SELECT', b'%d' % database)
    return link


def pipeline(link, commands):
    replies = []
    for start in range(0, len(commands), 100):
        part = commands[start:start + 100]
        replies += exchange([Errand(link, [b''.join(map(encode, part))], len(part))])[0]
    return replies


@unittest.skipUnless(settings.target == 'torc', 'it is about -memory')
class MemoryTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.ring = Ring(settings.binaries, 3, '-memory', str(MEMORY), storage='rocksdb')
        cls.addClassCleanup(cls.ring.close)
        cls.node = next(node for node in cls.ring.nodes if node is not cls.ring.leader('db1'))

    def total(self, name): return sum(metric(node, name) for node in self.ring.nodes)

    def fill(self, link, prefix, *options, count=COUNT):
        replies = pipeline(link, [[b'SET', b'%b%d' % (prefix, number), value(number), *options] for number in range(count)])
        self.assertEqual(set(replies), {OK})
        self.await_bound()

    def await_bound(self):
        until(lambda: all(metric(node, 'torc_table_bytes') <= MEMORY for node in self.ring.nodes), 60, 'the tables shrink')

    def test_cold_keys_are_read_off_the_loop_and_in_the_order_of_their_connection(self):
        for database in (0, 1):
            link = connect(self.node, database)
            pipeline(link, [[b'HSET', b'hash', b'f%d' % number, b'%0100d' % number] for number in range(2_000)])
            self.fill(link, b'{t}k', b'EX', b'3600')
            reads, blocking = self.total('torc_disk_lookups_total'), self.total('torc_disk_blocking_lookups_total')
            commands, wanted = [], []
            for number in range(0, 600, 6):
                keys = [b'{t}k%d' % (number + offset) for offset in range(6)]
                script = b"return #redis.call('get', KEYS[1]) + #redis.call('get', ARGV[1])"
                for command, reply in (
                        ([b'GET', keys[0]], bulk(value(number))), ([b'SET', keys[0], b'new'], OK), ([b'GET', keys[0]], bulk(b'new')),
                        ([b'APPEND', keys[1], b'+'], b':8001\r\n'), ([b'GET', keys[0] + b'-'], b'$-1\r\n'),
                        ([b'MGET', keys[2], keys[3]], b'*2\r\n' + bulk(value(number + 2)) + bulk(value(number + 3))),
                        ([b'EVAL', script, b'1', keys[4], keys[5]], b':16000\r\n'),
                        ([b'HGET', b'hash', b'f%d' % number], bulk(b'%0100d' % number)),
                        ([b'HSET', b'hash', b'f%d' % (number + 1_000), b'x'], b':0\r\n')):
                    commands.append(command)
                    wanted.append(reply)
            self.assertEqual(pipeline(link, commands[:450]) + [link.ask(*command) for command in commands[450:]], wanted)
            self.assertGreater(self.total('torc_disk_lookups_total') - reads, 500)
            # With so little memory an entry may leave again between a write's look-up and its commit.
            self.assertLess(self.total('torc_disk_blocking_lookups_total') - blocking, 50)

    def test_memory_over_the_bound_shows_in_status_and_fires_the_alert(self):
        node = self.node
        def warned(): return [item['node'] for item in node.status()['warnings'] if '-memory allows' in item['warning']]
        with socket.create_connection(node.address, 60) as link:
            link.sendall(b'*9\r\n$4\r\nMSET\r\n')
            for _ in range(3): link.sendall(bulk(b'key') + bulk(bytes(80 << 20)))
            excess = until(lambda: metric(node, 'torc_memory_excess_bytes'), 30, 'an unfinished command takes too much')
            until(lambda: node.name in warned(), 30, 'STATUS warns')
        until(lambda: metric(node, 'torc_memory_excess_bytes') == 0 and node.name not in warned(), 60, 'the memory comes back')

        def firing(time, count):
            return {'expr': 'count(ALERTS{alertname="TorcMemoryOverLimit", alertstate="firing"}) or vector(0)', 'eval_time': time,
                    'exp_samples': [{'labels': '{}', 'value': count}]}
        path = os.path.join(self.ring.folder, 'alert.yml')
        with open(path, 'w', encoding='utf-8') as file:
            json.dump({'rule_files': [os.path.abspath(ALERTS)], 'tests': [{
                'interval': '1m', 'input_series': [{'series': 'torc_memory_excess_bytes', 'values': f'0 {excess} {excess} 0'}],
                'promql_expr_test': [firing('0m', 0), firing('2m', 1), firing('3m', 0)]}]}, file)
        code, said, errors = processes.run(['promtool', 'test', 'rules', path], 60)
        self.assertEqual(code, 0, said + errors)

    def test_cold_keys_expire_with_their_events(self):
        until(lambda: self.node.ask('CONFIG', 'SET', 'notify-keyspace-events', 'Ex') == ('+', b'OK'), 30, 'events are on')
        for node in self.ring.nodes:
            until(lambda: b'x' in node.ask('CONFIG', 'GET', 'notify-keyspace-events')[1][1][1], 30, f'{node.name} knows it')
        for database in (0, 2):
            listener = Link(self.node.address)
            listener.ask(b'SUBSCRIBE', b'__keyevent@%d__:expired' % database)
            self.fill(connect(self.node, database), b'e', b'PX', b'2000')
            events = exchange([Errand(listener, [], COUNT)], 60)[0]
            self.assertEqual(sorted(event.split()[-1] for event in events), sorted(b'e%d' % number for number in range(COUNT)))

    def test_a_restart_keeps_to_the_memory_and_finds_what_expires(self):
        def stored(): return [row['keys'] for row in self.node.status()['nodes']]

        until(lambda: len(set(stored())) == 1, 30, 'all nodes have the same')
        before = stored()[0]
        self.fill(connect(self.node, 3), b'stays', b'EX', b'3600', count=1_000)
        self.fill(connect(self.node, 3), b'goes', b'EX', b'4', count=1_000)
        self.fill(connect(self.node, 3), b'plain', count=1_000)
        for node in self.ring.nodes: node.end(signal.SIGKILL)
        for node in self.ring.nodes: node.start()
        for node in self.ring.nodes:
            self.assertLessEqual(metric(node.await_ready(), 'torc_table_bytes'), MEMORY)
        self.ring.await_settled()
        until(lambda: stored() == [before + 2_000] * 3, 60, lambda: f'{before + 2_000} keys are left, not {stored()}')
        self.assertIn(b'db3:keys=2000,expires=1000', self.ring.leader('db3').ask('INFO', 'keyspace')[1])
        for row in self.node.status()['nodes']:
            self.assertEqual(row['resident_bytes_max'], MEMORY * 5 // 4 + (192 << 20))
            self.assertGreater(row['resident_bytes'], MEMORY)
