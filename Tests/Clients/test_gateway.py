"""Gateways beside a ring of three on disk: what their clients see while members fail, and what else they serve."""
import contextlib
import json
import os
import signal
import socket
import threading
import time
import unittest
import urllib.request
from concurrent.futures import ThreadPoolExecutor

import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

import settings
from guarded import GuardedCase
from processes import HOST, Gateway, free_ports, leader_port, until
from sentinel_clients.rings import QuickCuttableRing
from test_secret import order
from wire import Link

OK = ('+', b'OK')


def client(node, database=0, **options):
    """Never sends a command twice, so a broken connection is an error."""
    return redis.Redis(HOST, node.port, database, retry=Retry(NoBackoff(), 0), socket_timeout=30, **options)


class Application:
    """Counts, queues and publishes through one gateway, and pops and listens through another, each on one connection."""

    def __init__(self, producer, worker):
        self.producer, self.worker, self.is_over = producer, worker, threading.Event()
        self.sent, self.popped, self.heard = {0: 0, 1: 0}, {0: [], 1: []}, []
        self.subscriber = client(worker).pubsub()
        self.subscriber.subscribe('news')
        assert self.subscriber.get_message(timeout=20)['type'] == 'subscribe'
        self.pool = ThreadPoolExecutor(5)
        self.tasks = [self.pool.submit(task, database) for task in (self.produce, self.work) for database in (0, 1)]
        self.tasks.append(self.pool.submit(self.listen))

    def produce(self, database):
        link = client(self.producer, database, single_connection_client=True)
        try:
            while not self.is_over.wait(0.002):
                number = link.incr('count')
                assert number == self.sent[database] + 1, f'INCR answered {number} after {self.sent[database]}'
                link.rpush('jobs', number)
                if database == 1: link.publish('news', number)
                self.sent[database] = number
        finally:
            link.rpush('jobs', 'end')
            if database == 1: link.publish('news', 'end')

    def work(self, database):
        link = client(self.worker, database, single_connection_client=True)
        while (job := link.blpop('jobs', 0)[1]) != b'end': self.popped[database].append(int(job))

    def listen(self):
        while (data := self.subscriber.get_message(timeout=30)['data']) != b'end': self.heard.append(int(data))

    def await_progress(self):
        """Raises what a thread has met."""
        goal = max(self.sent.values()) + 30
        until(lambda: min(map(len, self.popped.values())) >= goal or any(task.done() for task in self.tasks), 60, 'jobs are done')
        for task in self.tasks:
            if task.done(): task.result()

    def stop(self):
        self.is_over.set()
        for task in self.tasks: task.result(60)
        self.subscriber.close()


