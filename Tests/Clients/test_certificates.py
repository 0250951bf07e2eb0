"""A node's side of TLS for clients: certificates that are wrong or change, -tls-only, and floods of handshakes."""
import contextlib
import os
import resource
import select
import shutil
import signal
import socket
import ssl
import time
from pathlib import Path

import settings
from certificates import P521, RSA, Authority
from guarded import GuardedCase, talk
from processes import until
from wire import Link, encode

PING, PONG = b'PING\r\nQUIT\r\n', b'+PONG\r\n+OK\r\n'


def client_hello(context):
    output = ssl.MemoryBIO()
    with contextlib.suppress(ssl.SSLWantReadError):
        context.wrap_bio(ssl.MemoryBIO(), output, server_hostname='localhost').do_handshake()
    return output.read()


class CertificateTests(GuardedCase):
    def setUp(self):
        super().setUp()
        self.authority = Authority(self.folder)
        self.pair, self.context = self.authority.issue(), self.authority.client_context()

    def serve(self, *flags): return self.node().start('-storage', 'memory', *flags).await_ready()

    def connect(self, node):
        return self.context.wrap_socket(socket.create_connection(node.address, 20), server_hostname='localhost')

    def shown(self, node):
        with self.connect(node) as link: return link.getpeercert()['subject'][0][0][1]

    def test_wrong_files_are_named_at_the_start(self):
        cert, key = self.pair
        for flags, words in (
                (self.authority.issue('old', days=-1).flags, r'old\.crt \(CN=old\) expired on'),
                (['-tls-cert', cert, '-tls-key', self.authority.key], r'authority\.key does not match .*node\.crt'),
                (['-tls-cert', key, '-tls-key', cert], r'node\.key holds no certificate'),
                (['-tls-cert', cert, '-tls-key', cert], r'node\.crt holds no private key'),
                (['-tls-cert', cert, '-tls-key', 'absent'], 'absent: No such file'),
                ([*self.pair.flags, '-tls-ca', key], r'node\.key holds no certificate'),
                (['-tls-only'], 'needs both')):
            with self.subTest(words): self.assert_no_start(flags, words)

    def test_one_port_serves_with_and_without_tls(self):
        for path in map(Path, self.pair): path.write_bytes(b'\xef\xbb\xbf' + path.read_bytes().strip().replace(b'\n', b'\r\n'))
        node, value = self.serve(*self.pair.flags), bytes(range(251)) * 12_000
        self.assertEqual(talk(node.address, PING), PONG)
        for version in (ssl.TLSVersion.TLSv1_3, ssl.TLSVersion.TLSv1_2):
            self.context.maximum_version = version
            answer = talk(node.address, encode([b'SET', b'k', value]) + b'GET k\r\n' * 5 + PING, self.context)
            self.assertTrue(answer == b'+OK\r\n' + b'$%d\r\n%s\r\n' % (len(value), value) * 5 + PONG)
        self.assertEqual(talk(node.address, client_hello(self.context), self.context), b'')

    def test_without_a_certificate_tls_is_refused_at_once(self):
        node = self.serve()
        with self.assertRaisesRegex(ssl.SSLError, 'HANDSHAKE_FAILURE'): self.connect(node)
        node.await_log('needs -tls-cert')

    def test_tls_only_with_client_certificates(self):
        node = self.serve(*self.pair.flags, '-tls-only', '-tls-ca', self.authority.cert)
        for said, start in ((PING, b'-'), (b'{"type":"STATUS"}', b'{'), (b'GET / HTTP/1.1\r\n\r\n', b'HTTP/1.1 400')):
            answer = talk(node.address, said)
            self.assertTrue(answer.startswith(start) and b'TLSONLY' in answer, answer)
        probe = b'GET /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n'
        self.assertEqual(talk(node.address, probe * 3_000).count(b'HTTP/1.1 200'), 1)
        for pair in (self.authority.issue('late', days=-1), Authority(self.folder, 'other').issue('stranger'), None):
            with contextlib.suppress(ssl.SSLError):
                self.assertEqual(talk(node.address, PING, self.authority.client_context(pair)), b'')
        node.await_log("the client's certificate (CN=late) expired on")
        self.assertEqual(node.metric('tls_failed_handshakes_total', self.authority.client_context(self.pair)), 3)

    def test_p521_certificates_work_in_both_versions(self):
        node = self.serve(*self.pair.flags, '-tls-ca', self.authority.cert)
        context = self.authority.client_context(self.authority.issue('client', kind=P521))
        for version in (ssl.TLSVersion.TLSv1_3, ssl.TLSVersion.TLSv1_2):
            context.maximum_version = version
            self.assertEqual(talk(node.address, PING, context), PONG)

    def test_an_intermediate_that_expires_first_is_watched(self):
        middle = self.authority.intermediate('middle', days=3)
        pair = middle.issue('leaf')
        with open(pair.cert, 'a') as chain: chain.write(Path(middle.cert).read_text())
        node = self.serve(*pair.flags)
        self.assertEqual(self.shown(node), 'leaf')
        self.assertAlmostEqual(node.metric('tls_certificate_expiry_timestamp_seconds'), time.time() + 3 * 86400, delta=600)
        node.await_log('the intermediate certificate (CN=middle) in')

    def test_an_openssl_without_algorithms_is_an_error_and_no_crash(self):
        config = Path(self.folder, 'openssl.cnf')
        config.write_text('openssl_conf = init\n[init]\nproviders = list\n[list]\nbase = base\n[base]\nactivate = 1\n')
        crippled, secret = ['env', f'OPENSSL_CONF={config}'], self.secret('ring')
        self.assertIn('OpenSSL cannot provide', self.torc(None, 'secret', 'new', f'{secret}2', code=2, starter=crippled))
        for flags, words in ((['-secret-file', secret], 'OpenSSL cannot provide'), (self.pair.flags, 'cannot set up TLS')):
            node = self.node().start(*flags, starter=crippled)
            self.assertEqual(node.process.wait(20), 2, node.log)
            self.assertRegex(node.log, rf'\Atorc-node: .*{words}.*\n\Z')
        node = self.node().start('-storage', 'memory', starter=crippled).await_ready()
        self.torc(node, 'secret', 'change', secret, code=3)
        self.assertEqual(talk(node.address, PING), PONG)

    def test_changed_files_are_taken_up_unless_they_are_bad(self):
        def publish(name, cert, key):
            """As Kubernetes does: a link to a folder is replaced."""
            os.mkdir(place := Path(self.folder, name))
            for source, target in ((cert, 'crt'), (key, 'key')): shutil.copy(source, place / target)
            os.symlink(place, f'{live}.next')
            os.replace(f'{live}.next', live)

        live, brief = Path(self.folder, 'live'), self.authority.issue('brief', days=3)
        publish('1', *self.pair)
        node = self.serve('-tls-cert', live / 'crt', '-tls-key', live / 'key')
        early = self.enterContext(self.connect(node))
        os.kill(node.pid, signal.SIGHUP)
        node.await_log('reloaded the certificate')
        publish('2', brief.cert, self.pair.key)
        node.await_log('the previous certificate stays in use')
        self.assertEqual((self.shown(node), node.metric('tls_reload_failed')), ('node', 1))
        shutil.copy(brief.key, live / 'key')
        node.await_log('expires in 2 days')
        self.assertEqual((self.shown(node), node.metric('tls_reload_failed')), ('brief', 0))
        self.assertAlmostEqual(node.metric('tls_certificate_expiry_timestamp_seconds'), time.time() + 3 * 86400, delta=600)
        early.sendall(b'PING\r\n')
        self.assertEqual(early.recv(100), b'+PONG\r\n')

    def test_a_flood_of_half_handshakes_starves_nobody(self):
        most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
        count = min(1_000 if settings.short else 10_000, most // 2)
        flags = [*self.authority.issue('costly', kind=RSA).flags, '-secret-file', self.secret('ring')]
        node = self.serve(*flags)
        other = self.serve(*flags, *node.seed)
        self.settle([node, other])
        served, hello = self.enterContext(contextlib.closing(Link(node.address))), client_hello(self.context)
        served.ask(b'PING')
        before, ended = node.memory(), other.log.count('the link to')
        flood = [self.enterContext(socket.create_connection(node.address, 60)) for _ in range(count)]
        halves = [hello[:100], b'\xf5' + hello[:100], b'\xf5', b'\x16\3\1\0\4\1\2\0\0']
        # While it stands still, so that all arrive in one turn.
        os.kill(node.pid, signal.SIGSTOP)
        for index, link in enumerate(flood): link.sendall(halves[index] if index < len(halves) else hello)
        waits, begun = [], node.processor_seconds()
        os.kill(node.pid, signal.SIGCONT)

        def is_through():
            # In the node's processor time, which a busy machine does not stretch.
            start = node.processor_seconds()
            self.assertEqual(served.ask(b'SET', b'%d' % len(waits), b'v'), b'+OK\r\n')
            waits.append(node.processor_seconds() - start)
            return len(answered.poll(0)) >= count - len(halves)

        answered = select.poll()
        for link in flood: answered.register(link, select.POLLIN)
        is_through()
        self.assertEqual(talk(node.address, PING, self.context), PONG)
        until(is_through, 60, 'the flood is answered')
        spent, grown = node.processor_seconds() - begun, node.memory() - before
        print(f'{count} handshakes: {spent:.2f} s, at most {max(waits):.3f} s of it before a SET; {grown // count} bytes each')
        self.assertLess(max(waits), spent / 3)
        self.assertLess(grown, count * 80_000)
        self.assertEqual((other.log.count('the link to'), other.metric('gossip_deaths_total')), (ended, 0))
        if settings.short: return
        for link in flood:
            link.settimeout(40)
            with contextlib.suppress(ConnectionError):
                while link.recv(1 << 16): pass
