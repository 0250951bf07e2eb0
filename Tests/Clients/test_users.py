"""Users on real processes: every way in, what a change does to open connections, and what outlasts a node."""
import base64
import hashlib
import http.client
import json
import pathlib
import socket
import time
import unittest

import redis

import settings
from processes import Node, Ring, Server, folder, free_ports, until
from protected import Papers
from wire import CLOSED, Errand, Link, encode, exchange

PASSWORD = 'correct-horse'
RECORD = b'{history of the ring' + bytes(4096) + b'}users'
OK = b'+OK\r\n'


def do(link, line): return link.ask(*line.encode().split())
def hear(link): return exchange([Errand(link, [], 1)], 15)[0][0]
def basic(user, password='pw'): return 'Basic ' + base64.b64encode(f'{user}:{password}'.encode()).decode()


def password_file(text):
    path = pathlib.Path(folder('torc-password.'), 'password')
    path.touch(0o600)
    path.write_text(text + '\n')
    return str(path)


class Case(unittest.TestCase):
    def link(self, node, login=None):
        link = Link(node.address)
        self.addCleanup(link.close)
        if login: self.assertEqual(do(link, f'AUTH {login}'), OK)
        return link

    def json(self, node, user=None):
        """A function that sends a request, and returns the first word of its error, or OK."""
        link = self.enterContext(socket.create_connection(node.address, 20))
        file = self.enterContext(link.makefile('rb'))

        def ask(type, **fields):
            link.sendall(json.dumps({'type': type, **fields}, separators=(',', ':')).encode() + b'\n')
            return json.loads(file.readline()).get('error', 'OK').split()[0]
        ask.socket = link
        if user: self.assertEqual(ask('AUTH', user=user, password='pw'), 'OK')
        return ask

    def http(self, node):
        """A function that sends requests on one connection."""
        link = http.client.HTTPConnection(*node.address, timeout=20)
        self.addCleanup(link.close)

        def ask(line, login=None, body=None, **fields):
            link.request(*line.split(), body, fields | ({'Authorization': login} if login else {}))
            response = link.getresponse()
            if response.getheader('Content-Type') != 'text/event-stream': response.body = response.read()
            return response
        return ask