@unittest.skipUnless(settings.target == 'torc', 'about Torc')
class GatewayTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        unpaced = ['-transfer-rate', '0'] if settings.short else []
        cls.ring = QuickCuttableRing(settings.binaries, 3, '-fsync', 'always', *unpaced, storage='rocksdb')
        cls.addClassCleanup(cls.ring.close)

    def gateway(self, *flags):
        gateway = Gateway(self.ring.program, self.ring.folder, '-join', f'{HOST}:{self.ring.nodes[0].door.port}', *flags)
        self.addCleanup(gateway.end)
        return gateway.await_ready()

    def leader(self):
        slot = int(self.ring.nodes[0].ask('CLUSTER', 'KEYSLOT', 'db1')[1])
        port = leader_port(self.ring.nodes[0], slot)
        return next(node for node in self.ring.nodes if node.door.port == port)

    def others(self, victim): return [node for node in self.ring.nodes if node is not victim]

    @contextlib.contextmanager
    def killed(self, victim):
        victim.end()
        yield
        victim.start(*self.others(victim)).await_ready()

    @contextlib.contextmanager
    def replaced(self, victim):
        victim.end()
        yield
        os.rename(os.path.join(victim.folder, 'data'), os.path.join(victim.folder, 'lost'))
        victim.start(*self.others(victim)).await_ready(120)

    @contextlib.contextmanager
    def paused(self, victim):
        os.kill(victim.pid, signal.SIGSTOP)
        try: yield
        finally: os.kill(victim.pid, signal.SIGCONT)

    @contextlib.contextmanager
    def cut_off(self, victim):
        """From the other members only: the gateways still reach it, and must not believe it."""
        for other in self.others(victim): self.ring.cut(victim, other)
        try: yield
        finally: self.ring.heal()

    def test_failures_of_the_leader_break_no_connection_and_lose_nothing(self):
        application = Application(self.gateway(), self.gateway())
        try:
            for fault in (self.killed, self.paused, self.cut_off, self.replaced):
                application.await_progress()
                with fault(self.leader()): application.await_progress()
                self.ring.await_settled(120)
            application.await_progress()
        finally:
            application.stop()
        for database, count in application.sent.items(): self.assertEqual(application.popped[database], list(range(1, count + 1)))
        self.assertEqual(application.heard, application.popped[1])

    def test_serves_all_protocols_and_writes_no_file(self):
        gateway = self.gateway('-data', 'data')
        self.assertEqual(gateway.ask('SET', 'greeting', 'hello'), OK)
        with urllib.request.urlopen(f'http://{HOST}:{gateway.port}/kv/greeting', timeout=20) as reply:
            self.assertEqual(reply.read(), b'hello')
        with socket.create_connection(gateway.address, 20) as link, link.makefile('rb') as answers:
            link.sendall(b'{"type":"GET","key":"greeting"}\n')
            self.assertEqual(json.loads(answers.readline())['value'], 'hello')
        link = client(gateway, 2)
        self.assertEqual(link.pipeline().set('a', 1).incr('a').eval('return redis.call("GET", "a")', 0).execute(), [True, 2, b'2'])
        self.assertEqual((link.keys(), link.dbsize(), link.info()['role']), ([b'a'], 1, 'master'))
        self.assertEqual([node['id'] for node in gateway.status()['nodes']], ['n1', 'n2', 'n3'])
        for path in ('/', '/healthz', '/livez', '/metrics'):
            with urllib.request.urlopen(f'http://{HOST}:{gateway.port}{path}', timeout=20) as reply: self.assertEqual(reply.status, 200)
        self.assertEqual(sorted(os.listdir(gateway.folder)), ['log', 'out'])

    def test_commands_about_clients_users_and_events_reach_every_gateway(self):
        one, other = self.gateway('-id', 'app'), self.gateway('-id', 'app')
        worker = client(other, client_name='worker', single_connection_client=True)
        for node in (one, self.ring.nodes[0]): self.assertIn('worker', [row['name'] for row in client(node).client_list()])
        self.assertEqual(one.ask('CLIENT', 'KILL', 'ID', worker.client_id()), (':', b'1'))

        self.assertEqual(one.ask('ACL', 'SETUSER', 'anna', 'on', '>secret', '+@all'), OK)
        self.assertEqual(other.ask('AUTH', 'anna', 'secret'), OK)
        self.ring.nodes[0].ask('ACL', 'DELUSER', 'anna')
        self.assertIn(b'WRONGPASS', other.ask('AUTH', 'anna', 'secret')[1])

        with client(other).pubsub() as events:
            events.subscribe('__keyevent@0__:set')
            events.get_message(timeout=20)
            self.assertEqual(one.ask('CONFIG', 'SET', 'notify-keyspace-events', 'E$'), OK)
            self.addCleanup(self.ring.nodes[0].ask, 'CONFIG', 'SET', 'notify-keyspace-events', '')
            one.ask('SET', 'watched', '1')
            self.assertEqual(events.get_message(timeout=20)['data'], b'watched')

    def test_large_messages_pass_between_gateways(self):
        one, other = self.gateway(), self.gateway()
        with client(other).pubsub() as subscriber:
            subscriber.subscribe('large')
            subscriber.get_message(timeout=20)
            payload = os.urandom(5 << 20)
            self.assertEqual(client(one).publish('large', payload), 1)
            self.assertEqual(subscriber.get_message(timeout=20)['data'], payload)

    def test_members_count_gateways_and_forget_them(self):
        def counts(): return [node.get('gateways', 0) for node in self.ring.nodes[0].status()['nodes']]
        until(lambda: counts() == [0] * 3, 20, 'no gateway is left of other tests')
        gateways = [self.gateway() for _ in range(3)]
        until(lambda: counts() == [3] * 3, 20, counts)
        codes = [gateway.end(number) for gateway, number in zip(gateways, (signal.SIGINT, signal.SIGTERM, signal.SIGKILL), strict=True)]
        self.assertEqual(codes, [0, 0, -signal.SIGKILL])
        until(lambda: counts() == [0] * 3, 20, counts)
        self.assertEqual(len(self.ring.nodes[0].status()['nodes']), 3)


