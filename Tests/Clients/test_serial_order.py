"""Deep pipelines over RESP and JSON stay strictly serializable and in order, while the ring grows, shrinks, and loses and pauses nodes."""
import concurrent.futures
import contextlib
import itertools
import json
import random
import signal
import socket
import threading
import time
import unittest

import redis

import settings
from processes import Ring, stopped, until
from serial_history import End, Transaction, problem
from wire import encode

SCRIPT = b"return {redis.call('append', KEYS[1], ARGV[1]), redis.call('get', KEYS[2])}"
# Longer than the nodes' request timeout, so that only a node that stands still uses it up.
PATIENCE = 2.5


def read_reply(stream):
    line = stream.readline()
    if not line.endswith(b'\r\n'): raise ConnectionError
    kind, text = line[:1], line[1:-2]
    if kind == b'-': return redis.ResponseError(text.decode())
    if kind == b'*': return [read_reply(stream) for _ in range(int(text))]
    if kind != b'$': return int(text) if kind == b':' else text
    value = stream.read(int(text) + 2) if text != b'-1' else b'\r\n'
    if not value.endswith(b'\r\n'): raise ConnectionError
    return value[:-2]


def conclude(one, results):
    """`results` has the appends' lengths, then the values read; or it is the text of an error."""
    if isinstance(results, str):
        one.end = End.UNKNOWN if 'outcome unknown' in results else End.REFUSED
    else:
        one.end, one.lengths = End.DONE, dict(zip(one.appends, results, strict=False))
        one.values = dict(zip(one.reads, results[len(one.appends):], strict=True))


class RESP:
    # How many keys a transaction appends to, and how many it reads.
    shapes = ((1, 0), (1, 0), (1, 0), (0, 1), (0, 1), (0, 3), (2, 0), (2, 1), (1, 1))

    def commands(self, one):
        appends, keys = [[b'APPEND', key.encode(), token] for key, token in one.appends.items()], [key.encode() for key in one.reads]
        if len(keys) > 1: return [[b'MGET', *keys]]
        if len(appends) == len(keys) == 1: return [[b'EVAL', SCRIPT, b'2', appends[0][1], keys[0], appends[0][2]]]
        commands = appends + [[b'GET', key] for key in keys]
        return commands if len(commands) == 1 else [[b'MULTI'], *commands, [b'EXEC']]

    def request(self, one): return b''.join(map(encode, self.commands(one)))

    def results(self, one, stream):
        reply = [read_reply(stream) for _ in self.commands(one)][-1]
        return str(reply) if isinstance(reply, Exception) else reply if isinstance(reply, list) else [reply]


class JSON:
    shapes = ((1, 0), (0, 1))

    def request(self, one):
        appends = [{'type': 'APPEND', 'key': key, 'value': token.decode()} for key, token in one.appends.items()]
        return json.dumps(appends[0] if appends else {'type': 'GET', 'key': one.reads[0]}).encode() + b'\n'

    def results(self, one, stream):
        if not (line := stream.readline()).endswith(b'\n'): raise ConnectionError
        reply = json.loads(line)
        if reply.get('error', 'key not found') != 'key not found': return reply['error']
        return [reply['length'] if one.appends else reply.get('value', '').encode()]


class Clients:
    """Each client sends pipelines to one node, and moves to another after a timeout."""

    def __init__(self, ring):
        self.ring, self.history, self.numbers, self.is_over = ring, [], itertools.count(), threading.Event()
        self.paused, self.done_count, self.abandoned_count, self.generation = None, 0, 0, 0

    def keys(self):
        """They change with the progress, so that values stay short. In a pause they stay, so that a late write meets newer ones."""
        if not self.paused: self.generation = self.done_count // 3000
        return [f'{self.generation}:{index}' for index in range(12)]

    def draw(self, choice, protocol, connection):
        appends, reads = choice.choice(protocol.shapes)
        keys = choice.sample(self.keys(), appends + reads)
        return Transaction(connection, {key: b'%08d' % next(self.numbers) for key in keys[:appends]}, keys[appends:])

    def run(self, protocol, seed):
        choice = random.Random(seed)
        while not self.is_over.is_set():
            node, connection = choice.choice(self.ring.nodes), next(self.numbers)
            try:
                with socket.create_connection(node.address, PATIENCE) as link, link.makefile('rb') as stream:
                    while not self.is_over.wait(choice.random() / 50) and choice.random() < 0.99:
                        self.exchange([self.draw(choice, protocol, connection) for _ in range(choice.randint(1, 40))], protocol, link, stream, node)
            except OSError: self.is_over.wait(0.02)

    def exchange(self, pipeline, protocol, link, stream, node):
        began = time.monotonic()
        for one in pipeline: one.began = began
        self.history += pipeline
        try:
            link.sendall(b''.join(map(protocol.request, pipeline)))
            for one in pipeline:
                conclude(one, protocol.results(one, stream))
                one.ended = time.monotonic()
                self.done_count += one.end is End.DONE
        except TimeoutError:
            link.shutdown(socket.SHUT_RDWR)
            if self.paused is node:
                for one in pipeline:
                    if not one.ended: one.end, one.ended = End.ABANDONED, time.monotonic()
                self.abandoned_count += 1
            raise

    def await_progress(self):
        goal = self.done_count + 2000
        until(lambda: self.done_count >= goal, 120, 'the clients get on')


