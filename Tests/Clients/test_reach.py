"""A broken link between two nodes, and a node that is cut off from both others."""
import http.client
import os
import select
import shutil
import socket
import unittest

import redis

import processes
import settings
from cuts import CuttableRing
from processes import HOST, Server, free_ports, until
from wire import Errand, Link, encode, exchange, tree

HAPROXY = shutil.which('haproxy', path=os.environ['PATH'] + ':/usr/sbin')
HAPROXY_CONFIG = r"""
defaults
    mode tcp
    timeout connect 5s
    timeout client 1m
    timeout server 1m
    timeout check 5s
    default-server check inter 100ms fall 1 rise 1
listen redis
    bind {host}:{redis}
    option tcp-check
    tcp-check send PING\r\n
    tcp-check expect string +PONG
    tcp-check send info\ replication\r\n
    tcp-check expect string role:master
    tcp-check send QUIT\r\n
    tcp-check expect string +OK
    server first {host}:{first}
    server second {host}:{second} backup
listen http
    bind {host}:{http}
    option httpchk /healthz
    server first {host}:{first}
    server second {host}:{second} backup
"""


def fetch(node, method, path):
    connection = http.client.HTTPConnection(*node.address, timeout=20)
    try:
        connection.request(method, path)
        answer = connection.getresponse()
        return answer.status, answer.read().decode()
    finally: connection.close()


def is_closed(link):
    return bool(select.select([link], [], [], 0)[0]) and not link.receive()


