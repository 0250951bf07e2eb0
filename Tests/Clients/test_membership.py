"""Who is in a ring: a first node that has lost its folder, and nodes that join a ring with a password."""
import http.client
import os
import shutil
import signal
import unittest

import processes
import settings
from processes import HOST, Gateway, Node, until
from protected import Papers, torc
from wire import Link

OK = ('+', b'OK')


def log(node):
    with open(os.path.join(node.folder, 'log')) as file: return file.read()


def health(node):
    web = http.client.HTTPConnection(HOST, node.port, timeout=10)
    try:
        web.request('GET', '/healthz')
        response = web.getresponse()
        return response.status, response.read().decode()
    finally: web.close()


def reply(node, password, *words):
    """The reply to a command after a login, or None if the node does not take the connection."""
    try:
        link = Link(node.address)
        try:
            if password: link.ask(b'AUTH', password.encode())
            return link.ask(*[word.encode() for word in words])
        finally: link.close()
    except OSError: return None


@unittest.skipUnless(settings.target == 'torc', 'Redis has no ring')
class RingCase(unittest.TestCase):
    def setUp(self):
        self.ring = processes.Ring(settings.binaries, 3, storage='rocksdb')
        self.addCleanup(self.ring.close)
        self.first, self.papers = self.ring.nodes[0], Papers()
        self.assertEqual(self.first.ask('SET', 'old', 'kept'), OK)

    def start(self, node, *flags, seeds=()):
        """Starts a node with further flags."""
        plain = self.ring.flags
        self.ring.flags = [*plain, *flags]
        try: return node.start(*seeds)
        finally: self.ring.flags = plain

    def protect(self):
        self.assertEqual(self.first.ask('CONFIG', 'SET', 'requirepass', self.papers.password), OK)

    def await_secret(self, *nodes):
        for node in nodes or self.ring.nodes:
            def has_secret(node=node):
                lines = [line for line in log(node).splitlines() if 'protection:' in line]
                return 'nodes need the secret' in lines[-1]
            until(has_secret, 60, f'{node.name} admits no node without the secret')

    def await_old_key(self, node, password=None):
        until(lambda: reply(node, password, 'GET', 'old') == b'$4\r\nkept\r\n', 60, f'{node.name} serves the ring')


class SecondRingTests(RingCase):
    def lose_first_folder(self):
        self.first.end()
        shutil.rmtree(os.path.join(self.first.folder, 'data'))

    def test_first_node_without_its_folder_rejoins(self):
        self.lose_first_folder()
        self.await_old_key(self.first.start())
        self.ring.await_settled()
        self.first.end(signal.SIGTERM)
        self.await_old_key(self.first.start())

    def test_first_node_without_its_folder_serves_no_empty_ring_meanwhile(self):
        self.lose_first_folder()
        # By then the others dial it as seldom as they ever will.
        until(lambda: [row['liveness'] for row in self.ring.nodes[1].status()['nodes']].count('dead') == 1, 60, 'it is dead')
        self.first.start()

        def value():
            answer = reply(self.first, None, 'GET', 'old') or b''
            return answer if answer.startswith(b'$') else None
        self.assertEqual(until(value, 60, 'a reply that is no error'), b'$4\r\nkept\r\n')

    def test_first_node_without_an_id_joins_under_a_new_one(self):
        self.lose_first_folder()
        self.first.launch([self.ring.program, '-addr', f'{HOST}:{self.first.port}', '-data', 'data'], self.first.folder)
        self.await_old_key(self.first)

    def test_first_node_of_a_ring_with_a_password_rejoins(self):
        self.protect()
        self.await_secret()
        self.lose_first_folder()
        self.await_old_key(self.start(self.first, '-password-file', self.papers.password_file), self.papers.password)

    def test_first_node_that_has_taken_a_write_stops_serving_and_says_why(self):
        self.lose_first_folder()
        with processes.stopped(*self.ring.nodes[1:]):
            self.assertEqual(self.first.start().await_ready().ask('SET', 'new', 'stray'), OK)
        until(lambda: health(self.first)[0] == 503, 30, 'it is unhealthy')
        why = 'expects a member of ring'
        self.assertIn(why, health(self.first)[1])
        for command in (('GET', 'old'), ('SET', 'other', '1'), ('LPUSH', 'list', '1'), ('DBSIZE',), ('PING',)):
            self.assertRegex(reply(self.first, None, *command).decode(), f'^-.*{why}')
        self.assertIn(why, torc(self.first.port, 'STATUS').stdout.splitlines()[0])
        doctor = torc(self.first.port, 'doctor')
        self.assertIn(why, ' '.join(doctor.stdout.split()))
        self.assertNotEqual(doctor.returncode, 0)
        # Its key is still there for whoever starts it at another address.
        self.first.end(signal.SIGTERM)
        moved = Node(self.ring, 1, processes.free_ports(1)[0])
        self.ring.nodes[0] = moved
        self.assertEqual(moved.start().await_ready().ask('GET', 'new'), ('$', b'stray'))

    def test_node_with_another_id_keeps_its_ring(self):
        self.first.end()
        other = Node(self.ring, 9, self.first.port)
        self.ring.nodes[0] = other
        other.start().await_ready()
        until(lambda: 'not that member' in log(self.ring.nodes[1]), 30, 'the ring has dialled it')
        self.assertEqual(other.ask('SET', 'own', '1'), OK)
        self.assertEqual(other.ask('DBSIZE'), (':', b'1'))


