"""The Sentinel port: its replies beside those of a real redis-sentinel, its events, and who may use it."""
import itertools
import os
import re
import unittest
from pathlib import Path

import processes
import settings
from certificates import Authority
from guarded import GuardedCase, talk
from processes import HOST, run, until
from queues.sentinel_store import Configured
from sentinel_clients import rings
from wire import CLOSED, Errand, Link, exchange, tree

# Their replies are equal to the byte.
SAME = """
PING | PING hello | PING a b | ROLE x | AUTH | AUTH secret | AUTH default any | AUTH other any | AUTH a b c | HELLO 4 | HELLO x
HELLO 2 WHAT | NOSUCH a b | CLIENT | CLIENT GETNAME | CLIENT SETNAME | CLIENT SETNAME é | CLIENT SETNAME app | CLIENT GETNAME
SENTINEL | SENTINEL NOSUCH | SENTINEL MASTER | SENTINEL MASTERS x | SENTINEL MASTER other | SENTINEL REPLICAS other
SENTINEL SENTINELS other | SENTINEL CKQUORUM other | SENTINEL FAILOVER other | SENTINEL GET-MASTER-ADDR-BY-NAME other
SENTINEL GET-MASTER-ADDR-BY-NAME | sentinel ckquorum mymaster | INFO nosuch
UNSUBSCRIBE | SUBSCRIBE | SUBSCRIBE a | SUBSCRIBE a | PSUBSCRIBE b* | PING | PING x | SENTINEL CKQUORUM mymaster | UNSUBSCRIBE x
UNSUBSCRIBE | PUNSUBSCRIBE | PING
CLIENT TRACKINGINFO | CLIENT GETREDIR | CLIENT CACHING YES | CLIENT TRACKING ON OPTIN | CLIENT CACHING YES | CLIENT TRACKINGINFO | PING
CLIENT TRACKINGINFO | CLIENT CACHING NO | CLIENT GETREDIR | CLIENT TRACKING ON BCAST | CLIENT TRACKING OFF | CLIENT TRACKING
CLIENT TRACKING ON REDIRECT 999999 | CLIENT TRACKING ON BCAST PREFIX a NOLOOP | CLIENT TRACKINGINFO | CLIENT NO-EVICT ON | CLIENT NO-EVICT x
CLIENT SETINFO LIB-NAME lib | CLIENT SETINFO LIB-VER é | CLIENT SETINFO x y | CLIENT REPLY ON | CLIENT REPLY x | CLIENT NOSUCH
CLIENT PAUSE 1 | CLIENT PAUSE 1 WRITE | CLIENT PAUSE x | CLIENT UNPAUSE | CLIENT UNBLOCK 999999 | CLIENT KILL ID 999999 | CLIENT KILL a:1
CLIENT LIST TYPE master | CLIENT LIST TYPE x | COMMAND INFO get | COMMAND GETKEYS PING | COMMAND LIST FILTERBY PATTERN sentinel | COMMAND x
ACL | ACL WHOAMI | ACL USERS | ACL CAT | ACL LOG RESET | ACL LOG | ACL GETUSER x | ACL DELUSER x | ACL DELUSER default | ACL GENPASS 0
ACL DRYRUN default PING | ACL DRYRUN default SENTINEL MASTERS | SENTINEL PENDING-SCRIPTS | SENTINEL FLUSHCONFIG | SENTINEL RESET other
SENTINEL INFO-CACHE other | SENTINEL IS-MASTER-DOWN-BY-ADDR 127.0.0.1 1 0 * | SENTINEL SET mymaster quorum 2 | SENTINEL SET other quorum 2
SENTINEL CONFIG GET announce-p* | SENTINEL CONFIG SET announce-port 0 | SENTINEL REMOVE other | SENTINEL MONITOR mymaster 127.0.0.1 1 2
"""
# These differ in addresses, ids and times.
ALIKE = """
SENTINEL MASTER mymaster | SENTINEL SENTINELS mymaster | SENTINEL GET-MASTER-ADDR-BY-NAME mymaster | SENTINEL MYID | HELLO
SENTINEL REPLICAS mymaster | SENTINEL SLAVES mymaster | CLIENT ID | CLIENT INFO | COMMAND COUNT | ACL GENPASS 160
"""
# These get replies of the same type.
SAME_TYPE = """
CLIENT LIST | CLIENT HELP | COMMAND | COMMAND DOCS | COMMAND HELP | ACL LIST | ACL GETUSER default | ACL HELP | SENTINEL HELP | SENTINEL DEBUG
SENTINEL INFO-CACHE mymaster | COMMAND GETKEYSANDFLAGS PING
"""


