"""What the tests of secrets and of TLS share: nodes that each have their own flags, and ways to look at them."""
import contextlib
import os
import re
import socket
import unittest
from pathlib import Path

import settings
from processes import HOST, Node, folder, free_ports, run, until


def talk(address, said, context=None):
    """All that a node answers, up to the end of the connection."""
    link, answer = socket.create_connection(address, 20), bytearray()
    if context: link = context.wrap_socket(link, server_hostname='localhost')
    with link, contextlib.suppress(ConnectionError):
        link.sendall(said)
        while piece := link.recv(1 << 16): answer += piece
    return bytes(answer)


class GuardedNode(Node):
    host = HOST

    def start(self, *flags, starter=()):
        place = ['-id', self.name, '-addr', f'{self.host}:{self.port}', '-data', 'data', '-fsync', 'never', '-transfer-rate', '0']
        self.launch([*starter, os.path.join(settings.binaries, 'torc-node'), *place, *map(str, flags)], self.folder)
        return self

    @property
    def seed(self): return ['-join', f'{HOST}:{self.port}']

    @property
    def log(self): return Path(self.folder, 'log').read_text()

    def await_log(self, text, count=1):
        until(lambda: self.log.count(text) >= count, 20, lambda: f'{self.name} logs {text!r} in {self.log}')

    def metric(self, name, context=None):
        """Waits for it: a node that has just started does not gossip yet."""
        def text(): return talk(self.address, b'GET /metrics HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n', context).decode()
        return int(until(lambda: re.search(rf'^torc_{name} (\d+)', text(), re.MULTILINE), 20, name)[1])


@unittest.skipUnless(settings.target == 'torc', 'about Torc')
class GuardedCase(unittest.TestCase):
    def setUp(self): self.folder, self.made = folder('torc-guarded.'), 0

    def node(self, port=None):
        self.made += 1
        node = GuardedNode(self, self.made, port or free_ports(1)[0])
        self.addCleanup(lambda: node.process and node.end())
        return node

    def torc(self, node, *words, code=0, starter=()):
        server = ['-server', f'{HOST}:{node.port}'] if node else []
        got, output, errors = run([*starter, os.path.join(settings.binaries, 'torc'), *server, *map(str, words)], 180)
        self.assertEqual(got, code, output + errors)
        return output + errors

    def secret(self, name):
        path = Path(self.folder, name)
        self.torc(None, 'secret', 'new', path)
        return path

    def settle(self, nodes):
        for node in nodes: node.await_ready()
        self.torc(nodes[0], 'STATUS', '-wait', 'settled', '-nodes', len(nodes))

    def assert_no_start(self, flags, words):
        node = self.node().start(*flags)
        self.assertEqual(node.process.wait(20), 2, node.log)
        self.assertRegex(node.log, rf'\Atorc-node: .*{words}.*\n\Z')
        return node.log