class PasswordTests(RingCase):
    def newcomer(self, *flags):
        self.ring.made += 1
        node = Node(self.ring, self.ring.made, processes.free_ports(1)[0])
        self.ring.nodes.append(node)
        return self.start(node, *flags, seeds=[self.first])

    def assert_refused(self, node):
        until(lambda: 'this ring has a password' in log(node), 60, 'it hears why')
        self.assertNotIn(node.name, torc(self.first.port, 'STATUS', password=self.papers.password).stdout)
        self.ring.remove(node, signal.SIGKILL)

    def test_node_without_the_password_is_refused_at_once_and_later(self):
        self.protect()
        self.assert_refused(self.newcomer())
        self.await_secret()
        self.assert_refused(self.newcomer())
        self.assert_refused(self.newcomer('-password-file', self.papers.file('wrong', 'not the password')))

    def test_insecure_flag_of_the_image_admits_no_node_without_the_password(self):
        for member in self.ring.nodes: member.end()
        for member in self.ring.nodes: self.start(member, '-insecure')
        for member in self.ring.nodes: member.await_ready()
        self.protect()
        self.assert_refused(self.newcomer('-insecure'))
        self.await_old_key(self.newcomer('-insecure', '-password-file', self.papers.password_file), self.papers.password)

    def test_node_with_the_password_of_a_plain_user_is_refused(self):
        self.assertEqual(self.first.ask('ACL', 'SETUSER', 'shop', 'on', '>shop-password', '~*', '+@all', '-@admin'), OK)
        self.protect()
        self.assert_refused(self.newcomer('-password-file', self.papers.file('shop', 'shop-password')))

    def test_node_with_the_password_joins_and_needs_it_only_once(self):
        self.protect()
        node = self.newcomer('-password-file', self.papers.password_file).await_ready()
        self.await_secret()
        for member in self.ring.nodes: member.end()
        for member in self.ring.nodes: member.start()
        self.await_old_key(node, self.papers.password)

    def test_node_with_the_secret_joins(self):
        self.protect()
        self.await_secret()
        with open(os.path.join(self.first.folder, 'data', 'secrets')) as file: secret = file.readline().split()[1]
        self.await_old_key(self.newcomer('-secret-file', self.papers.file('copied', secret)), self.papers.password)

    def test_gateway_keeps_serving_and_a_new_one_needs_the_password(self):
        def gateway(*flags):
            started = Gateway(self.ring.program, self.ring.folder, '-join', f'{HOST}:{self.first.port}', *flags)
            self.addCleanup(started.end)
            return started
        early = gateway().await_ready()
        self.protect()
        self.await_secret(early, *self.ring.nodes)
        self.await_old_key(early, self.papers.password)
        late = gateway()
        until(lambda: 'this ring has a password' in late.log, 60, 'it hears why')
        self.await_old_key(gateway('-password-file', self.papers.password_file), self.papers.password)

    def test_ring_whose_password_is_removed_admits_any_node_again(self):
        self.protect()
        self.await_secret()
        self.assertEqual(reply(self.first, self.papers.password, 'CONFIG', 'SET', 'requirepass', ''), b'+OK\r\n')
        self.await_old_key(self.newcomer())

    def test_open_ring_with_a_secret_gives_it_to_nobody(self):
        self.assertEqual(torc(self.first.port, 'secret', 'change', self.papers.secret_file).returncode, 0)
        node = self.newcomer()
        until(lambda: 'start the node with -secret-file' in log(node), 60, 'it hears why')
        self.assertFalse(node.is_ready())
