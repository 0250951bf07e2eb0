"""The read-only port, and what SENTINEL REPLICAS, INFO, ROLE and WAIT say about replicas."""
import contextlib
import re
import unittest

import redis

import processes
import settings
from certificates import Authority
from guarded import GuardedCase, talk
from processes import HOST, Server, free_ports, until
from sentinel_clients import rings
from sentinel_clients.transcribed.connection import info
from wire import Link

READ, WRITE = "return(redis.call('get',KEYS[1]))", "return(redis.call('set',KEYS[1],2))"
LIBRARY = """#!lua name=replicas
redis.register_function{function_name='look', callback=function(keys) return redis.call('get', keys[1]) end, flags={'no-writes'}}
redis.register_function('change', function(keys) return redis.call('set', keys[1], 2) end)"""
COMMANDS = f"""GET a|SET a 2|MGET a b|MSET a 2 b 2|INCR a|DEL a b|GETEX a|BLPOP l 0|SWAPDB 1 2|FLUSHALL|FLUSHDB|DBSIZE|PUBLISH c x|\
MULTI|GET a|GET b|EXEC|MULTI|GET a|SET a 2|EXEC|EVAL {READ} 1 a|EVAL {WRITE} 1 a|EVAL {WRITE} 2 a b|EVAL #!lua\nreturn(1) 0|\
EVAL_RO {READ} 1 a|MULTI|EVAL {WRITE} 1 b|EXEC|FCALL look 1 a|FCALL change 1 a|FUNCTION FLUSH|CLUSTER SLOTS|SELECT 1|SET a 2|GET a|\
RESET|SET a 2|CONFIG GET replica-read-only|MGET a b"""


def ports_in_info(server):
    fields = info(server.ask('INFO', 'replication'))
    return {int(re.search(r'port=(\d+)', fields[f'slave{index}'])[1]) for index in range(int(fields['connected_slaves']))}


@unittest.skipUnless(settings.target == 'torc', 'it is about a ring')
class ReplicaTests(unittest.TestCase):
    """Five nodes, so that some hold no copy of a key."""

    @classmethod
    def setUpClass(cls):
        cls.ring = rings.start('-failover-after', '20s', database=0, count=5)
        cls.addClassCleanup(cls.ring.close)

    def setUp(self):
        self.master = rings.await_whole(self.ring)
        self.replicas = [Server(port) for port in rings.live_replicas(self.master)]

    def link(self, server): return self.enterContext(contextlib.closing(Link(server.address)))

    def assert_all_count(self, ports):
        for node in filter(Server.is_alive, self.ring.nodes):
            until(lambda node=node: rings.live_replicas(node) == ports == ports_in_info(node), 60, f'{node.name} lists {ports}')
            self.assertEqual({int(replica[1][1][1]) for replica in node.ask('ROLE')[1][2][1]}, ports)
        link = self.link(self.master)
        link.ask(b'SET', b'{db0}', b'1')
        self.assertEqual(link.ask(b'WAIT', b'%d' % len(ports), b'0'), b':%d\r\n' % len(ports))

    def test_replies_are_those_of_a_real_replica(self):
        real = processes.Redis(program=processes.newer_oracle('redis-7.2'))
        source = processes.Redis('--repl-diskless-sync-delay', '0')
        for server in (real, source): self.addCleanup(server.end)
        for server in (source, self.master):
            for command in (['FLUSHALL'], ['MSET', 'a', 1, 'b', 1], ['FUNCTION', 'LOAD', LIBRARY]): server.ask(*command)
        real.ask('REPLICAOF', HOST, source.port)
        until(lambda: ('$', b'connected') in real.ask('ROLE')[1], 60, 'the real replica is connected')
        for replica in self.replicas:
            ours, theirs = self.link(replica), self.link(real)
            for line in COMMANDS.encode().split(b'|'):
                with self.subTest(line): self.assertEqual(ours.ask(*line.split(b' ')), theirs.ask(*line.split(b' ')))
            for line in (b'WAIT 0 0', b'WAITAOF 0 0 0'): self.assertIn(ours.ask(*line.split()).strip(), theirs.ask(*line.split()))
            self.assertEqual(*(list(info(server.ask('INFO', 'replication'))) for server in (replica, real)))
            self.assertEqual([value for _, value in replica.ask('ROLE')[1][:4]], [b'slave', HOST.encode(), b'%d' % self.master.port, b'connected'])
            self.assertIn(('$', b'replica'), replica.ask('HELLO')[1])
            self.assertLessEqual({('role', 'slave'), ('tcp_port', str(replica.port))}, info(replica.ask('INFO')).items())

    def test_redis_py_reads_each_write_from_a_replica_at_once(self):
        sentinel = redis.Sentinel([node.sentinel.address for node in self.ring.nodes])
        with sentinel.master_for('mymaster') as master, sentinel.slave_for('mymaster') as replica:
            for number in range(30):
                master.set(f'key{number}', number)
                self.assertEqual(replica.get(f'key{number}'), b'%d' % number)
            with self.assertRaises(redis.ReadOnlyError): replica.set('key', 1)

    def test_sentinel_info_role_and_wait_agree_through_a_restart(self):
        lost, kept = self.replicas
        self.assert_all_count({lost.port, kept.port})
        node, = (node for node in self.ring.nodes if node.name == info(lost.ask('INFO', 'server'))['node_id'])
        events = self.enterContext(redis.Redis(*self.master.sentinel.address, decode_responses=True).pubsub())
        events.psubscribe('*')
        self.assertTrue(events.get_message(timeout=30))

        def await_event(channel, port):
            wanted = {'channel': channel, 'data': f'slave {HOST}:{port} {HOST} {port} @ mymaster {HOST} {self.master.port}'}
            until(lambda: wanted.items() <= (events.get_message() or {}).items(), 60, str(wanted))
        node.end()
        await_event('+sdown', lost.port)
        self.assertEqual([int(replica['port']) for replica in rings.replicas(self.master) if 's-down-time' in replica], [lost.port])
        self.assert_all_count({kept.port})
        port, = free_ports(1)
        self.ring.flags += ['-readonly-port', str(port)]
        node.start().await_ready()
        await_event('+slave', port)
        self.assert_all_count({port, kept.port})


