"""A command that has arrived whole runs, however its client ends the connection right afterwards. Blocked commands do not."""
import contextlib
import fcntl
import functools
import itertools
import json
import signal
import socket
import struct
import termios
import unittest

import settings
import targets
from processes import HOST, Gateway, Ring, until
from protected import Papers
from test_waiting import Client, Scene, commands
from wire import CLOSED, encode

NAMES = (f'k{number}' for number in itertools.count())
# Each pipeline is held back in a way of its own, and ends by pushing to K. K1 and so on are in other slots.
PIPELINES = {
    'one command': 'RPUSH K done',
    'pushes behind writes': 'SET K1 x; RPUSH K2 x; DBSIZE; SET K3 x; RPUSH K done',
    'transactions': 'MULTI; INCR K1; INCR K2; EXEC; WATCH K1; MULTI; INCR K1; RPUSH K done; EXEC',
    'scripts': '''EVAL "return redis.call('incr', 'K1')" 0; MSET K2 x K3 x; EVAL "return redis.call('rpush', 'K', 'done')" 0''',
    'a login': 'PING; AUTH worker secret; MSET K1 x K2 x; RPUSH K done',
    'WAIT': 'SET K1 x; WAIT 1 0; SET K2 x; WAIT 1 0; RPUSH K done',
    'blocking commands that find data': 'RPUSH K1 done; XREAD STREAMS K2 0; BLMOVE K1 K3 LEFT LEFT 0; BLMOVE K3 K LEFT LEFT 0',
    'thousands of commands': 'GET K1;' * 2_000 + 'RPUSH K done',
    'no replies': 'CLIENT REPLY OFF; MSET K1 x K2 x; RPUSH K done',
}


@functools.cache
def papers(): return Papers()


@functools.cache
def ring():
    made = Ring(settings.binaries, 3, *papers().pair.flags, '-fsync', 'always', storage='rocksdb')
    assert made.nodes[0].ask(*'ACL SETUSER worker on >secret ~* &* +@all'.split()) == ('+', b'OK')
    return made


def resp(text, key): return b''.join(map(encode, commands(text.replace(' K', f' {key}:').replace("'K", f"'{key}:"))))


def close(link): link.close()


def half_close(link): socket.socket.shutdown(link, socket.SHUT_WR)


def reset(link):
    link.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack('ii', 1, 0))
    link.close()


ENDINGS = (close, half_close, reset)


def deliver(link, data):
    """Returns once the server's kernel has all of it."""
    link.sendall(data)
    until(lambda: fcntl.ioctl(link, termios.TIOCOUTQ, bytes(4)) == bytes(4), 20, 'the bytes are acknowledged')


