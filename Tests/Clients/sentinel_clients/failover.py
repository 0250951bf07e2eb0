"""One failure of a ring's master while clients write."""
import contextlib
import itertools
import os
import signal
import time

import redis

from processes import Ring

from . import PROGRAMS, TRANSCRIPTIONS, Writer, haproxy, rings

REAL_CLIENTS = [*PROGRAMS, *haproxy.VARIANTS]


class Failover(contextlib.ExitStack):
    """Has a ring of its own, which starts sooner than a used one recovers. Leaving the context ends the ring and the clients."""

    def __init__(self, fault, database, layout='sharded'):
        super().__init__()
        self.fault, self.database, self.writers, self.proxies = fault, database, [], []
        # The proxies that cut links accept connections for a dead node, so the others would notice a kill a second late.
        self.ring = rings.start('-db0', layout, kind=rings.QuickCuttableRing if fault is Failover.cut else Ring, database=database)
        self.callback(self.ring.close)
        self.master = rings.await_whole(self.ring)
        self.others = [node for node in self.ring.nodes if node is not self.master]

    def start(self, names):
        """The master comes first in each client's list, so that the client has to get past it."""
        nodes = [self.master, *self.others]
        sentinels = [node.sentinel for node in nodes]
        for name in names:
            if name in haproxy.VARIANTS:
                self.proxies.append(haproxy.HAProxy(name, nodes, sentinels))
                self.callback(self.proxies[-1].end)
            else: self.add_writer(name, (PROGRAMS | TRANSCRIPTIONS)[name], sentinels)

    def add_writer(self, name, commands, sentinels=()):
        self.writers.append(Writer(name, commands, sentinels, self.database))
        self.callback(self.writers[-1].end)

    def run(self):
        """Causes the fault once all clients write, and returns when all write again."""
        for proxy in self.proxies:
            proxy.await_route(self.master)
            self.add_writer(proxy.name, proxy.client)
        for writer in self.writers: writer.await_writes(since=0)
        self.failed_at = time.time()
        self.fault(self)
        successor = rings.await_master(self.others)
        agreed_at = time.time()
        for writer in self.writers: writer.await_writes(since=agreed_at)
        for proxy in self.proxies:
            # At the usual interval it takes 9 s for the old master to lose its votes.
            if proxy.name == haproxy.QUICK: proxy.await_route(successor)

    def kill(self): self.master.end()

    def pause(self): os.kill(self.master.pid, signal.SIGSTOP)

    def cut(self):
        for other in self.others: self.ring.cut(self.master, other)

    def lost(self):
        """The keys that were acknowledged and are missing."""
        keys = [f'done:{writer.name}:{number}' for writer in self.writers for number, _ in writer.acknowledged()]
        with redis.Redis(*self.others[0].address, db=self.database, socket_timeout=20) as client:
            return [key for key, value in zip(keys, client.mget(keys)) if value is None]

    def longest_gap(self, writer):
        """The most seconds between two of its acknowledged writes since the fault."""
        times = [time for _, time in writer.acknowledged()]
        return max(later - earlier for earlier, later in itertools.pairwise(times) if later > self.failed_at)
