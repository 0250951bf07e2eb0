"""A leader that is half broken, on three nodes with default flags."""

import contextlib
import json
import os
import signal
import threading
import unittest
import urllib.error
import urllib.request
from collections.abc import Iterator

import redis

import settings
from processes import HOST, Node, Ring, run, until
from test_write_costs import metric


def health(node: Node) -> str:
    try:
        with urllib.request.urlopen(f"http://{HOST}:{node.port}/healthz", timeout=10) as page:
            return page.read().decode()
    except urllib.error.HTTPError as error:
        with error:
            return error.read().decode()


@contextlib.contextmanager
def stopping(node: Node, stopped: float, running: float) -> Iterator[None]:
    """Stops and continues the process in turns of so many seconds."""
    is_over = threading.Event()

    def cycle() -> None:
        while not is_over.is_set():
            os.kill(node.pid, signal.SIGSTOP)
            is_over.wait(stopped)
            os.kill(node.pid, signal.SIGCONT)
            is_over.wait(running)

    thread = threading.Thread(target=cycle)
    thread.start()
    try:
        yield
    finally:
        is_over.set()
        thread.join()


@unittest.skipUnless(settings.target == "torc", "about Torc")
class DegradedLeader(unittest.TestCase):
    def setUp(self) -> None:
        self.ring = self.enterContext(contextlib.closing(Ring(settings.binaries, 3, "-fsync", "always", storage="rocksdb")))
        self.victim = self.ring.leader("key")
        self.ring.nodes.sort(key=lambda node: node is self.victim)
        self.client = self.enterContext(redis.Redis(*self.ring.nodes[0].address, socket_timeout=10))
        self.count = 0

    def leader_after_a_write(self) -> Node:
        self.count += 1
        self.assertEqual(self.client.incr("counter"), self.count)
        return self.ring.leader("key")

    def doctor(self) -> str:
        return run([os.path.join(settings.binaries, "torc"), "-server", f"{HOST}:{self.ring.nodes[0].port}", "doctor"], 60)[1]

    def test_throttled_leader_hands_over_says_why_and_returns(self) -> None:
        with stopping(self.victim, 0.35, 0.15):
            until(lambda: self.leader_after_a_write() is not self.victim, 30, "another node leads")
            until(lambda: "degraded: it answers the other nodes late" in health(self.victim), 30, "its health check fails")
            until(lambda: metric(self.victim, "torc_degraded") == 1, 30, "its metrics show it")
            name = self.victim.name
            summary = f"{name} is degraded: it answers the other nodes late. All keys are served."
            until(lambda: summary in json.dumps(self.ring.nodes[0].status()), 30, "STATUS names it")
            until(lambda: "check its network, CPU limit and swap" in self.doctor(), 30, "doctor says what to do")
            self.assertFalse(self.ring.settled())
            self.assertEqual([health(node) for node in self.ring.nodes[:2]], ["ok\n", "ok\n"])
        until(lambda: self.leader_after_a_write() is self.victim, 90, "it leads again")
        self.assertEqual(health(self.victim), "ok\n")
        self.ring.await_settled()