def lines(text): return [line.split() for line in re.split(rb'[|\n]', text.encode()) if line.strip()]
def message(reply): return [item[1].decode() for item in tree(reply)[1][2:]]


def events(link):
    """Those of `mymaster`, without the replicas that a busy machine takes down for a moment."""
    while True:
        channel, text = message(link.replies.next() or exchange([Errand(link, [], 1)], 30)[0][0])
        if 'mymaster' in text and not (channel.endswith('sdown') and text.startswith('slave ')): yield [channel, text]


def shape(reply):
    kind, value = reply
    if isinstance(value, list): return kind, [shape(item) for item in value]
    return kind, re.sub(rb'\d+', b'0', re.sub(rb'^[0-9a-f]{40}$', b'id', value))


@unittest.skipUnless(settings.target == 'torc', 'it is about a ring')
class SentinelTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.ring = rings.start('-failover-after', '20s')
        cls.addClassCleanup(cls.ring.close)

    def setUp(self):
        self.master = rings.await_whole(self.ring)
        self.sentinel = self.ring.nodes[0].sentinel

    def link(self, server):
        link = Link(server.address)
        self.addCleanup(link.close)
        return link

    def real_sentinel(self):
        master, program = processes.Redis('--repl-diskless-sync-delay', '0'), processes.newer_oracle('redis-7.2')
        self.addCleanup(master.end)
        for _ in range(2):
            replica = processes.Redis('--replicaof', HOST, str(master.port))
            self.addCleanup(replica.end)
            until(lambda replica=replica: ('$', b'connected') in replica.ask('ROLE')[1], 60, 'the replica is connected')
        real = [Configured([f'sentinel monitor mymaster {HOST} {master.port} 2'], '--sentinel', program=program) for _ in range(3)]
        for server in real: self.addCleanup(server.end)

        def is_whole():
            others = real[0].ask('SENTINEL', 'SENTINELS', 'mymaster')[1]
            replicas = real[0].ask('SENTINEL', 'REPLICAS', 'mymaster')[1]
            if sum(('$', b'ok') in replica[1] for replica in replicas) < 2: return False
            return len(others) == 2 and all(('$', b'sentinel') in other[1] for other in others)
        until(is_whole, 60, 'the real sentinels know each other')
        return real[0]

    def test_replies_are_those_of_a_real_sentinel(self):
        real = self.real_sentinel()
        for version in (b'2', b'3'):
            ours, theirs = self.link(self.sentinel), self.link(real)
            for line in [[b'HELLO', version], *lines(ALIKE)]:
                with self.subTest(version=version, line=line):
                    self.assertEqual(shape(tree(ours.ask(*line))), shape(tree(theirs.ask(*line))))
            for line in lines(SAME):
                with self.subTest(version=version, line=line): self.assertEqual(ours.ask(*line), theirs.ask(*line))
            for line in lines(SAME_TYPE):
                with self.subTest(version=version, line=line): self.assertEqual(ours.ask(*line)[:1], theirs.ask(*line)[:1])
        muted = b'CLIENT REPLY SKIP|PING a|PING b|CLIENT REPLY OFF|PING c|CLIENT REPLY ON|PING d|'.replace(b'|', b'\r\n')
        self.assertEqual(*exchange([Errand(self.link(server), [muted], 3) for server in (self.sentinel, real)]))
        self.assertEqual(*(re.findall(rb'# \w+', server.ask('INFO')[1]) for server in (self.sentinel, real)))
        # The lines above cover every command of a real Sentinel, except those that a node refuses.
        tried = {b'|'.join(line[:count]).lower() for line in lines(SAME + ALIKE + SAME_TYPE) for count in (1, 2)}
        self.assertEqual({name for _, name in real.ask('COMMAND', 'LIST')[1]} - tried,
                         {b'shutdown', b'publish', b'acl|setuser', b'acl|load', b'acl|save', b'sentinel|simulate-failure'})
        ours, theirs = (shape(server.ask('INFO', 'sentinel'))[1] for server in (self.sentinel, real))
        self.assertTrue(ours.startswith(theirs), (ours, theirs))
        self.assertIn(b'\r\nredis_mode:sentinel\r\n', self.sentinel.ask('INFO')[1])
        self.assertEqual(self.sentinel.ask('ROLE'), ('*', [('$', b'sentinel'), ('*', [('$', b'mymaster'), ('$', b'whole')])]))

    def test_all_name_the_leader_and_each_other(self):
        self.assertIs(self.master, self.ring.leader('db1'))
        self.assertIs(rings.await_master(self.ring.nodes, 'whole'), self.ring.leader('db0'))
        self.assertEqual(self.sentinel.ask('SENTINEL', 'GET-PRIMARY-ADDR-BY-NAME', 'mymaster')[1][1][1], b'%d' % self.master.port)
        others = {(int(other[1][5][1]), other[1][7][1]) for other in self.sentinel.ask('SENTINEL', 'SENTINELS', 'mymaster')[1]}
        self.assertEqual(others, {(node.sentinel.port, node.sentinel.ask('SENTINEL', 'MYID')[1]) for node in self.ring.nodes[1:]})
        self.assertNotIn(b'sentinel', self.master.ask('INFO', 'everything')[1].lower())
        self.assertIn(b'-sentinel-addr', self.master.ask('SENTINEL', 'MASTERS')[1])

    def test_client_list_and_kill_are_about_this_port_only(self):
        subscriber, other = self.link(self.sentinel), self.link(self.ring.nodes[0])
        for link in (subscriber, other):
            link.ask(b'CLIENT', b'SETNAME', b'listener')
            link.ask(b'SUBSCRIBE', b'a')
        self.assertEqual(self.sentinel.ask('CLIENT', 'LIST', 'TYPE', 'pubsub')[1].count(b' name=listener '), 1)
        self.sentinel.ask('CLIENT', 'KILL', 'TYPE', 'pubsub')
        self.assertEqual(subscriber.ask(b'PING'), CLOSED)
        self.assertIn(b'pong', other.ask(b'PING'))

    def test_no_key_no_publication_and_no_change_of_its_setup(self):
        for line, reason in [('SET k v', 'the Sentinel port'), ('EVAL return 0', 'the Sentinel port'), ('PUBLISH +switch-master x', 'only'),
                             ('SENTINEL MONITOR m h 1 2', '-sentinel-name'), ('SENTINEL SET mymaster quorum 1', 'flags')]:
            kind, text = self.sentinel.ask(*line.split())
            self.assertEqual((kind, reason in text.decode()), ('-', True), text)
        self.assertIn(b'Sentinel port', talk(self.sentinel.address, b'{"type":"SET","key":"k","value":"v"}\n'))
        self.assertRegex(talk(self.sentinel.address, b'PUT /kv/k HTTP/1.1\r\nHost: localhost\r\n\r\n'), b'^HTTP/1.1 400')
        self.assertEqual(self.master.ask('EXISTS', 'k'), (':', b'0'))

    def test_a_client_that_never_reads_is_closed(self):
        link = self.link(self.sentinel)
        link.socket.settimeout(30)
        with self.assertRaises(ConnectionError):
            for _ in range(10_000): link.socket.sendall(b'SENTINEL MASTERS\r\n' * 1_000)
        self.assertEqual(self.sentinel.ask('PING'), ('+', b'PONG'))

    def test_failover_moves_the_lead_and_every_sentinel_tells_it(self):
        def fail_over():
            replies = talk(self.sentinel.address, b'SENTINEL FAILOVER mymaster\r\nPING\r\nQUIT\r\n')
            return b'only just begun' not in replies and replies
        listeners = [self.link(node.sentinel) for node in self.ring.nodes]
        for link in listeners:
            # Wait for the node's next tick, which ends the pause and publishes any earlier events, so that we see only new ones.
            link.ask(b'CLIENT', b'PAUSE', b'1')
            link.ask(b'PING')
            link.ask(b'PSUBSCRIBE', b'*')
        for _ in range(2):
            old, replicas = self.master, rings.live_replicas(self.master)
            self.assertEqual(until(fail_over, 60, 'the ring has its settings'), b'+OK\r\n+PONG\r\n+OK\r\n')
            heard = [list(itertools.islice(events(link), 4)) for link in listeners]
            self.master = rings.await_whole(self.ring)
            self.assertIsNot(self.master, old)
            port, = rings.live_replicas(self.master) - replicas
            subject = f'mymaster {HOST} {old.port}'
            self.assertEqual(heard, 3 * [[['+sdown', f'master {subject}'], ['+odown', f'master {subject} #quorum 2/2'],
                                          ['+switch-master', f'{subject} {HOST} {self.master.port}'],
                                          ['+slave', f'slave {HOST}:{port} {HOST} {port} @ mymaster {HOST} {self.master.port}']]])


