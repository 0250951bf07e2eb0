"""No reply makes a client library repeat a write that took effect, or go on in the wrong database."""
import itertools
import os
import signal
import sys
import unittest

import settings
import targets
from processes import HOST, Node, Ring, Server, free_ports, run, until
from wire import CLOSED, SILENT, Errand, Link, encode, exchange

# go-redis 9 resends a whole pipeline, up to three times, if its first reply begins with one of these. It also does
# so if the replies take 3 s, which deadlines.py checks.
GO_REDIS_RETRIES = (b'-LOADING ', b'-READONLY ', b'-MASTERDOWN ', b'-CLUSTERDOWN ', b'-TRYAGAIN ', b'-NOREPLICAS ', CLOSED, SILENT)

# Runs in a process of its own, with the redis-py 5 that arq uses.
CLUSTER_PIPELINE = '''
import sys
import redis
assert redis.VERSION[0] == 5, redis.VERSION
host, port, dead_port = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
# Commands for the dead node go to the first one, so that they get a reply.
cluster = redis.RedisCluster(host, port, address_remap=lambda address: (host, port) if address[1] == dead_port else address)
pipeline = cluster.pipeline()
pipeline.RedisClusterRequestTTL = 1
try: pipeline.incr(sys.argv[4]).incr(sys.argv[5]).execute()
except redis.RedisError as error: print(type(error).__name__)
'''


def pipeline(address, lines, timeout=20):
    link = Link(address)
    try: return exchange([Errand(link, [b''.join(encode(line.encode().split()) for line in lines)], len(lines))], timeout)[0]
    finally: link.close()


@unittest.skipUnless(targets.is_torc(), 'about Torc')
class Outage(unittest.TestCase):
    """One copy of each key, and one node of three is dead."""

    @classmethod
    def setUpClass(cls):
        ring = Ring(settings.binaries, 3, '-replicas', '1')
        cls.addClassCleanup(ring.close)
        cls.node = ring.nodes[0]
        # Tags whose slots are led by the first, the second and the third node.
        cls.live, cls.other, cls.dead = (
            next(f'{{{number}}}' for number in itertools.count() if ring.leader(str(number)) is node) for node in ring.nodes)
        cls.dead_port = ring.nodes[2].port
        ring.remove(ring.nodes[2], signal.SIGKILL)
        until(lambda: cls.node.ask('GET', cls.dead)[0] == '-', 20, 'the slot is unavailable')

    def value(self, key): return self.node.ask('GET', key)[1]

    def go_redis_pipeline(self, lines, order=None):
        """Returns the replies, which must not make go-redis send the pipeline again."""
        setup = [f'CLIENT PIPELINE-ORDER {order}'] if order else []
        replies = pipeline(self.node.address, setup + lines)[len(setup):]
        self.assertFalse(replies[0].startswith(GO_REDIS_RETRIES), replies[0])
        self.assertNotIn(replies[-1], (CLOSED, SILENT))
        return replies