class ReadOnlyPortTests(GuardedCase):
    def test_it_has_the_users_and_tls_of_the_data_port_and_no_other_protocol(self):
        authority, node, password = Authority(self.folder), self.node(), self.secret('password')
        address, context = (HOST, node.port + 10000), authority.client_context()
        node.start('-storage', 'memory', '-replicas', 1, '-readonly-port', address[1], '-password-file', password, '-tls-only',
                   *authority.issue().flags).await_ready()
        self.assertRegex(talk(address, b'PING\r\n'), b'^-TLSONLY')
        setup = b'AUTH %s\r\nACL SETUSER app on >x ~a +@all\r\nQUIT\r\n' % password.read_bytes().strip()
        self.assertEqual(talk((HOST, node.port), setup, context), b'+OK\r\n' * 3)
        said = b'GET a|AUTH %s|AUTH app x|GET a|GET b|SET a 1|READWRITE|SET a 1|QUIT|' % password.read_bytes().strip()
        self.assertEqual([line.split()[0] for line in talk(address, said.replace(b'|', b'\r\n'), context).splitlines()],
                         b'-NOAUTH +OK +OK $-1 -NOPERM -READONLY +OK -READONLY +OK'.split())
        for request in (b'{"type":"SET","key":"k","value":"v"}\n', b'PUT /kv/k HTTP/1.1\r\nHost: localhost\r\n\r\n'):
            self.assertIn(b'read-only port', talk(address, request, context))

    def test_it_changes_no_setting_and_no_user(self):
        node = self.node()
        address = (HOST, node.port + 10000)
        node.start('-storage', 'memory', '-replicas', 1, '-readonly-port', address[1]).await_ready()
        for change in (b'CONFIG SET maxmemory 1', b'CONFIG SET requirepass x', b'ACL SETUSER a on', b'ACL DELUSER a', b'SCRIPT FLUSH',
                       b'CLIENT PAUSE 100000'):
            self.assertRegex(talk(address, change + b'\r\nQUIT\r\n'), b'^-READONLY', change)
            self.assertRegex(talk(address, b'MULTI\r\n' + change + b'\r\nEXEC\r\nQUIT\r\n'), b'EXECABORT', change)
        self.assertIn(b'maxmemory\r\n$1\r\n0\r\n', talk(address, b'CONFIG GET maxmemory\r\nQUIT\r\n'))

    def test_an_automatic_port_that_clients_cannot_reach_is_not_listed(self):
        """Nothing listens on the host of -client-addr, as behind a NAT that forwards only the known ports."""
        nodes = [self.node(port) for port in free_ports(2)]
        for node in nodes:
            node.sentinel = Server(node.port + 10000)
            node.start('-storage', 'memory', '-replicas', 2, '-sentinel-addr', f'{HOST}:{node.sentinel.port}',
                       '-client-addr', f'127.0.0.2:{node.port}', '-join', ','.join(f'{HOST}:{seed.port}' for seed in nodes))
        self.settle(nodes)
        for node, other in zip(nodes, nodes[::-1]):
            node.await_log('is not listed as a replica', count=2)
            self.assertEqual(node.sentinel.ask('SENTINEL', 'REPLICAS', 'mymaster'), ('*', []))
            self.assertEqual(ports_in_info(node), {other.port})
