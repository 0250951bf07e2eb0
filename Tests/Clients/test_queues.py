"""Job queues run their jobs while nodes fail. Only what a library promises is asked of it; scripts/bench queues counts the rest."""
import os
import sys
import time
import unittest

import redis
import rq

import processes
import settings
import targets
from proxy import Proxy
from queues import faults, library, report, summary
from queues.sentinel_store import USUAL, SentinelStore
from queues.tally import Tally
from queues.torc_store import BalancedTorcStore, GatewayStore
from queues.trial import Incident, Trial

RATE = 5
KINDS = [faults.KILL, faults.PAUSE, faults.REPLACE, faults.KILL_FOLLOWER]


def plan(count): return faults.plan(KINDS, count, settings.seed, settings.amount((2, 3), (0, 6)))


class Queues(unittest.TestCase):
    def run_trial(self, store, plan, is_awaited):
        """Each library's tally, with the end of its log."""
        with Trial(store, library.ALL, RATE) as trial:
            trial.begin()
            trial.suffer(plan)
            trial.stop_producing()
            tallies = trial.drain(is_awaited, 120)
        for tally in tallies: print(f'  {tally}', flush=True)
        return [(tally, application.last_words()) for tally, application in zip(tallies, trial.applications)]

    def check_promises(self, store, plan):
        for tally, log in self.run_trial(store, plan, Tally.lost_too_many):
            with self.subTest(tally.library.name):
                self.assertFalse(tally.lost_too_many(), f'lost {tally.lost}; {log}')
                self.assertFalse(tally.doubled_without_cause(), f'twice {tally.twice}; {log}')
                if not tally.breaks: self.assertEqual(tally.restarts, 0, log)

    def test_the_manual_names_the_versions_that_are_tested(self):
        with open(os.path.join(settings.ROOT, 'docs/using/queues.md')) as file: page = file.read()
        self.assertEqual([item.name for item in library.ALL if f'| {item.name} | {item.version} |' not in page], [])

    @unittest.skipUnless(targets.is_torc(), 'about a ring')
    def test_through_gateways_each_job_runs_once_and_no_call_breaks(self): self.check_gateways(database=1)

    @unittest.skipUnless(targets.is_torc(), 'about a ring')
    def test_the_same_holds_in_database_0(self): self.check_gateways(database=0)

    def check_gateways(self, database):
        store = GatewayStore(settings.binaries, '-transfer-rate', '0', database=database)
        for tally, log in self.run_trial(store, plan(settings.amount(2, 12)), lambda tally: tally.lost):
            with self.subTest(tally.library.name):
                self.assertFalse(tally.lost or tally.twice or tally.breaks or tally.failed or tally.restarts, f'{tally}; {log}')

    @unittest.skipUnless(targets.is_torc(), 'about a ring')
    def test_where_their_own_nodes_fail_libraries_keep_their_promises(self):
        self.check_promises(BalancedTorcStore(settings.binaries, '-transfer-rate', '0'), plan(settings.amount(3, 12)))

    @unittest.skipIf(targets.is_torc() and settings.short, 'tests the test')
    def test_a_redis_that_never_fails_passes(self): self.check_promises(SentinelStore(USUAL), [])

    @unittest.skipIf(targets.is_torc() and settings.short, 'tests the test')
    def test_a_redis_that_drops_a_job_and_doubles_one_is_found_out(self):
        def spoil(store, master, seconds):
            master.ask('EVAL', "redis.call('SELECT', 1) redis.call('LSET', 'backlog', -1, 0) redis.call('LPUSH', 'queue:default', 0)", 0)
        with Trial(SentinelStore(USUAL), [item for item in library.ALL if item.module in ('with_list', 'with_backlog')], RATE) as trial:
            trial.begin()
            trial.suffer([(faults.Fault('spoiled', spoil), 0)])
            trial.stop_producing()
            popped, unread = trial.drain(Tally.lost_too_many, 3)
        self.assertTrue(popped.doubled_without_cause())
        self.assertTrue(unread.lost_too_many())