@unittest.skipUnless(settings.target == 'torc', 'it is about a node')
class GuardedSentinelTests(GuardedCase):
    def test_its_password_and_tls_are_its_own(self):
        authority, node = Authority(self.folder), self.node()
        address, own, other = (HOST, node.port + 10000), self.secret('sentinel'), self.secret('data')
        node.start('-storage', 'memory', '-replicas', '1', '-sentinel-addr', f'{HOST}:{address[1]}', '-sentinel-password-file', own,
                   '-password-file', other, '-sentinel-tls-only', *authority.issue().flags).await_ready()
        own, other = (Path(path).read_bytes().strip() for path in (own, other))
        self.assertRegex(talk(address, b'PING\r\n'), b'^-TLSONLY')
        said = b'SENTINEL MYID|SUBSCRIBE a|HELLO 3|AUTH %s|AUTH root %s|AUTH %s|SENTINEL FAILOVER mymaster|QUIT|' % (other, own, own)
        replies = talk(address, said.replace(b'|', b'\r\n'), authority.client_context())
        self.assertEqual([line.split()[0] for line in replies.splitlines()],
                         [b'-NOAUTH'] * 3 + [b'-WRONGPASS'] * 2 + [b'+OK', b'-NOGOODSLAVE', b'+OK'])
        self.assertRegex(talk(node.address, b'AUTH %s\r\nQUIT\r\n' % own), b'^-WRONGPASS')

    def test_failover_from_another_machine_needs_a_password(self):
        """Each node has its own network namespace, where 192.0.2.1 stands for another machine."""
        isolated = ['unshare', '-n', 'sh', '-c', 'ip link set lo up && ip addr add 192.0.2.1/32 dev lo && exec "$@"', 'sh']
        if run([*isolated, 'true'], 20)[0]: self.skipTest('needs the right to make network namespaces')

        def start(*flags):
            return self.node(8081).start('-storage', 'memory', '-replicas', '1', '-sentinel-addr', '0.0.0.0:26379', *flags,
                                         starter=isolated).await_ready()

        def ask(node, host, subcommand, *login):
            client = ['nsenter', '-n', '-t', str(node.pid), 'redis-cli', '-h', host, '-p', '26379', *login]
            return run([*client, 'SENTINEL', subcommand, 'mymaster'], 60)[1]

        # A single node has no successor, so NOGOODSLAVE shows that the command got past the guard.
        node = start()
        self.assertRegex(ask(node, '192.0.2.1', 'FAILOVER'), '^DENIED .* -sentinel-password-file')
        self.assertRegex(ask(node, '192.0.2.1', 'CKQUORUM'), '^OK')
        for words in ('LIST', 'KILL TYPE normal', 'PAUSE 1'):
            client = ['nsenter', '-n', '-t', str(node.pid), 'redis-cli', '-h', '192.0.2.1', '-p', '26379']
            self.assertIn('DENIED', ''.join(run([*client, 'CLIENT', *words.split()], 60)[1:]))
        self.assertRegex(ask(node, HOST, 'FAILOVER'), '^NOGOODSLAVE')
        self.assertRegex(ask(start('-insecure'), '192.0.2.1', 'FAILOVER'), '^NOGOODSLAVE')
        password = self.secret('sentinel')
        node = start('-sentinel-password-file', password)
        self.assertRegex(ask(node, '192.0.2.1', 'FAILOVER'), '^NOAUTH')
        self.assertRegex(ask(node, '192.0.2.1', 'FAILOVER', '-a', password.read_text().strip()), '^NOGOODSLAVE')

    def test_clients_get_a_quarter_of_the_descriptors(self):
        # Of that quarter, one in eleven is kept for connections that have not sent anything yet.
        descriptors, limit = 440, 100
        node, links = self.node(), []
        self.addCleanup(lambda: [link.close() for link in links])
        address = (HOST, node.port + 10000)
        node.start('-storage', 'memory', '-replicas', '1', '-sentinel-addr', f'{HOST}:{address[1]}',
                   starter=['prlimit', f'--nofile={descriptors}']).await_ready()

        def ping():
            links.append(Link(address))
            return links[-1].ask(b'PING')

        self.assertEqual({ping() for _ in range(limit)}, {b'+PONG\r\n'})
        self.assertEqual(ping(), b'-ERR max number of clients reached\r\n')
        self.assertEqual(links[-1].ask(b'PING'), CLOSED)
        self.assertEqual(links[0].ask(b'PING'), b'+PONG\r\n')
        self.assertEqual(node.ask('SET', 'key', 'value'), ('+', b'OK'))
        links[0].close()
        until(lambda: ping() == b'+PONG\r\n', 20, 'a new client replaces the one that left')

    def test_bad_flags_get_one_line(self):
        address = ['-sentinel-addr', f'{HOST}:0']
        self.assert_no_start([*address, '-sentinel-name', 'a,a=1'], 'has a name twice')
        self.assert_no_start([*address, '-sentinel-tls-only'], 'needs -tls-cert')
        self.assert_no_start([*address, '-sentinel-password-file', os.path.join(self.folder, 'none')], '-sentinel-password-file')
        self.assert_no_start(['-client-addr', '0.0.0.0:1'], 'nobody can connect')
        self.assert_no_start(['-readonly-advertise', f'{HOST}:1'], 'needs a number in -readonly-port')
