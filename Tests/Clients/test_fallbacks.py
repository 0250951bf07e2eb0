"""No error makes a library fall back to commands that lose updates."""
import concurrent.futures
import os
import signal
import unittest

import redis

import settings
import targets
from applications.with_django import DjangoRedis
from processes import Ring, until


@unittest.skipUnless(targets.is_torc(), 'about a ring')
class DjangoIncrements(unittest.TestCase):
    WORKERS = 16

    def setUp(self):
        self.ring = Ring(settings.binaries, 3, storage='rocksdb')
        self.addCleanup(self.ring.close)
        self.leader = self.ring.leader('hits')
        self.node, self.other = (node for node in self.ring.nodes if node is not self.leader)
        self.cache = DjangoRedis('redis://{}:{}'.format(*self.node.address), {})
        self.cache.set('hits', 0, None)

    def test_those_that_a_failover_interrupts_raise_an_error_or_count(self):
        # Otherwise the calls would wait for the node's lease on its scripts, and never reach the old leader.
        self.assertEqual(self.node.ask('EVAL', 'return 1', 0)[0], ':')
        with concurrent.futures.ThreadPoolExecutor(self.WORKERS) as workers:
            os.kill(self.leader.pid, signal.SIGSTOP)
            calls = [workers.submit(self.cache.incr, 'hits') for _ in range(self.WORKERS)]
            until(lambda: f'cmdstat_eval:calls={self.WORKERS + 1},'.encode() in self.node.ask('INFO', 'commandstats')[1], 20, 'all have arrived')
            self.leader.end()
        numbers = [call.result() for call in calls if not isinstance(call.exception(), redis.ConnectionError)]
        self.assertEqual(sorted(numbers), list(range(1, len(numbers) + 1)))
        self.assertEqual(self.cache.get('hits'), len(numbers))

    def test_without_a_majority_they_get_no_error_reply(self):
        self.assertEqual([self.cache.incr('hits'), self.cache.incr('hits', ignore_key_check=True)], [1, 2])
        self.leader.end()
        self.other.end()
        for ignores_key in False, True, False:
            with self.assertRaises(redis.ConnectionError): self.cache.incr('hits', ignore_key_check=ignores_key)
        self.assertNotIn(b'cmdstat_exists', self.node.ask('INFO', 'commandstats')[1])