class Doors(Case):
    @classmethod
    def setUpClass(cls):
        ring = Ring(settings.binaries, 2, '-replicas', '1')
        cls.addClassCleanup(ring.close)
        cls.other, cls.node = ring.nodes
        cls.admin = redis.Redis(*cls.other.address, username='default', password=PASSWORD)
        cls.addClassCleanup(cls.admin.close)
        cls.admin.config_set('requirepass', PASSWORD)
        # It has its ten seconds while the other tests run.
        cls.idler = Link(cls.node.address)
        cls.addClassCleanup(cls.idler.close)
        do(cls.idler, 'PING')

    def user(self, name, rules): self.change(name, f'reset on >pw {rules}')
    def change(self, name, rules): self.admin.execute_command('ACL', 'SETUSER', name, *rules.split())

    def test_a_guest_is_refused_every_command(self):
        link = self.link(self.node)
        for name, page in self.admin.command().items():
            if name in ('auth', 'quit', 'reset'): continue
            self.assertRegex(do(link, name + ' help' * (abs(page['arity']) - 1)), b'^-(EXECABORT .*)?NOAUTH', name)
        ask = self.json(self.node)
        self.assertEqual(ask('GET', key='a'), 'NOAUTH')
        for type in ('SET', 'DELETE', 'INCR', 'STATUS', 'SLOTS', 'ADMIN'): self.assertEqual(ask(type, key='a', value='PINS'), 'NOAUTH')
        self.assertEqual(ask('COMMAND', command=['PUBLISH', 'a', 'b']), 'NOAUTH')
        self.assertEqual([ask('AUTH', password='x'), ask('SLOTS'), ask('AUTH', password=PASSWORD), ask('SLOTS')],
                         ['WRONGPASS', 'NOAUTH', 'OK', 'OK'])

    def test_json_goes_by_the_rules(self):
        self.user('j', '+@all -@admin -select +select|2 ~j* %W~w* &news')
        ask = self.json(self.node, 'j')
        batch = '{"type":"SET","key":"j{1}","value":"1"}{"type":"SET","key":"%s{1}","value":"1"}'
        for type, allowed, denied in [
                ('SET', dict(key='j', value='1'), dict(key='x', value='1')), ('GET', dict(key='j'), dict(key='w')),
                ('SET', dict(key='w', value='1'), dict(key='w', value='1', if_absent=True)), ('INCR', dict(key='j'), dict(key='w')),
                ('DELETE', dict(key='w'), dict(key='w', get=True)), ('BATCH', dict(value=batch % 'w'), dict(value=batch % 'x')),
                ('SET', dict(key='j', value='1', database=2), dict(key='j', value='1', database=3)),
                ('COMMAND', dict(command=['SORT', 'jl']), dict(command=['SORT', 'x'])),
                ('COMMAND', dict(command=['PUBLISH', 'news', '1']), dict(command=['PUBLISH', 'x', '1'])),
                *[('ADMIN', dict(value='PINS'), dict(value=text)) for text in ('REPAIR', 'REPLICAS 1', 'FORGET x', 'LEAVE x', 'NEW')]]:
            self.assertEqual((ask(type, **allowed), ask(type, **denied)), ('OK', 'NOPERM'), denied)

    def test_names_of_writes_are_each_users_own(self):
        for name in ('n1', 'n1', 'n2'):
            self.user(name, '+incr ~*')
            self.json(self.node, name)('INCR', key='named', client='worker', seq=1)
        self.assertEqual(self.admin.get('named'), b'2')

    def test_every_route_of_http_needs_its_right(self):
        ask = self.http(self.node)
        self.admin.hset('hash', 'f', 'v')
        self.user('h', '')
        for line in ('GET /', 'GET /livez', 'GET /healthz', 'OPTIONS /kv/a'):
            response = ask(line)
            self.assertLess(response.status, 300)
            self.assertNotIn(self.node.name.encode(), response.body)
        routes = {'PUT /kv/h': '+set %W~h', 'GET /kv/h': '+get %R~h', 'GET /delete?key=h': '+del ~h', 'GET /kv': '+scan',
                  'GET /kv?database=1': '+scan +select', 'POST /command': '+llen ~l', 'GET /collections/hash': '+type +hlen +hscan ~hash',
                  'GET /metrics': '+info', 'GET /cluster/explain?key=h': '+cluster|info +get ~h',
                  'GET /cluster/slots/0-1': '+dump %R~* +scan +select +cluster|info',
                  'POST /cluster/entries': '+restore %W~* +scan +select +cluster|info',
                  'POST /purge': '+config|set', 'GET /cluster/plan?leave=x': '+config|set',
                  **{f'GET /cluster{path}': '+cluster|info' for path in ('', '/ring', '/settings', '/history')},
                  **{f'POST /cluster/{path}': '+config|set' for path in ('leave?id=x', 'forget?id=x', 'repair', 'replicas?copies=1')}}
        for line, rules in routes.items():
            body = {'POST /command': '["LLEN","l"]', 'POST /cluster/entries': bytes(4)}.get(line)
            self.assertEqual(ask(line, None, body).status, 401, line)
            for missing in [*rules.split(), None]:
                self.change('h', '-@all resetkeys ' + ' '.join(rule for rule in rules.split() if rule != missing))
                self.assertIn(ask(line, basic('h'), body).status, [403] if missing else [200, 201, 204, 400], f'{line} without {missing}')

    def test_each_request_of_http_has_its_own_login(self):
        self.user('p', '+get ~p')
        ask = self.http(self.node)
        steps = [('p', basic('p'), 404), ('p', basic('p'), 404), ('q', basic('p'), 403), ('p', None, 401), ('p', basic('p', 'x'), 401),
                 ('q', basic('', PASSWORD), 404), ('q', basic('p'), 403), ('q', f'Bearer {PASSWORD}', 404), ('q', 'Basic ?', 401),
                 ('p', basic('p'), 404)]
        for key, login, status in steps: self.assertEqual(ask(f'GET /kv/{key}', login).status, status, (key, login))
        self.change('p', 'off')
        self.assertEqual(ask('GET /kv/p', basic('p')).getheader('WWW-Authenticate'), 'Basic realm="torc"')
        self.assertEqual(ask('GET /kv/p', **{'X-Requested-With': 'a'}).getheader('WWW-Authenticate'), 'Bearer realm="torc"')
        self.user('large', '+set ~*')
        self.assertEqual(ask('PUT /kv/large', basic('large'), bytes(1 << 20)).status, 201)
        self.user('once', '+get ~*')
        self.assertEqual(len(ask('GET /kv/large', basic('once'), Connection='close').body), 1 << 20)

    def test_a_token_holds_at_every_node_until_its_password_goes(self):
        self.user('t', '+cluster|info')
        token = 'Bearer ' + json.loads(self.http(self.other)('POST /login', basic('t')).body)['token']
        ask = self.http(self.node)
        self.change('t', '>next')
        self.assertEqual([ask('GET /cluster', token).status, ask('POST /login', token).status], [200, 403])
        self.assertEqual(ask('GET /cluster', token.replace('.74.', f'.{b"default".hex()}.')).status, 401)
        events = self.http(self.node)('GET /cluster/events', token)
        self.change('t', '<pw')
        until(lambda: not events.read1(), 10, 'the stream ends')
        self.assertEqual(ask('GET /cluster', token).status, 401)

    def test_changed_rules_hit_what_is_open_at_another_node(self):
        self.user('c', '+@all ~* &*')
        plain, queued, kept, subscriber, waiter, monitor = [self.link(self.node, 'c pw') for _ in range(6)]
        for link, line in [(plain, 'SET x 1'), (queued, 'MULTI'), (queued, 'SET c{1} 1'), (queued, 'SET x{1} 1'), (kept, 'SUBSCRIBE c'),
                           (subscriber, 'SUBSCRIBE x')]: do(link, line)
        waiter.socket.send(b'BLPOP xs 0\r\n')
        other = self.json(self.node, 'c').socket
        other.sendall(b'{"type":"COMMAND","command":["BLPOP","xs","0"]}\n')
        until(lambda: b'blocked_clients:2' in do(plain, 'INFO clients'), 10, 'both wait')
        do(monitor, 'MONITOR')
        self.change('c', 'resetkeys ~c* resetchannels &c -monitor')
        self.assertEqual([hear(subscriber), hear(waiter), hear(monitor), other.recv(1)], [CLOSED] * 3 + [b''])
        for link, line in [(plain, 'GET x'), (plain, 'PUBLISH x 1'), (queued, 'EXEC')]: self.assertRegex(do(link, line), b'^-NOPERM')
        self.assertEqual((self.admin.exists('c{1}'), self.admin.publish('c', 'm')), (0, 1))
        self.assertIn(b'user=c ', do(plain, 'CLIENT INFO'))
        self.assertEqual(do(self.link(self.other, 'c pw'), 'ACL DELUSER c'), b':1\r\n')
        self.assertEqual(hear(plain), CLOSED)

    def test_a_denied_command_among_queued_ones_aborts_its_transaction(self):
        self.user('q', '+@all ~q*')
        lines = ['MULTI', 'SET q{1} 1', 'SET x{1} 1', 'INCR q{1}', 'EXEC']
        pipeline = b''.join(encode(line.encode().split()) for line in lines)
        replies, = exchange([Errand(self.link(self.node, 'q pw'), [pipeline], len(lines))], 15)
        self.assertEqual([reply.split()[0] for reply in replies], [b'+OK', b'+QUEUED', b'-NOPERM', b'+QUEUED', b'-EXECABORT'])
        self.assertEqual(self.admin.exists('q{1}'), 0)

    def test_client_kill_ends_a_users_connections_of_all_protocols(self):
        self.user('k', '')
        link, ask = self.link(self.other, 'k pw'), self.json(self.other, 'k')
        self.assertEqual((self.admin.client_kill_filter(user='k'), hear(link), ask.socket.recv(1)), (2, CLOSED, b''))

    def test_scripts_carry_their_rights_to_any_primary_and_are_logged_where_their_client_is(self):
        self.user('s', '+@all ~s*')
        self.admin.acl_log_reset()
        link = self.link(self.other, 's pw')
        for number in range(12):
            for keys in (f'1 s{{{number}}}', '0'):
                self.assertEqual(do(link, f"EVAL return(redis.call('set',ARGV[1],1)) {keys} s{{{number}}}"), OK)
                self.assertIn(b'No permissions to access a key', do(link, f"EVAL return(redis.call('set',ARGV[1],1)) {keys} x{{{number}}}"))
        self.json(self.other, 's')('GET', key='x')
        log = [(item['context'], item['object'], item['username'], item['count']) for item in self.admin.acl_log(100)]
        self.assertEqual(log[::-1], [('lua', f'x{{{number}}}', 's', 2) for number in range(12)] + [('toplevel', 'x', 's', 1)])

    def test_no_command_on_keys_reaches_the_record(self):
        link, near = self.link(self.node, PASSWORD), redis.crc.key_slot(RECORD)
        near = next(b'%d' % number for number in range(10 ** 6) if redis.crc.key_slot(b'%d' % number) == near)
        link.ask(b'RPUSH', near, RECORD)
        before = do(link, 'ACL LIST')
        for line in ('GET R', 'MGET R', 'GETRANGE R 0 -1', 'LCS R R', 'SORT N BY x GET *', 'KEYS *', 'SET R 1', 'INCR R', 'APPEND R 1', 'DEL R',
                     'SORT N ALPHA STORE R', 'BITFIELD R SET u8 12 9', 'BITOP NOT R R', 'COPY N R REPLACE', 'RENAME N R'):
            words = [{b'R': RECORD, b'N': near}.get(word, word) for word in line.encode().split()]
            for reply in (link.ask(*words), link.ask(b'EVAL', b'return redis.call(unpack(ARGV))', b'1', near, *words)):
                self.assertNotRegex(reply, b'scrypt|users' if 'R' not in line.split() else b'^[^-]', line)
        slot = redis.crc.key_slot(RECORD)
        self.assertNotIn(b'scrypt', self.http(self.node)(f'GET /cluster/slots/{slot}-{slot}', basic('', PASSWORD)).body)
        self.assertEqual((do(link, 'FLUSHALL'), do(link, 'ACL LIST')), (OK, before))

    def test_passwords_are_salted_can_be_copied_and_are_shown_nowhere(self):
        digest = hashlib.sha256(b'hidden').digest()
        self.admin.config_set('slowlog-log-slower-than', 0)
        self.addCleanup(self.admin.config_set, 'slowlog-log-slower-than', 10000)
        self.admin.config_set('requirepass', PASSWORD)
        self.change('one', 'on >hidden')
        self.change('two', f'on #{digest.hex()}')
        (one,), (two,) = [self.admin.acl_getuser(name)['passwords'] for name in ('one', 'two')]
        self.assertNotEqual(one, two)
        _, salt, kept = one.split(':')
        self.assertEqual(hashlib.scrypt(digest, salt=bytes.fromhex(salt), n=1 << 14, r=8, p=1, dklen=32).hex(), kept)
        self.user('three', f'#{one}')
        for login in ('two hidden', 'three hidden', 'three pw'): self.link(self.other, login)
        self.change('three', f'!{digest.hex()}')
        link = self.link(self.other, PASSWORD)
        self.assertRegex(do(link, 'AUTH three hidden'), b'^-WRONGPASS')
        for mistake in ('CONFIG SET masterauth hidden', 'CONFIG SET requirepass=hidden x', 'CONFIG SET x requirepass hidden y',
                        'CONFIG SET tls-key-file-pass hidden', 'COMMAND GETKEYS MIGRATE h 1 k 0 1 AUTH hidden'):
            do(link, mistake)
        for line in ('ACL SETUSER three <hidden', 'SLOWLOG GET 100', 'CONFIG GET *', 'ACL LOG', 'ACL LIST'):
            self.assertNotRegex(do(link, line).decode(), f'hidden|{PASSWORD}|{digest.hex()}', line)

    def test_changes_at_two_nodes_at_once_all_hold(self):
        errands = [Errand(self.link(node, PASSWORD), [encode([b'ACL', b'SETUSER', b'm', b'~%d.%d' % (node.port, number)]) for number in range(20)], 20)
                   for node in (self.node, self.other)]
        self.assertEqual(exchange(errands), [[OK] * 20] * 2)
        self.assertEqual(len(self.admin.acl_getuser('m')['keys']), 40)

    def test_wrong_tries_are_slowed_down(self):
        self.user('w', '')
        self.admin.slowlog_reset()
        link, begin = self.link(self.node), time.monotonic()
        for number in range(7): self.assertRegex(do(link, f'AUTH w {number}'), b'^-WRONGPASS')
        self.assertGreater(time.monotonic() - begin, 1.4)
        self.assertEqual(do(link, 'AUTH w pw'), OK)
        self.assertNotIn(b'AUTH', do(self.link(self.node, PASSWORD), 'SLOWLOG GET'))

    def test_z_guests_have_little_room_and_time(self):
        for request, answer in [(b'*11\r\n', b'unauthenticated multibulk'), (b'*1\r\n$20000\r\n', b'unauthenticated bulk'),
                                (b'{"type":"SET","value":"' + b'a' * 20000, b'NOAUTH'),
                                (b'PUT /kv/a HTTP/1.1\r\nHost: a\r\nContent-Length: 999999\r\n\r\n' + bytes(20000), b' 401 '),
                                (b'PUT /kv/a HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\nExpect: 100-continue\r\n\r\n', b' 401 ')]:
            with socket.create_connection(self.node.address, 5) as link, link.makefile('rb') as file:
                link.sendall(request)
                self.assertIn(answer, file.read())
        self.assertEqual(hear(self.idler), CLOSED)