class PartialOutage(Outage):
    def test_go_redis_does_not_repeat_a_pipeline(self):
        replies = self.go_redis_pipeline([f'INCR {self.dead}', f'INCR {self.live}go'], 'per-key')
        self.assertEqual(self.value(f'{self.live}go'), b'1')
        self.assertRegex(replies[0], b'^-UNAVAILABLE .*; nothing was done\r\n$')

    def test_nor_one_in_strict_order_whose_later_commands_have_waited_out_the_deadline(self):
        replies = self.go_redis_pipeline([f'INCR {self.live}strict', f'INCR {self.dead}', f'INCR {self.live}strict'], 'strict')
        self.assertEqual(self.value(f'{self.live}strict'), b'1')
        self.assertRegex(replies[1], b'^-UNAVAILABLE .*; nothing was done\r\n$')
        self.assertIn(b'an earlier command of this pipeline timed out', replies[2])

    def test_a_long_pipeline_waits_for_one_deadline_only(self):
        # A PUBLISH waits for the commands before it, so each INCR would get a deadline of its own.
        lines = [f'INCR {self.live}long'] + [f'INCR {self.dead}', 'PUBLISH news x'] * 10
        replies = self.go_redis_pipeline(lines)
        self.assertEqual(self.value(f'{self.live}long'), b'1')
        self.assertIn(b'an earlier command of this pipeline timed out', replies[-2])

    def test_a_pipeline_that_exceeds_the_read_buffer_waits_for_one_deadline_only(self):
        lines = [f'INCR {self.live}large'] + [f'HSET {self.dead} field {"v" * 1000}'] * 600
        replies = self.go_redis_pipeline(lines)
        self.assertEqual(self.value(f'{self.live}large'), b'1')
        self.assertIn(b'an earlier command of this pipeline timed out', replies[-1])

    def test_a_connection_serves_new_commands_after_a_pipeline_timed_out(self):
        link = Link(self.node.address)
        self.addCleanup(link.close)
        exchange([Errand(link, [(encode([b'INCR', self.dead.encode()]) + encode([b'PUBLISH', b'news', b'x'])) * 6], 12)])
        self.assertEqual(link.ask(b'INCR', f'{self.live}after'.encode()), b':1\r\n')

    def test_a_single_command_may_be_retried(self):
        self.assertRegex(pipeline(self.node.address, [f'INCR {self.dead}'])[0], b'^-TRYAGAIN unavailable: ')

    def test_a_write_to_several_slots_changes_none_if_one_is_down(self):
        self.node.ask('SET', f'{self.live}whole', 0)
        for line in (f'MSET {self.dead} 1 {self.live}whole 1', f'DEL {self.dead} {self.live}whole'):
            self.assertRegex(pipeline(self.node.address, [line])[0], b'^-TRYAGAIN unavailable: ')
            self.assertEqual(self.value(f'{self.live}whole'), b'0')

    def test_a_write_of_very_many_keys_changes_none_if_one_is_down(self):
        keys = [self.dead, *(f'{self.live}many{number}' for number in range(100_000))]
        self.node.ask('SET', keys[1], 'old')
        for line in 'MSET ' + ' '.join(f'{key} 1' for key in keys), 'DEL ' + ' '.join(keys):
            self.assertRegex(pipeline(self.node.address, [line])[0], b'^-TRYAGAIN unavailable: ')
            self.assertEqual((self.value(keys[1]), self.node.ask('EXISTS', *keys[2::1000])), (b'old', (':', b'0')))

    def test_redis_py_5_does_not_repeat_a_cluster_pipeline(self):
        program = f'import sys; sys.path.insert(0, {os.path.join(sys.prefix, "arq")!r})\n{CLUSTER_PIPELINE}'
        arguments = [HOST, str(self.node.port), str(self.dead_port), f'{self.other}py', self.dead]
        code, output, errors = run([sys.executable, '-c', program, *arguments], 60)
        self.assertEqual(code, 0, errors)
        self.assertIn('Error', output)
        self.assertEqual(self.value(f'{self.other}py'), b'1')


@unittest.skipUnless(targets.is_torc(), 'about Torc')
class NodeInNoRing(unittest.TestCase):
    def test_a_client_that_ignores_the_reply_to_select_never_writes_to_database_0(self):
        ring = Ring(settings.binaries, 1)
        self.addCleanup(ring.close)
        port, absent = free_ports(2)
        node = Node(ring, 2, port).start(Server(absent))
        ring.nodes.append(node)

        def answers():
            try: return node.ask('PING')[0] != 'closed'
            except OSError: return False
        until(answers, 30, 'the node listens')
        self.assertEqual(pipeline(node.address, ['CLIENT SETNAME app', 'SELECT 1', 'SET k v']), [b'+OK\r\n', CLOSED, CLOSED])

        def connect():
            link = Link(node.address)
            self.addCleanup(link.close)
            return link.ask(b'SELECT', b'1') != CLOSED and link
        seed = Node(ring, 3, absent).start(ring.nodes[0])
        ring.nodes.append(seed)
        link = until(connect, 60, 'SELECT is answered')
        until(lambda: link.ask(b'SET', b'k', b'v') == b'+OK\r\n', 60, 'the key is written')
        until(lambda: pipeline(node.address, ['GET k', 'SELECT 1', 'GET k']) == [b'$-1\r\n', b'+OK\r\n', b'$1\r\nv\r\n'], 20,
              'the key is in database 1 only')