class SerialOrder(unittest.TestCase):
    """The first test mixes all faults. Each of the others has one kind, so that a failure names its cause."""

    def setUp(self): self.choice = random.Random(settings.seed)

    def test_through_resizing_kills_and_pauses(self):
        with self.checked(3, (RESP, RESP, RESP, JSON) * 2) as (ring, clients):
            for size in (3, 4, 6, 3) * settings.amount(1, 5):
                self.resize(ring, size)
                clients.await_progress()
                self.kill(ring, self.choice.choice(ring.nodes), clients)
                self.pause(ring, self.choice.choice(ring.nodes), clients)

    def test_when_the_fourth_node_joins(self):
        for _ in range(settings.amount(12, 40)):
            with self.checked(3, [RESP] * 16) as (ring, clients):
                self.resize(ring, 4)

    def test_through_failovers_of_one_shard(self):
        with self.checked(3, [RESP] * 16) as (ring, clients):
            for _ in range(settings.amount(4, 30)): self.kill(ring, ring.leader('k'), clients)

    def test_json_on_several_shards(self):
        with self.checked(4, [JSON] * 8) as (_, clients):
            for _ in range(settings.amount(5, 50)): clients.await_progress()

    def test_with_clients_that_give_up_at_a_paused_follower(self):
        with self.checked(3, (RESP, JSON) * 4) as (ring, clients):
            for _ in range(settings.amount(2, 10)):
                self.pause(ring, next(node for node in ring.nodes if node is not ring.leader('k')), clients)

    @contextlib.contextmanager
    def checked(self, size, protocols):
        """Runs a client of each protocol on a new ring, and checks their history at the end."""
        with contextlib.closing(Ring(settings.binaries, size, storage='rocksdb')) as ring:
            clients = Clients(ring)
            with concurrent.futures.ThreadPoolExecutor(len(protocols)) as pool:
                runs = [pool.submit(clients.run, protocol(), self.choice.random()) for protocol in protocols]
                try:
                    clients.await_progress()
                    yield ring, clients
                finally: clients.is_over.set()
                for run in runs: run.result()
            keys = sorted({key for one in clients.history for key in one.appends})
            with redis.Redis(*ring.nodes[0].address) as reader:
                final = {key: value or b'' for key, value in zip(keys, reader.mget(keys), strict=True)}
        self.assertIsNone(problem(clients.history, final))

    def resize(self, ring, size):
        while len(ring.nodes) < size: ring.add().await_ready(120)
        while len(ring.nodes) > size: self.assertEqual(ring.remove(ring.nodes[-1], signal.SIGINT), 0)
        until(ring.settled, 120, 'the ring has settled')

    def kill(self, ring, node, clients):
        node.end(signal.SIGKILL)
        clients.await_progress()
        node.start(*ring.nodes).await_ready(120)
        until(ring.settled, 120, 'the ring has settled')

    def pause(self, ring, node, clients):
        before = clients.abandoned_count
        with stopped(node):
            clients.paused = node
            until(lambda: clients.abandoned_count > before, 60, 'a client gives up')
            progress = clients.done_count
            until(lambda: clients.done_count > progress + 100, 60, 'later writes')
            clients.paused = None
        clients.await_progress()
        until(ring.settled, 120, 'the ring has settled')


class Checker(unittest.TestCase):
    def test_it_finds_each_kind_of_fault(self):
        a, b = b'0' * 8, b'1' * 8

        def one(connection, began, appends=None, values=None, end=End.DONE):
            return Transaction(connection, appends or {}, list(values or ()), began, began + 0.5, end, values or {})
        self.assertIsNone(problem([one(1, 0, {'k': a}), one(1, 0, {'k': b}), one(2, 1, values={'k': a + b})], {'k': a + b}))
        for history, final in (
                ([one(1, 0, {'k': a}), one(1, 0, {'k': b})], {'k': b + a}),
                ([one(1, 0, values={'k': a}), one(1, 0, {'k': a})], {'k': a}),
                ([one(1, 0, {'k': a}), one(2, 1, values={'k': b''})], {'k': a}),
                ([one(1, 0, {'k': a}, end=End.ABANDONED), one(2, 1, {'k': b})], {'k': b + a}),
                ([one(1, 0, {'k': a, 'l': b}, end=End.UNKNOWN)], {'k': a}),
                ([one(1, 0, {'k': a}, end=End.REFUSED)], {'k': a}),
                ([one(1, 0, {'k': a})], {}), ([one(1, 0, {'k': a})], {'k': a + a})):
            self.assertIsNotNone(problem(history, final), history)