@unittest.skipUnless(targets.is_torc(), 'about a ring')
class Disconnects(unittest.TestCase):
    def connect(self, server): return self.enterContext(socket.create_connection(server.address, 20))

    def check(self, connect, makers, endings=ENDINGS):
        keys = {}
        for (name, make), end in itertools.product(makers.items(), endings):
            link, key = connect(), next(NAMES)
            deliver(link, make(key))
            end(link)
            keys[f'{name}, {end.__name__}'] = key
        self.await_done(keys)

    def await_done(self, keys):
        def missing(): return [name for name, key in keys.items() if ring().nodes[1].ask('LLEN', f'{key}:') != (':', b'1')]
        until(lambda: not missing(), 30, lambda: f'these run once: {missing()}')

    def check_pipelines(self, connect): self.check(connect, {name: functools.partial(resp, text) for name, text in PIPELINES.items()})

    def test_pipelines_run_to_their_end(self): self.check_pipelines(lambda: self.connect(ring().nodes[0]))

    def test_pipelines_run_to_their_end_over_tls(self):
        context = papers().authority.client_context()
        self.check_pipelines(lambda: self.enterContext(context.wrap_socket(self.connect(ring().nodes[2]), server_hostname=HOST)))

    def test_pipelines_run_to_their_end_at_a_gateway(self):
        gateway = Gateway(ring().program, ring().folder, '-join', f'{HOST}:{ring().nodes[0].port}').await_ready()
        self.addCleanup(gateway.end)
        self.check_pipelines(lambda: self.connect(gateway))

    def test_json_and_http_pipelines_run_to_their_end(self):
        def steps(key): return [['MSET', f'{key}:1', 'x', f'{key}:2', 'x']] * 3 + [['RPUSH', f'{key}:', 'done']]

        def lines(key): return ''.join(json.dumps({'type': 'COMMAND', 'command': step}) + '\n' for step in steps(key)).encode()

        def posts(key):
            head = f'POST /command HTTP/1.1\r\nHost: {HOST}\r\nContent-Type: application/json\r\nContent-Length: '
            return ''.join(f'{head}{len(body)}\r\n\r\n{body}' for body in map(json.dumps, steps(key))).encode()
        self.check(lambda: self.connect(ring().nodes[0]), {'JSON': lines, 'HTTP': posts})

    def test_commands_that_wait_in_the_kernel_behind_unread_replies_run(self):
        small = self.enterContext(contextlib.closing(Ring(settings.binaries, 1, '-replicas', '1', '-output-buffer', '128MiB')))
        node = small.nodes[0]
        node.ask('SET', 'large', bytes(200_000))
        link = self.connect(node)
        deliver(link, resp('GET large;' * 1_000, ''))
        until(lambda: b'events=rw' in node.ask('CLIENT', 'LIST')[1], 20, 'replies wait')
        deliver(link, resp('INCR count;' * 1_000, ''))
        reset(link)
        until(lambda: node.ask('GET', 'count')[1] == b'1000', 30, 'all commands run')
        until(lambda: node.ask('CLIENT', 'LIST')[1].count(b'\n') == 1, 20, 'the connection is gone')

    def test_a_connection_that_is_reset_before_it_is_accepted_is_served(self):
        node = targets.lone_node()
        node.process.send_signal(signal.SIGSTOP)
        try:
            link = self.connect(node)
            deliver(link, resp('PING; DBSIZE; KEYS nothing; SET unaccepted done', ''))
            reset(link)
        finally: node.process.send_signal(signal.SIGCONT)
        until(lambda: node.ask('GETDEL', 'unaccepted')[1] == b'done', 20, 'the command runs')

    def test_messages_are_published(self):
        subscriber = self.enterContext(contextlib.closing(Client(ring().nodes[1].address)))
        subscriber.run('SUBSCRIBE news')
        for end in ENDINGS:
            link = self.connect(ring().nodes[0])
            deliver(link, resp(';'.join(f'SET K{number} x; PUBLISH news {number}' for number in range(5)), next(NAMES)))
            end(link)
            for number in range(5): self.assertEqual(subscriber.reply(), encode([b'message', b'news', b'%d' % number]))

    def test_unfinished_commands_and_transactions_do_not_run(self):
        node = ring().nodes[0]
        for end, cut in itertools.product(ENDINGS, (-1, -len(encode([b'EXEC'])))):
            link, key = self.connect(node), next(NAMES)
            deliver(link, resp('CLIENT SETNAME leaving; RPUSH K done; MULTI; RPUSH K again; EXEC', key)[:cut])
            end(link)
            self.await_done({'the whole command': key})
            until(lambda: b'name=leaving' not in node.ask('CLIENT', 'LIST')[1], 20, 'the connection is gone')
            self.assertEqual(node.ask('LLEN', f'{key}:'), (':', b'1'))

    def scenes(self):
        for servers in ([targets.oracle()], ring().nodes):
            with Scene([server.address for server in servers], database=0) as scene: yield scene

    def test_a_blocked_command_and_those_behind_it_are_dropped_as_in_redis(self):
        for scene in self.scenes():
            for end, blocked in itertools.product(ENDINGS, ('BLPOP a 0', 'BLPOP a b 0', 'XREAD BLOCK 0 STREAMS s $')):
                waiter = scene.waiter(f'{blocked}; SET after x')
                end(waiter.socket)
                if end is half_close: self.assertEqual(waiter.reply(), CLOSED)
                scene.await_blocked(0)
                self.assertEqual(scene.run('RPUSH a x; DEL a; EXISTS after'), [b':1\r\n', b':1\r\n', b':0\r\n'])

    def test_a_blocking_pop_that_finds_data_answers_a_half_closed_client_as_in_redis(self):
        for scene in self.scenes():
            for _ in range(3):
                client = scene.client()
                client.send('RPUSH a x; PING; BLPOP a 0; PING; LLEN a')
                half_close(client.socket)
                self.assertEqual([client.reply() for _ in range(6)][2:], [encode([b'a', b'x']), b'+PONG\r\n', b':0\r\n', CLOSED])
