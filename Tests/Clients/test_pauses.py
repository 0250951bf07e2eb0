"""What clients send to a node that stands still, on three nodes with default flags."""
import socket
import unittest

import settings
from processes import Ring, stopped, until
from wire import Link, encode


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
