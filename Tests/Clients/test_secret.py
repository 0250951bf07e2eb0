"""The ring's secret with real nodes: strangers, recordings played again, and changes under load."""
import contextlib
import json
import os
import signal
import socket
import ssl
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import settings
from certificates import Authority
from guarded import GuardedCase, talk
from processes import HOST, free_ports, run, until
from relay import Relay
from wire import Link

OK = ('+', b'OK')
MEMORY = ('-storage', 'memory')


def order(node, text, of=None):
    """One step of a change of secret, as `torc` would send it."""
    with socket.create_connection(node.address, 20) as link, link.makefile('rb') as answers:
        link.sendall(json.dumps({'type': 'ADMIN', 'value': f'SECRET {(of or node).name} {text}'}).encode())
        return json.loads(answers.readline())


class SecretTests(GuardedCase):
    def relayed(self, *flags):
        """A node that the others reach through a relay."""
        port, door = free_ports(2)
        node = self.node(port)
        node.relay = Relay(door, port)
        self.addCleanup(node.relay.close)
        node.door = f'{HOST}:{door}'
        node.flags = ['-advertise', node.door, *flags]
        return node.start(*node.flags).await_ready()

    def ring(self, count, *flags):
        first = self.relayed(*flags)
        nodes = [first] + [self.relayed(*flags, '-join', first.door) for _ in range(count - 1)]
        self.settle(nodes)
        return nodes

    def accepted(self, node):
        return [item['accepts'] for item in json.loads(self.torc(node, '-json', 'secret', 'status'))['nodes']]

    @contextlib.contextmanager
    def load(self, nodes):
        """Counts at every node meanwhile: no write may fail, be lost or be done twice."""
        over = threading.Event()

        def count(node):
            with contextlib.closing(Link(node.address)) as link:
                done = 0
                while not over.is_set() or done % 32 or done < 64:
                    self.assertEqual(link.ask(b'INCR', b'%d:%d' % (node.port, done % 32)), b':%d\r\n' % (done // 32 + 1))
                    done += 1
                for key in range(32): self.assertEqual(int(node.ask('GETDEL', f'{node.port}:{key}')[1]), done // 32)

        with ThreadPoolExecutor() as pool:
            writers = [pool.submit(count, node) for node in nodes]
            try: yield
            finally: over.set()
            for writer in writers: writer.result()

    def test_files(self):
        path = self.secret('ring')
        text = path.read_text()
        self.assertEqual(path.stat().st_mode & 0o777, 0o600)
        self.assertIn('exists', self.torc(None, 'secret', 'new', path, code=2))
        self.assertEqual(path.read_text(), text)
        for content, words in (('', 'found 0'), ('hunter2\n', '32 to 256'), ('none\n', '32 to 256'), (text * 3, 'found 3')):
            path.write_text(content)
            self.assertNotRegex(self.assert_no_start(['-secret-file', path], words), f'hunter2|{text.strip()}')
        self.assert_no_start(['-secret-file', self.folder], 'is a directory')
        self.assert_no_start(['-secret-file', 'absent'], 'no such file')

    def test_beyond_loopback_nothing_is_open_by_accident(self):
        """Each node has a network namespace of its own, with an address that is not loopback."""
        alone = ['unshare', '-n', 'sh', '-c', 'ip link set lo up && ip addr add 192.0.2.1/32 dev lo && exec "$@"', 'sh']
        if run([*alone, 'true'], 20)[0]: self.skipTest('needs the right to make network namespaces')
        secret, password, both = self.secret('ring'), self.secret('password'), Path(self.folder, 'both')
        both.write_text('none\n' + secret.read_text())
        login = ['-password-file', password]

        def start(*flags):
            node = self.node(8081)
            node.host = '192.0.2.1'
            return node.start(*MEMORY, *flags, starter=alone)

        def ask(node, *words, code):
            inside = ['nsenter', '-n', '-t', str(node.await_ready().pid)]
            return self.torc(None, '-server', '192.0.2.1:8081', *words, code=code, starter=inside)

        for flags in ([], login, ['-secret-file', both, *login]):
            self.assertEqual((node := start(*flags)).process.wait(20), 2)
            self.assertIn('anybody there could join', node.log)
        start('-insecure', '-secret-file', both, *login).await_log('gets around the passwords')
        start('-insecure', *login).await_log('nodes need the secret')
        ask(node := start('-secret-file', secret), 'SET', 'k', 'v', code=2)
        node.await_log('those of other machines are refused')
        ask(node := start('-secret-file', secret, *login), *login, 'SET', 'k', 'v', code=0)
        node.await_log('clients need a password')
        ask(node, 'secret', 'status', code=2)
        self.assertIn('unencrypted', ask(node, *login, 'secret', 'change', self.secret('next'), code=2))
        ask(node, *login, 'ACL', 'SETUSER', 'default', '-@admin', code=0)
        self.assertRegex(ask(node, *login, 'secret', 'status', code=2), 'NOPERM|permission')

    def test_strangers_are_told_and_learn_nothing(self):
        authority = Authority(self.folder)
        member = self.relayed(*MEMORY, '-secret-file', self.secret('ring'), *authority.issue().flags)
        wrong = self.node().start(*MEMORY, '-secret-file', self.secret('other'), '-join', member.door)
        wrong.await_log('does not accept the secret of this node')
        member.await_log('it has a different secret')
        self.assertLessEqual({len(answer) for _, answer in member.relay.streams}, {0, 7}, 'an alert and no more')
        plain = self.node().start(*MEMORY, '-join', member.door)
        plain.await_log('this ring has a secret')
        hello = next(bytes(sent) for sent, _ in member.relay.streams if plain.name.encode() in sent and sent[1:3] != b'\x16\3')
        self.assertEqual(talk(member.address, hello, authority.client_context()), b'')
        with socket.create_connection(member.address, 20) as link, self.assertRaises(ssl.SSLError):
            link.sendall(b'\xf5')
            authority.client_context().wrap_socket(link, server_hostname='localhost')
        self.assertEqual([node['id'] for node in member.status()['nodes']], [member.name])
        self.assertLess(member.log.count('refused a node'), member.metric('rejected_peers_total'))
        self.assertTrue(wrong.is_alive() and plain.is_alive(), 'a refusal that nobody vouches for ends no node')

    def test_a_recording_tells_nothing_and_changes_nothing(self):
        nodes = self.ring(2, '-secret-file', self.secret('ring'))
        first, second = nodes
        for value in ('confidential-old', 'confidential-new'): self.assertEqual(first.ask('SET', 'key', value), OK)
        until(lambda: all(node.metric('gossip_received_packets_total') > 2 for node in nodes), 20, 'gossip')
        for node in nodes: self.assertNotRegex(node.relay.recording(), rb'confidential|TSWM\x01|127\.0\.0\.1')
        # Those for the other node too. Without that node, whatever is delivered comes from the recording.
        packets = first.relay.packets[:40] + second.relay.packets[:40]
        streams = [bytes(sent[:4000]) for node in nodes for sent, _ in node.relay.streams if len(sent) > 300]
        self.assertTrue(streams)
        second.end(signal.SIGTERM)
        first.await_log(f'no answer from {second.name}')
        self.replay(first, packets, streams)
        first.end()
        complaints = first.log.count(f'no answer from {second.name}')
        first.start(*first.flags).await_log(f'no answer from {second.name}', complaints + 1)
        self.replay(first, packets, streams)
        self.assertIn('most members', self.torc(first, 'secret', 'change', self.secret('next'), '-skip-dead', code=3))
        second.start(*second.flags)
        self.settle(nodes)
        self.assertEqual(second.ask('GET', 'key'), ('$', b'confidential-new'))

    def replay(self, node, packets, streams):
        names = ('gossip_received_packets_total', 'rejected_packets_total', 'rejected_peers_total')
        delivered, dropped, refused = map(node.metric, names)
        with socket.socket(type=socket.SOCK_DGRAM) as link:
            for packet in packets: link.sendto(packet, node.address)
        for stream in streams: talk(node.address, stream)
        until(lambda: node.metric(names[2]) == refused + len(streams), 20, 'each stream is refused')
        self.assertGreater(node.metric(names[1]), dropped)
        self.assertEqual(node.metric(names[0]), delivered)

    def test_a_running_ring_gets_a_secret_and_changes_it(self):
        nodes = self.ring(3)
        first, _, last = nodes
        one, two, three = map(self.secret, ('one', 'two', 'three'))
        plain = [(node.relay, stream) for node in nodes for stream in node.relay.streams]
        with self.load(nodes):
            self.assertIn('step 3 of 3, retire the other: n3 (3 of 3)', self.torc(first, 'secret', 'change', one))
            until(lambda: all(stream in relay.ended for relay, stream in plain), 20, 'the plain links end')
        ended = [node.log.count('the link to') for node in nodes]
        with self.load(nodes):
            for path in (two, one, two): self.assertIn('done', self.torc(first, 'secret', 'change', path))
        self.assertEqual([node.log.count('the link to') for node in nodes], ended, 'encrypted links stay open')
        self.assertEqual([node.metric('gossip_deaths_total') for node in nodes], [0, 0, 0])
        for flags, words in (([], 'this ring has a secret'), (['-secret-file', one], 'does not accept the secret')):
            self.node().start(*MEMORY, *flags, *first.seed).await_log(words)

        # A change that got no further than its first node, and a crash. The flags still name no secret.
        self.assertIn('folder', order(first, f'ADD {three.read_text().strip()}')['value'])
        first.end()
        first.start(*first.flags).await_ready()
        self.assertEqual([len(item) for item in self.accepted(first)], [2, 1, 1])
        last.end()
        until(lambda: first.status()['nodes'][2]['liveness'] == 'dead', 30, 'n3 is dead')
        self.assertIn('stopped at n3', self.torc(first, 'secret', 'change', three, code=3))
        self.assertIn('n3: locked out', self.torc(first, 'secret', 'change', three, '-skip-dead'))
        last.start(*last.flags, '-secret-file', three).await_ready()
        self.assertEqual(self.accepted(last), [self.accepted(first)[0][:1]] * 3)
        for node in nodes:
            for path in (two, three): self.assertNotIn(path.read_bytes().strip(), node.log.encode() + node.relay.recording())

    def test_a_node_that_lacks_the_new_secret_loses_its_link(self):
        old, new = self.secret('old'), self.secret('new')
        first, second = self.ring(2, *MEMORY, '-secret-file', old)
        fingerprint = order(first, f'ADD {new.read_text().strip()}')['value'].split()[-1]
        order(first, f'USE {fingerprint}')
        until(lambda: order(first, f'KEEP {fingerprint}')['status'] == 'SUCCESS', 60, 'the old secret is retired')
        second.await_log('does not accept the secret')
        self.assertIn('not connected', order(first, 'SHOW', of=second)['error'])

    def test_plain_links_are_replaced_one_at_a_time(self):
        first, *others = nodes = self.ring(3, *MEMORY)
        secret = self.secret('ring').read_text().strip()
        for node in nodes: fingerprint = order(node, f'ADD {secret}')['value'].split()[-1]
        for node in nodes: order(node, f'USE {fingerprint}')
        before = first.log.count('the link to')
        # The first link cannot come back while its peer is stopped, so the second must stay.
        os.kill(others[0].pid, signal.SIGSTOP)
        self.assertIn('still moving', order(first, f'KEEP {fingerprint}').get('error', ''))
        first.await_log('the link to', before + 1)
        for _ in range(20): self.assertEqual(order(first, 'SHOW', of=others[1])['status'], 'SUCCESS')
        self.assertEqual(first.log.count('the link to'), before + 1)
        os.kill(others[0].pid, signal.SIGCONT)
        until(lambda: order(first, f'KEEP {fingerprint}')['status'] == 'SUCCESS', 60, 'the old secret is retired')
        self.assertGreaterEqual(first.log.count('the link to'), before + 2)

    def test_an_upgrade_by_restarts_never_sends_the_secret(self):
        if settings.short: self.skipTest('takes long')
        nodes = self.ring(3)
        secret, both = self.secret('ring'), Path(self.folder, 'both')
        both.write_text('none\n' + secret.read_text())
        for node in nodes:
            with self.load([other for other in nodes if other is not node]):
                node.end(signal.SIGTERM)
                node.start(*node.flags, '-secret-file', both)
                self.settle(nodes)
        with self.load(nodes): self.assertNotIn('step 1', self.torc(nodes[0], 'secret', 'change', secret))
        for node in nodes:
            self.assertEqual(node.metric('ring_protected'), 1)
            self.assertNotIn(secret.read_bytes().strip(), node.relay.recording())
