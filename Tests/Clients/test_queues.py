"""Job queues run their jobs while nodes fail. Only what a library promises is asked of it; scripts/measure-queues counts the rest."""
import os
import unittest

import settings
import targets
from queues import faults, library
from queues.sentinel_store import USUAL, SentinelStore
from queues.tally import Tally
from queues.torc_store import TorcStore
from queues.trial import Trial

RATE = 5


class Queues(unittest.TestCase):
    def check(self, store, plan):
        with Trial(store, library.ALL, RATE) as trial:
            trial.begin()
            trial.suffer(plan)
            tallies = trial.finish(Tally.lost_too_many, 120)
        for tally, application in zip(tallies, trial.applications):
            print(f'  {tally}', flush=True)
            with self.subTest(tally.library.name):
                self.assertFalse(tally.lost_too_many(), f'lost {tally.lost}; {application.last_words()}')
                self.assertFalse(tally.doubled_without_cause(), f'twice {tally.twice}; {application.last_words()}')
                if not tally.breaks: self.assertEqual(tally.restarts, 0, application.last_words())

    def check_ring(self, count, **more):
        self.check(TorcStore(settings.binaries, '-transfer-rate', '0', **more),
                   faults.plan(count, settings.seed, settings.amount((2, 3), (0, 6))))

    def test_the_manual_names_the_versions_that_are_tested(self):
        with open(os.path.join(settings.ROOT, 'docs', 'queues.md')) as file: page = file.read()
        self.assertEqual([item.name for item in library.ALL if f'| {item.name} | {item.version} |' not in page], [])

    @unittest.skipUnless(targets.is_torc(), 'about a ring')
    def test_where_other_nodes_fail_each_job_runs_once(self): self.check_ring(settings.amount(2, 12), spares_clients=True)

    @unittest.skipUnless(targets.is_torc(), 'about a ring')
    def test_where_their_own_nodes_fail_libraries_keep_their_promises(self): self.check_ring(settings.amount(3, 12))

    @unittest.skipIf(targets.is_torc() and settings.short, 'tests the test')
    def test_a_redis_that_never_fails_passes(self): self.check(SentinelStore(USUAL), [])

    @unittest.skipIf(targets.is_torc() and settings.short, 'tests the test')
    def test_a_redis_that_drops_a_job_and_doubles_one_is_found_out(self):
        def spoil(store, _):
            store.leader().ask('EVAL', "redis.call('SELECT', 1) redis.call('LSET', 'backlog', -1, 0)"
                                       " redis.call('LPUSH', 'queue:default', 0)", 0)
        with Trial(SentinelStore(USUAL), [item for item in library.ALL if item.module in ('with_list', 'with_backlog')], RATE) as trial:
            trial.begin()
            trial.suffer([(spoil, 0)])
            popped, unread = trial.finish(Tally.lost_too_many, 3)
        self.assertTrue(popped.doubled_without_cause())
        self.assertTrue(unread.lost_too_many())
