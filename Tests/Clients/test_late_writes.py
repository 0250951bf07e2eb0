"""An abandoned write that reaches its leader late never overwrites a newer one: on disk, on three and five nodes, and while the ring grows."""
import contextlib
import select
import socket
import unittest

import settings
from cuts import CuttableRing
from processes import Ring, stopped, until
from wire import encode

# Requests by the key that they write. All keys have one leader.
FORMS = {
    '{k}plain': b'SET {k}plain old\r\n', '{k}many': b'MSET {k}many old {k}other 1\r\n',
    '{k}multi': b'MULTI\r\nSET {k}multi old\r\nEXEC\r\n',
    '{k}script': b'EVAL "redis.call(\'SET\', KEYS[1], \'old\')" 1 {k}script\r\n',
    '{k}json': b'{"type":"SET","key":"{k}json","value":"old"}\n',
}
NEWER = encode([b'MSET', *[word for key in FORMS for word in (key.encode(), b'new')]])
FILLER = encode([b'SET', b'{k}filler', bytes(500_000)]) * 4


class LateWrites(unittest.TestCase):
    def send(self, stack, node, request):
        client = stack.enter_context(socket.create_connection(node.address, 30))
        client.sendall(request)
        return client

    def give_up(self, node, meanwhile=lambda: None):
        with contextlib.ExitStack() as stack:
            clients = [self.send(stack, node, request) for request in FORMS.values()]
            self.assertEqual(node.ask('PING'), ('+', b'PONG'))
            meanwhile()
            # This is the clients' timeout.
            select.select([self.send(stack, node, b'')], [], [], 0.2)
            for client in select.select(clients, [], [], 0)[0]: client.recv(1_000)
        self.assertEqual(node.ask('PING'), ('+', b'PONG'))

    def behind_a_full_link(self, ring, leader, first, second):
        with contextlib.ExitStack() as stack:
            with stopped(leader):
                # The leader reads its sockets in the order of their first input, so the newer write comes first.
                newer = self.send(stack, second, b'SET {k}early 1\r\n')
                self.assertEqual(second.ask('PING'), ('+', b'PONG'))
                fillers = []
                self.give_up(first, lambda: fillers.extend(self.send(stack, first, FILLER) for _ in range(8)))
                newer.sendall(NEWER)
                self.assertEqual(second.ask('PING'), ('+', b'PONG'))
            for client, count in (newer, 2), *((filler, 4) for filler in fillers):
                with client.makefile('rb') as replies: self.assertEqual(replies.read(5 * count), b'+OK\r\n' * count)

    def in_the_network(self, ring, leader, first, second):
        ring.cuts = {(first.name, leader.name)}
        self.give_up(first)
        with contextlib.ExitStack() as stack: self.assertEqual(self.send(stack, second, NEWER).recv(64), b'+OK\r\n')
        ring.heal()

    def check(self, ring, delay):
        leader = ring.leader('{k}')
        first, second = [node for node in ring.nodes if node is not leader][:2]
        delay(ring, leader, first, second)
        # It follows the abandoned writes on their link.
        self.assertEqual(first.ask('SET', '{k}later', '1'), ('+', b'OK'))
        self.assertEqual(first.ask('MGET', *FORMS)[1], [('$', b'new')] * len(FORMS))

    def check_while_growing(self, kind, delay):
        ring = kind(settings.binaries, 3, '-fsync', 'always', storage='rocksdb')
        self.addCleanup(ring.close)
        self.check(ring, delay)
        for _ in range(2):
            node = ring.add()
            until(lambda node=node: any(row['id'] == node.name for row in ring.nodes[0].status()['nodes']), 30, 'it is known')
            self.check(ring, delay)
            node.await_ready()
        ring.await_settled()
        self.check(ring, delay)

    def test_the_withdrawal_waits_behind_a_full_link_to_a_paused_leader(self): self.check_while_growing(Ring, self.behind_a_full_link)

    def test_the_network_holds_the_write_back(self): self.check_while_growing(CuttableRing, self.in_the_network)