class Figures(unittest.TestCase):
    """The arithmetic of scripts/bench queues."""

    first = Incident('killed', 3, began=10, whole=15, recovered=16)
    second = Incident('paused', 3, began=16.5, whole=25, recovered=26)

    def test_a_gap_counts_for_the_fault_in_which_it_ends(self):
        times = [1, 9.5, 11.5, 13, 14.5, 15.5, 22, 25.5]
        self.assertEqual([summary.longest_gap(times, incident) for incident in (self.first, self.second)], [2, 6.5])

    def test_a_job_that_is_lost_after_the_store_was_whole_counts_for_the_next_fault(self):
        self.assertEqual([summary.blamed([self.first, self.second], time).name for time in (9, 14, 15.5, 30)],
                         ['killed', 'killed', 'paused', 'paused'])

    def test_the_sign_test_is_two_sided(self):
        self.assertEqual([report.sign_test(*split) for split in ((0, 0), (3, 3), (8, 0), (1, 9))], [1, 1, 2 / 256, 22 / 1024])


@unittest.skipIf(settings.short, 'about RQ')
class RQRetryOnRedis(unittest.TestCase):
    """When RQ's `Retry` recovers a job after a lost reply. Each worker does the maintenance, empties the queue and ends.
    The tests change timestamps and delete keys where RQ would wait for minutes."""

    LOCK, STARTED = 'rq:clean_registries:default', 'rq:wip:default'
    # Without the thread that listens for commands: a worker that ends can wait a minute for it.
    WORKER = ('import sys, redis, rq; worker = rq.Worker("default", connection=redis.from_url(sys.argv[1])); '
              'worker.subscribe = lambda: None; worker.work(burst=True)')

    def start_server(self):
        server = processes.Redis()
        self.addCleanup(server.end)
        return server

    def setUp(self):
        self.address = self.start_server().address
        self.client = redis.Redis(*self.address, db=1)
        self.addCleanup(self.client.close)
        queue = rq.Queue(connection=self.client)
        self.job, self.taken = queue.enqueue('os.getpid', retry=rq.Retry(10)), queue.intermediate_queue

    def work(self, address=None):
        host, port = address or self.address
        processes.run([sys.executable, '-B', '-c', self.WORKER, f'redis://{host}:{port}/1'], 60)

    def work_and_lose_the_reply_that_creates(self, key):
        lost = []

        def change(reply):
            if lost or not self.client.exists(key): return reply
            lost.append(reply)
        proxy = Proxy(self.address, change)
        self.addCleanup(proxy.close)
        self.work(proxy.address)
        self.assertTrue(lost)

    def check_stranded(self):
        """The maintenance has not even begun to count its minute."""
        self.work()
        self.assertEqual((self.job.get_status(), self.taken.get_job_ids()), ('queued', [self.job.id]))
        self.assertIsNone(self.taken.get_first_seen(self.job.id))

    def check_runs_a_minute_later(self):
        self.work()
        self.assertEqual(self.job.get_status(), 'queued')
        self.assertTrue(self.client.set(self.taken.get_first_seen_key(self.job.id), time.time() - 61, xx=True))
        self.work()
        self.assertEqual(self.job.get_status(), 'finished')

    def test_a_job_whose_dequeue_reply_is_lost_runs_a_minute_later(self):
        self.work_and_lose_the_reply_that_creates(self.taken.key)
        self.check_runs_a_minute_later()

    def test_a_job_that_was_registered_as_started_waits_for_that_to_expire_first(self):
        self.work_and_lose_the_reply_that_creates(self.STARTED)
        self.check_stranded()
        self.client.zadd(self.STARTED, {self.client.zrange(self.STARTED, 0, 0)[0]: 1})
        self.check_runs_a_minute_later()

    def test_a_lost_reply_in_the_maintenance_stops_all_recovery_for_15_minutes(self):
        self.work_and_lose_the_reply_that_creates(self.taken.key)
        self.client.delete(self.taken.get_first_seen_key(self.job.id))
        self.work_and_lose_the_reply_that_creates(self.LOCK)
        self.check_stranded()
        self.assertGreater(self.client.ttl(self.LOCK), 800)
        self.client.delete(self.LOCK)
        self.check_runs_a_minute_later()


@unittest.skipUnless(targets.is_torc(), 'about a ring')
class RQRetryOnTorc(RQRetryOnRedis):
    def start_server(self):
        ring = processes.Ring(settings.binaries, 1)
        self.addCleanup(ring.close)
        return ring.nodes[0]
