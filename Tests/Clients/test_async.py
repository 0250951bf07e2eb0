"""A database with durability=async beside one without, on three nodes with default flags."""
import os
import signal
import unittest

import redis

import settings
import targets
from processes import Node, Ring, until


@unittest.skipUnless(targets.is_torc(), 'Redis has no such setting')
class Async(unittest.TestCase):
    def client(self, node: Node, database: int) -> redis.Redis:
        return self.enterContext(redis.Redis(*node.address, db=database, socket_timeout=20, retry=None))

    def test_the_leader_answers_without_its_members_for_a_moment_and_a_kill_spares_what_wait_confirmed(self) -> None:
        ring = Ring(settings.binaries, 3, '-fsync', 'always', '-failover-after', '5s', storage='rocksdb')
        self.addCleanup(ring.close)
        ring.order('RING', 'db1.durability=async')
        others = cache = durable = None
        for node in ring.nodes:
            self.assertEqual(self.client(node, 1).pipeline(transaction=False).set('k', node.name).get('k').execute()[1], node.name.encode())

        def without_members(*calls: object) -> list:
            """What each call returns while the other nodes are frozen; None for an error."""
            results = []
            for node in others: os.kill(node.pid, signal.SIGSTOP)
            try:
                for call in calls:
                    try: results.append(call())
                    except redis.RedisError: results.append(None)
            finally:
                for node in others: os.kill(node.pid, signal.SIGCONT)
            return results

        def answers_early() -> bool:
            """An attempt that fails leaves the leader out of contact, and the lead may move."""
            nonlocal others, cache, durable
            ring.await_settled()
            leader = ring.leader('db1')
            others, cache, durable = [node for node in ring.nodes if node is not leader], self.client(leader, 1), self.client(leader, 0)
            durable.blpop(['nothing'], 0.2)  # The leader renews its contact only in a tick.
            return without_members(lambda: cache.set('k', 1), lambda: cache.get('k')) == [True, b'1']
        until(answers_early, 60, 'an early answer')
        # The first of these takes until its timeout, and by then the leader is out of contact.
        self.assertEqual(without_members(lambda: durable.set('{db1}k', 1), lambda: cache.set('k', 2)), [None, None])
        ring.await_settled()

        leader = ring.leader('db1')
        other = next(node for node in ring.nodes if node is not leader)
        cache, durable = self.client(other, 1), self.client(other, 0)
        for _ in range(100): cache.incr('confirmed')
        self.assertGreaterEqual(cache.wait(1, 20_000), 1)
        for _ in range(100): cache.incr('unconfirmed'), durable.incr('{db1}durable')
        ring.remove(leader, signal.SIGKILL)
        ring.await_led()
        self.assertEqual((cache.get('confirmed'), durable.get('{db1}durable')), (b'100', b'100'))