@unittest.skipUnless(settings.target == 'torc', 'it is about a ring')
class ReachTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.ring = CuttableRing(settings.binaries, 3, storage='rocksdb')
        cls.addClassCleanup(cls.ring.close)
        cls.a, cls.b, cls.c = cls.ring.nodes

    def setUp(self):
        self.addCleanup(self.ring.heal)
        until(lambda: not self.link_warnings(self.c) and all(fetch(node, 'GET', '/healthz')[0] == 200 for node in self.ring.nodes),
              60, 'the ring is whole')
        # After a cut, slots go back to the first node. The next cut must not find one of them closed for that.
        self.ring.await_settled()

    def link_warnings(self, node):
        return sorted(item['warning'] for item in node.status()['warnings'] if 'network' in item['warning'])

    def client(self, node, **options):
        client = redis.Redis(*node.address, socket_timeout=20, retry=None, **options)
        self.addCleanup(client.close)
        return client

    def link(self, node, *words):
        link = Link(node.address)
        self.addCleanup(link.close)
        if words: link.ask(*words)
        return link

    def key_led_by(self, node, prefix):
        for number in range(100):
            if self.ring_leader(key := f'{prefix}{number}') == node.door.port: return key
        self.fail(f'{node.name} leads nothing')

    def ring_leader(self, key):
        return processes.leader_port(self.c, int(self.c.ask('CLUSTER', 'KEYSLOT', key)[1]))

    def torc(self, *words):
        servers = f'{HOST}:{self.a.port},{HOST}:{self.b.port}'
        return processes.run([os.path.join(settings.binaries, 'torc'), '-server', servers, '-timeout', '20s', *words], 60)

    def test_broken_link_is_bypassed_and_reported(self):
        near, far = self.client(self.a), self.client(self.b)
        counter, queue = self.key_led_by(self.b, 'counter'), self.key_led_by(self.b, 'queue')
        waiter, subscriber = self.link(self.a), self.link(self.a, b'SUBSCRIBE', b'news')
        waiter.socket.sendall(encode([b'BLPOP', queue.encode(), b'0']))
        self.ring.cut(self.a, self.b)

        # These are under way when the link fails.
        pipeline = near.pipeline(transaction=False)
        for _ in range(50): pipeline.incr(counter)
        self.assertEqual(pipeline.execute(), list(range(1, 51)))
        self.assertEqual(near.eval("return redis.call('INCR', KEYS[1])", 1, counter), 51)
        self.assertEqual(list(near.scan_iter(match=counter, count=10000)), [counter.encode()])
        large = os.urandom(300_000)
        self.assertEqual((near.set(counter, large), near.get(counter) == large), (True, True))
        far.rpush(queue, 'job')
        until(lambda: waiter.receive() and b'job' in waiter.replies.data, 20, 'the blocked client gets its job')
        until(lambda: far.publish('news', 'hello') == 1, 20, 'the subscriber is known')
        until(lambda: subscriber.receive() and b'hello' in subscriber.replies.data, 20, 'the subscriber gets the message')

        warnings = [f'{pair} do not reach each other, and their traffic goes through n3; check the network between them'
                    for pair in ('n1 and n2', 'n2 and n1')]
        until(lambda: self.link_warnings(self.a) == warnings, 30, 'STATUS names the link')
        self.assertIn('torc_link_broken{peer="n2"} 1', fetch(self.a, 'GET', '/metrics')[1])
        self.assertEqual(fetch(self.a, 'OPTIONS', '/healthz')[0], 204)
        self.ring.heal()
        until(lambda: not self.link_warnings(self.c), 30, 'the link is direct again')
        self.assertEqual(near.delete(counter), 1)

    def test_cut_off_node_fails_checks_and_sends_its_clients_away(self):
        self.client(self.a).set('kept', 'value')
        reader = self.link(self.a, b'READONLY')
        until(lambda: tree(reader.ask(b'GET', b'kept'))[1] == b'value', 20, 'the copy has the key')
        idle, subscriber, waiter = self.link(self.a, b'PING'), self.link(self.a, b'SUBSCRIBE', b'news'), self.link(self.a)
        waiter.socket.sendall(encode([b'BLPOP', b'nothing', b'0']))
        until(lambda: b'blocked_clients:1' in self.a.ask('INFO', 'clients')[1], 20, 'the client blocks')
        bystander, writer = self.link(self.b, b'PING'), self.link(self.a, b'PING')
        for other in (self.b, self.c): self.ring.cut(self.a, other)

        self.assertRegex(writer.ask(b'INCR', b'unsure'), rb'^-UNAVAILABLE')
        for link in (idle, subscriber, waiter, writer): until(lambda link=link: is_closed(link), 20, 'the connection is closed')
        for method in ('GET', 'HEAD', 'OPTIONS'): self.assertEqual(fetch(self.a, method, '/healthz')[0], 503, method)
        self.assertLessEqual({'torc_ready 0', 'torc_cut_off 1'}, set(fetch(self.a, 'GET', '/metrics')[1].splitlines()))
        self.assertIn('not heard from n2, n3', until(lambda: self.link_warnings(self.a), 30, 'STATUS has a warning')[0])

        operator = self.link(self.a)
        self.assertRegex(operator.ask(b'PING'), rb'^-ERR this node is cut off')
        self.assertEqual(operator.ask(b'SELECT', b'1'), b'+OK\r\n')
        newcomer = self.link(self.a)
        self.assertIn(b'this node is cut off', newcomer.ask(b'SET', b'kept', b'lost'))
        until(lambda: is_closed(newcomer), 20, 'the connection that was refused is closed')
        self.assertNotIn(b'role:master', operator.ask(b'INFO', b'replication'))
        for link in (reader, self.link(self.a, b'READONLY')):
            self.assertEqual((link.ask(b'PING'), tree(link.ask(b'GET', b'kept'))[1]), (b'+PONG\r\n', b'value'))
        self.assertEqual(fetch(self.a, 'GET', '/kv/kept?consistency=one'), (200, 'value'))
        self.assertEqual(fetch(self.a, 'GET', '/kv/kept')[0], 503)
        self.assertEqual(bystander.ask(b'PING'), b'+PONG\r\n')

        until(lambda: sum(node['leads'] or 0 for node in self.b.status()['nodes']) == 16384, 60, 'the others lead all slots')
        code, _, errors = self.torc('SET', 'kept', 'new')
        self.assertEqual(code, 0, errors)
        self.assertEqual(self.b.ask('GET', 'kept')[1], b'new')

    def test_cut_off_node_answers_every_command_of_a_pipeline_before_it_closes(self):
        def pipeline(*lines): return [b''.join(encode(line.split()) for line in lines)]
        blocked = [self.link(self.a), self.link(self.a)]
        exchange([Errand(blocked[0], pipeline(b'INCR first', b'BLPOP nothing 0', b'INCR last'), 1),
                  Errand(blocked[1], pipeline(b'INCR second', b'WAIT 5 0', b'INCR last'), 1)])
        behind = [Errand(self.link(self.a, b'PING'), pipeline(b'INCR unsure', line), 2) for line in (b'PUBLISH news x', b'DBSIZE')]
        for other in (self.b, self.c): self.ring.cut(self.a, other)
        replies = exchange([*behind, *(Errand(link, [], 2) for link in blocked)], 20)
        kinds = b' '.join(b''.join(reply[:1] for reply in some) for some in replies)
        # PUBLISH and DBSIZE return a number if they start before the node finds itself cut off. BLPOP and WAIT time out, or fail if
        # the node was just asking the leader. Every INCR fails.
        self.assertRegex(kinds, rb'^-[-:] -[-:] [-*]- [-:]-$')

    @unittest.skipUnless(HAPROXY, 'haproxy is not installed')
    def test_haproxy_leaves_a_cut_off_node_and_returns_to_it(self):
        fronts = [Server(port) for port in free_ports(2)]
        folder = processes.folder('torc-clients-haproxy.')
        with open(os.path.join(folder, 'haproxy.cfg'), 'w', encoding='utf-8') as file:
            file.write(HAPROXY_CONFIG.format(
                host=HOST, redis=fronts[0].port, http=fronts[1].port, first=self.a.port, second=self.b.port))
        fronts[0].launch([HAPROXY, '-db', '-f', 'haproxy.cfg'], folder)
        self.addCleanup(fronts[0].end)

        def lead_to(node):
            try:
                for front in fronts: socket.create_connection(front.address, 5).close()
                return all(f'tcp_port:{node.port}\r' in front.ask('INFO', 'server')[1].decode() for front in fronts)
            except (OSError, IndexError): return False

        until(lambda: lead_to(self.a), 20, 'HAProxy uses the first node')
        for other in (self.b, self.c): self.ring.cut(self.a, other)
        until(lambda: lead_to(self.b), 20, 'HAProxy uses the second node')
        self.ring.heal()
        until(lambda: lead_to(self.a), 60, 'HAProxy uses the first node again')