class GatewaySetupTests(GuardedCase):
    def setUp(self):
        super().setUp()
        self.ports = free_ports(4)

    def node(self): return super().node(self.ports.pop())

    def gateway(self, *flags):
        gateway = Gateway(os.path.join(settings.binaries, 'torc-node'), self.folder, *flags, port=self.ports.pop())
        self.addCleanup(gateway.end)
        return gateway

    def test_flags_that_make_no_sense_are_refused(self):
        self.assert_no_start(['-role', 'gateway'], 'name its nodes with -join')
        for flags in (['-redis-cluster'], ['-sentinel-addr', f'{HOST}:0']):
            self.assert_no_start(['-role', 'gateway', '-join', f'{HOST}:{self.ports[0]}', *flags], f'leave {flags[0]}')

    def test_waits_for_its_ring_and_serves_again_after_the_ring_was_away(self):
        node = self.node()
        gateway = self.gateway(*node.seed)
        until(lambda: 'no answer from' in gateway.log, 20, 'the gateway dials')
        node.start()
        self.assertEqual(gateway.await_ready().ask('SET', 'kept', '1'), OK)
        self.assertIn('ask one of its nodes', self.torc(gateway, 'FORGET', node.name, code=2))
        self.node().start('-storage', 'memory', '-join', f'{HOST}:{gateway.port}').await_log('it is a gateway')

        with contextlib.closing(Link(gateway.address)) as idle:
            idle.ask(b'PING')
            node.end()
            ended = time.monotonic()
            until(lambda: not idle.receive(), 20, 'a gateway without a ring closes its connections')
        until(lambda: time.monotonic() > ended + 2.5, 20, 'the ring counts as lost')
        node.start()
        until(lambda: gateway.log.count('serves ring') == 2, 20, lambda: gateway.log)
        self.assertEqual(gateway.ask('GET', 'kept'), ('$', b'1'))

    def test_a_gateway_that_starts_during_a_change_of_secret_catches_up(self):
        old, new = self.secret('old'), self.secret('new')
        node = self.node().start('-secret-file', old).await_ready()
        order(node, f'ADD {new.read_text().strip()}')
        gateway = self.gateway('-secret-file', old, *node.seed).await_ready()
        self.torc(node, 'secret', 'change', new)
        node.end()
        node.start('-secret-file', new).await_ready()
        until(lambda: node.metric('gateways') == 1, 20, lambda: gateway.log)

    def test_a_node_refuses_gateways_before_it_runs_out_of_descriptors(self):
        node = self.node().start('-storage', 'memory', starter=['prlimit', '--nofile=97']).await_ready()
        self.ports = free_ports(16)
        gateways = [self.gateway(*node.seed) for _ in range(16)]
        until(lambda: any('no file descriptors left' in gateway.log for gateway in gateways), 60, 'a gateway is refused')
        self.assertEqual(node.ask('PING'), ('+', b'PONG'))

    def test_needs_the_secret_and_follows_its_change(self):
        old, new = self.secret('old'), self.secret('new')
        first = self.node().start('-secret-file', old)
        self.settle([first, self.node().start('-secret-file', old, *first.seed)])
        stranger, gateway = self.gateway(*first.seed), self.gateway('-secret-file', old, *first.seed).await_ready()
        until(lambda: 'secret' in stranger.log.partition('refused')[2], 20, lambda: stranger.log)
        self.assertFalse(stranger.is_ready())
        self.assertEqual(gateway.ask('SET', 'key', '1'), OK)
        self.torc(first, 'secret', 'change', new)
        first.end()
        first.start('-secret-file', new).await_ready()
        until(lambda: first.metric('gateways') == 1, 20, 'the gateway dials with the new secret')