class ClosedRing(Ring):
    def await_settled(self): """That would ask without a password."""


class Lives(Case):
    def ring(self, *flags, storage='memory'):
        ring = ClosedRing(settings.binaries, 1, *flags, storage=storage)
        self.addCleanup(ring.close)
        return ring

    def assert_never_open(self, node):
        """From its first moment until it is ready."""
        def refuses():
            is_ready = node.is_ready()
            try: self.assertIn(self.http(node)('PUT /kv/a', None, '1').status, [401] if is_ready else [401, 503])
            except ConnectionError: return False
            return is_ready
        until(refuses, 120, 'it is ready')

    def test_users_reach_who_joins_or_was_away_and_outlast_a_kill_of_all(self):
        ring = self.ring('-replicas', '1', '-secret-file', Papers().secret_file, '-password-file', password_file(PASSWORD), storage='rocksdb')
        first = ring.nodes[0]
        admin = self.link(first, PASSWORD)
        self.assertEqual(do(admin, 'ACL SETUSER a on >pw'), OK)
        flags, ring.flags = ring.flags[:-2], [*ring.flags[:-2], '-role', 'reader']
        reader = ring.add()
        self.assert_never_open(reader)
        self.link(reader, 'a pw')
        reader.end()
        self.assertEqual(do(admin, 'ACL SETUSER a resetpass >new'), OK)
        self.assert_never_open(reader.start())
        self.assertRegex(do(self.link(reader, 'a new'), 'AUTH a pw'), b'^-WRONGPASS')
        for node in (first, reader): node.end()
        ring.flags = flags
        self.assert_never_open(first.start())
        self.link(first, 'a new')
        for path in pathlib.Path(first.folder, 'data').rglob('*'): self.assertEqual(path.stat().st_mode & 0o77, 0, path)

    def test_the_file_gives_the_first_password_and_a_way_back_in(self):
        ring = self.ring('-password-file', password_file('first'), storage='rocksdb')
        node = ring.nodes[0]
        admin = self.link(node, 'first')
        self.assertIn(b'-password-file', do(admin, 'ACL SETUSER default nopass'))
        self.assertEqual([do(admin, 'ACL SETUSER a on >pw'), do(admin, 'ACL SETUSER default -@all')], [OK, OK])
        node.end()
        ring.flags[-1] = password_file('second')
        self.link(node.start().await_ready(), 'first')
        until(lambda: '-reset-users' in pathlib.Path(node.folder, 'log').read_text(), 10, 'the log says that the file is not used')
        node.end()
        ring.flags.append('-reset-users')
        admin = self.link(node.start().await_ready(), 'second')
        self.assertEqual([do(admin, 'CONFIG SET requirepass third'), do(admin, 'AUTH third'), do(admin, 'AUTH a pw')], [OK] * 3)

    def test_a_node_that_finds_no_ring_serves_no_key(self):
        ring = self.ring()
        port, nobody = free_ports(2)
        node = Node(ring, 2, port).start(Server(nobody))
        ring.nodes.append(node)

        def status():
            try: return self.http(node)('GET /kv/a')
            except ConnectionError: return None
        self.assertIn(b'in no ring yet', until(status, 30, 'it listens').body)
        self.assertIn(b'in no ring yet', do(self.link(node), 'GET a'))
        self.assertEqual(do(self.link(node), 'PING'), b'+PONG\r\n')
