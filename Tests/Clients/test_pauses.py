"""What clients send to a node that stands still or waits, on three nodes with default flags."""
import contextlib
import select
import socket
import unittest

import settings
from processes import Ring, stopped, until
from wire import Link, encode

# Requests by the key that they write.
FORMS = {
    'plain': b'SET plain old\r\n', 'second': b'GET second\r\nSET second old\r\n', 'many': b'MSET many old other 1\r\n',
    'script': b'EVAL "redis.call(\'SET\', KEYS[1], \'old\')" 1 script\r\n', 'last': b'SET last old\r\nQUIT\r\n',
    'json': b'{"type":"SET","key":"json","value":"old"}\n',
    'http': b'PUT /kv/http HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: 3\r\n\r\nold',
}


class Pauses(unittest.TestCase):
    def setUp(self):
        self.ring = Ring(settings.binaries, 3)
        self.addCleanup(self.ring.close)

    def await_silence(self, node, other):
        until(lambda: any(row['id'] == node.name and row['liveness'] != 'alive' for row in other.status()['nodes']), 30, 'it is missed')

    def test_an_abandoned_write_does_not_overwrite_a_later_one(self):
        for frozen, other in zip(self.ring.nodes[:2], self.ring.nodes[1:], strict=True):
            old, patient = Link(frozen.address), Link(frozen.address)
            self.addCleanup(patient.close)
            self.assertEqual([old.ask(b'PING'), patient.ask(b'PING')], [b'+PONG\r\n'] * 2)
            with stopped(frozen):
                old.socket.sendall(encode([b'SET', b'accepted', b'old']))
                old.close()
                for request in encode([b'SET', b'new', b'old']), b'{"type":"SET","key":"json","value":"old"}\n':
                    with socket.create_connection(frozen.address) as late: late.sendall(request)
                patient.socket.sendall(encode([b'SET', b'patient', frozen.name.encode()]))
                until(lambda other=other: other.ask('MSET', 'accepted', 'new', 'new', 'new', 'json', 'new')[0] == '+', 30, 'a write')
                self.await_silence(frozen, other)
            until(lambda frozen=frozen: frozen.ask('GET', 'patient')[1] == frozen.name.encode(), 30, 'a client that has stayed is served')
            self.assertEqual([value for _, value in frozen.ask('MGET', 'accepted', 'new', 'json')[1]], [b'new'] * 3)
            self.ring.await_led()

    def give_up(self, node, requests):
        """Sends each on a connection of its own, and closes them after a timeout. All that fits into the sockets is sent."""
        with contextlib.ExitStack() as stack:
            clients = [stack.enter_context(socket.create_connection(node.address)) for _ in requests]
            for client, request in zip(clients, requests, strict=True): client.send(request, socket.MSG_DONTWAIT)
            self.assertEqual(select.select(clients, [], [], 0.2)[0], [])

    def assert_new(self, keys):
        """A node answers after it has dealt with what it had got before."""
        for node in self.ring.nodes: until(lambda node=node: node.ask('SET', 'later', '1')[0] == '+', 30, 'it serves')
        self.assertEqual(self.ring.nodes[0].ask('MGET', *keys)[1], [('$', b'new')] * len(keys))

    def write_new(self, node, keys):
        until(lambda: node.ask('MSET', *[word for key in keys for word in (key, 'new')])[0] == '+', 30, 'a write')

    def test_a_write_is_abandoned_during_a_short_pause(self):
        leader = self.ring.leader('k')
        frozen = next(node for node in self.ring.nodes if node is not leader)
        with stopped(frozen):
            self.give_up(frozen, FORMS.values())
            self.write_new(leader, FORMS)
        self.assert_new(FORMS)

    def test_a_write_is_abandoned_at_a_healthy_node_while_the_leader_stands_still(self):
        leader = self.ring.leader('k')
        first, second = (node for node in self.ring.nodes if node is not leader)
        with stopped(leader):
            self.give_up(first, [*FORMS.values(), b'CLIENT REPLY OFF\r\nGET muted\r\nSET muted 1\r\n'])
            with socket.create_connection(first.address) as hasty: hasty.sendall(b'SET hasty 1\r\n')
            until(lambda: second.ask('EXISTS', 'hasty', 'muted') == (':', b'2'), 30, 'clients that have not waited are served')
            self.assertEqual(second.ask('EXISTS', *FORMS), (':', b'0'))

    def test_a_write_is_withdrawn_from_a_leader_that_goes_on_before_a_failover(self):
        leader = self.ring.leader('k')
        first, second = (node for node in self.ring.nodes if node is not leader)
        self.assertEqual(first.ask('EVAL', "redis.call('SET', KEYS[1], 'old')", 1, 'script')[0], '$')
        for newer in second, leader:
            with socket.create_connection(newer.address, 30) as client, client.makefile('rb') as replies:
                client.sendall(b'PING\r\n')
                self.assertEqual(replies.readline(), b'+PONG\r\n')
                with stopped(leader):
                    # The leader reads its sockets in the order of their first input, so the newer write comes first.
                    client.sendall(b'SET early 1\r\n')
                    self.assertEqual(second.ask('PING'), ('+', b'PONG'))
                    self.give_up(first, FORMS.values())
                    client.sendall(encode([b'MSET', *[word for key in FORMS for word in (key.encode(), b'new')]]))
                    self.assertEqual([first.ask('PING'), second.ask('PING')], [('+', b'PONG')] * 2)
                self.assertEqual([replies.readline(), replies.readline()], [b'+OK\r\n'] * 2)
            self.assert_new(FORMS)

    def test_a_write_is_abandoned_behind_a_read_that_waits_for_a_script(self):
        node, scripted = self.ring.nodes[0], Link(self.ring.nodes[1].address)
        self.addCleanup(scripted.close)
        scripted.socket.sendall(encode([b'EVAL', b"redis.call('SET', KEYS[1], 1) while true do end", b'1', b'k']))
        with socket.create_connection(node.address) as reader:
            def is_held():
                reader.sendall(b'EXISTS k\r\n')
                return not select.select([reader], [], [], 0.2)[0] or not reader.recv(16)
            until(is_held, 30, 'the script runs')
            self.give_up(node, [b'GET k\r\nSET k old\r\n'])
            self.assertEqual(node.ask('SCRIPT', 'KILL'), ('+', b'OK'))
            self.assertEqual(reader.recv(16), b':0\r\n')
        self.assertEqual([node.ask('SET', 'later', '1'), node.ask('EXISTS', 'k')], [('+', b'OK'), (':', b'0')])

    def test_a_pipeline_that_has_filled_its_socket_is_abandoned(self):
        leader = self.ring.leader('k')
        frozen = next(node for node in self.ring.nodes if node is not leader)
        with stopped(frozen):
            self.give_up(frozen, [b'SET k old\r\n' + encode([b'SET', b'filler', bytes(1000)]) * 2000])
            self.write_new(leader, ['k'])
            self.await_silence(frozen, leader)
        self.assert_new(['k'])

    def test_a_password_that_was_revoked_meanwhile_does_not_work(self):
        other = self.ring.leader('k')
        frozen = next(node for node in self.ring.nodes if node is not other)
        self.assertEqual(other.ask('ACL', 'SETUSER', 'worker', 'on', '>first', '~*', '+@all')[0], '+')
        with socket.create_connection(frozen.address, 30) as client, client.makefile('rb') as replies:
            client.sendall(b'AUTH worker first\r\nRESET\r\n')
            self.assertEqual([replies.readline(), replies.readline()], [b'+OK\r\n', b'+RESET\r\n'])
            with stopped(frozen):
                client.sendall(b'PING\r\n')
                # The change then queues behind these on the link.
                for number in range(20): other.ask('SET', f'filler:{number}', bytes(1 << 20))
                self.await_silence(frozen, other)
                until(lambda: other.ask('ACL', 'SETUSER', 'worker', 'resetpass', '>second')[0] == '+', 30, 'the change')
                client.sendall(b'AUTH worker first\r\n')
            self.assertEqual(replies.readline(), b'+PONG\r\n')
            self.assertIn(b'WRONGPASS', replies.readline())
