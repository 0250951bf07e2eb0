"""Sentinel clients go on writing, and lose nothing that was acknowledged, when their master is killed, paused or cut off."""
import time
import unittest

import settings
from processes import HOST, until
from queues.sentinel_store import Configured
from sentinel_clients import TRANSCRIPTIONS, Writer, haproxy, rings
from sentinel_clients.failover import REAL_CLIENTS, Failover
from sentinel_clients.transcribed import stackexchange
from wire import CLOSED, Errand, Link, exchange

CLIENTS = [*REAL_CLIENTS, *TRANSCRIPTIONS]


class FailoverCases:
    def prepare(self, fault): return self.enterContext(Failover(fault, self.database))

    def check(self, failover, names=CLIENTS):
        failover.start(names)
        failover.run()
        self.assertEqual(failover.lost(), [])

    def test_master_is_killed(self): self.check(self.prepare(Failover.kill))

    def test_master_is_paused(self): self.check(self.prepare(Failover.pause))

    def test_master_is_cut_off(self):
        failover = self.prepare(Failover.cut)
        master = failover.master
        subscriber = Link(master.sentinel.address)
        self.addCleanup(subscriber.close)
        subscriber.ask(b'SUBSCRIBE', b'+reset-master')
        self.check(failover)
        *resets, end = exchange([Errand(subscriber, [], 10)], 30)[0]
        self.assertIn(b'master mymaster ', b''.join(resets))
        self.assertEqual(end, CLOSED)
        self.assertIsNone(rings.named(master))
        self.assertEqual(master.sentinel.ask('SENTINEL', 'REPLICAS', 'mymaster')[0], 'closed')
        self.assertEqual(master.sentinel.ask('SENTINEL', 'MASTERS'), ('*', []))
        self.assertRegex(master.sentinel.ask('SENTINEL', 'CKQUORUM', 'mymaster')[1], b'^NOQUORUM')


@unittest.skipUnless(settings.target == 'torc', 'it is about a ring')
class Database1Tests(FailoverCases, unittest.TestCase):
    database = 1


@unittest.skipUnless(settings.target == 'torc', 'it is about a ring')
class Database0Tests(FailoverCases, unittest.TestCase):
    database = 0

    @unittest.skipIf(settings.short, 'the slowest fault: database 1 has it')
    def test_master_is_paused(self): super().test_master_is_paused()


@unittest.skipUnless(settings.target == 'torc', 'it is about a ring')
class SingleDatabase0Tests(unittest.TestCase):
    def test_clients_that_need_a_single_redis_run_unchanged(self):
        failover = self.enterContext(Failover(Failover.kill, 0, layout='single'))
        self.assertEqual(stackexchange.default_server_type(failover.master.address), 'standalone')
        self.check_queues(failover)

    def test_celery_and_sidekiq_run_in_a_sharded_database_0_too(self): self.check_queues(self.enterContext(Failover(Failover.kill, 0)))

    def check_queues(self, failover):
        failover.start(['celery', 'sidekiq'])
        failover.run()
        self.assertEqual(failover.lost(), [])
        for writer in failover.writers: self.assertNotIn('CROSSSLOT', writer.log())
        until(lambda: failover.others[0].ask('SCARD', 'processes') == (':', b'1'), 30, "Sidekiq's heartbeat is stored")


class RealSentinelTests(unittest.TestCase):
    """The transcriptions and HAProxy's configuration work with Redis and its Sentinel too."""

    def start(self, lines, *options):
        server = Configured(lines, *options)
        self.addCleanup(server.end)
        return server

    def test_master_is_killed(self):
        master = self.start(['repl-diskless-sync-delay 0'])
        replica = self.start([f'replicaof {HOST} {master.port}'])
        self.start([f'replicaof {HOST} {master.port}', 'replica-priority 0'])
        until(lambda: master.info().count(b'state=online') == 2, 60, 'the replicas are online')
        sentinels = [self.start([f'sentinel monitor mymaster {HOST} {master.port} 1'], '--sentinel') for _ in range(3)]
        proxy = haproxy.HAProxy(haproxy.QUICK, [master, replica], sentinels)
        self.addCleanup(proxy.end)
        until(lambda: all(b'slaves=2,sentinels=3' in sentinel.info() for sentinel in sentinels), 60, 'the sentinels know each other')
        proxy.await_route(master)
        self.assertEqual(stackexchange.default_server_type(master.address), 'standalone')
        writers = [Writer(name, commands, sentinels, 1) for name, commands in (TRANSCRIPTIONS | {proxy.name: proxy.client}).items()]
        for writer in writers: self.addCleanup(writer.end)
        for writer in writers: writer.await_writes(since=0)

        master.end()
        killed_at = time.time()
        # Only one sentinel notices, and only now: no vote is split, and a busy machine causes no early failover.
        sentinels[0].ask('SENTINEL', 'SET', 'mymaster', 'down-after-milliseconds', 1000, 'failover-timeout', 10_000)
        for writer in writers: writer.await_writes(since=killed_at)
        proxy.await_route(replica)
