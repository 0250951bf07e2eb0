"""Limits on time, which hold only on an idle machine: `scripts/bench deadlines` runs these.

The tests whose set-up they use check the same behaviour without a clock.
"""
import argparse
import contextlib
import os
import resource
import signal
import sys
import time
import unittest

import processes
import settings
import targets
import test_board
import test_direct_syncs
import test_hostile
import test_reach
import test_retries
import test_waiting
from cuts import CuttableRing
from processes import Ring, stopped, until
from stage import Stage
from wire import Link

sys.path.append(os.path.join(settings.ROOT, 'Tests', 'Performance'))
import usage

GO_REDIS_TIMEOUT, JEDIS_TIMEOUT = 3, 2


def check(what, value, limit, unit='s'):
    print(f'{what}: {value:.3g} {unit}, limit {limit:.3g}', flush=True)
    assert value < limit, f'{what} is over its limit'


def seconds(function, *arguments):
    began = time.monotonic()
    function(*arguments)
    return time.monotonic() - began


class Timeouts(unittest.TestCase):
    def test_blpop(self):
        with test_waiting.Scene(targets.addresses()) as scene:
            for timeout in (0.2, 3): check(f'BLPOP with a timeout of {timeout} s', seconds(scene.run, f'BLPOP a {timeout}'), timeout + 5)

    def test_wait(self):
        check('WAIT with a timeout of 0.2 s', seconds(targets.ring().nodes[0].ask, 'WAIT', 99, 200), 10)


class Outage(test_retries.Outage):
    def test_jedis(self):
        check('an error, before Jedis gives up', seconds(self.node.ask, 'INCR', self.dead), JEDIS_TIMEOUT)

    def test_go_redis(self):
        live, dead = f'INCR {self.live}', f'INCR {self.dead}'
        for name, lines, order in (('per-key', [dead, live], 'per-key'), ('strict', [live, dead, live], 'strict'),
                                   ('long', [live] + [dead, 'PUBLISH news x'] * 10, None),
                                   ('large', [live] + [f'HSET {self.dead} field {"v" * 1000}'] * 600, None)):
            check(f'a {name} pipeline, before go-redis gives up', seconds(self.go_redis_pipeline, lines, order), GO_REDIS_TIMEOUT)


class Faults(unittest.TestCase):
    def test_paused_node(self):
        ring = self.enterContext(contextlib.closing(Ring(settings.binaries, 3)))
        node = ring.nodes[0]
        with stopped(ring.nodes[2]):
            check('INFO clients beside a paused node', seconds(node.ask, 'INFO', 'clients'), 0.45)
            until(lambda: seconds(node.ask, 'CLIENT', 'LIST') < 0.25, 5, 'CLIENT LIST no longer waits for that node')

    def test_cut_off_node(self):
        ring = self.enterContext(contextlib.closing(CuttableRing(settings.binaries, 3, storage='rocksdb')))
        link = self.enterContext(contextlib.closing(Link(ring.nodes[0].address)))
        link.ask(b'PING')
        for other in ring.nodes[1:]: ring.cut(ring.nodes[0], other)
        check('a cut-off node closes its clients', seconds(until, lambda: test_reach.is_closed(link), 20, 'it closes the connection'), 5)


class Bystander(test_hostile.Hostile):
    def tearDown(self):
        super().tearDown()
        check(f"another client's longest wait in {self._testMethodName}", self.bystander.longest, 5)


class Waiters(unittest.TestCase):
    def test_cpu(self):
        def share(goal=0):
            """The share of a core that the nodes take in their quietest half second, or in the first that is below `goal`."""
            def taken(): return sum(node.processor_seconds() for node in targets.ring().nodes)
            shares = []
            while len(shares) < 30 and min(shares, default=1) >= goal:
                before = taken()
                time.sleep(0.5)
                shares.append((taken() - before) / 0.5)
            return min(shares)
        count = settings.amount(2_000, 10_000)
        with test_waiting.Scene(targets.addresses()) as scene:
            clients = [scene.client() for _ in range(count)]
            limit = 1.5 * share() + 0.005
            for number, client in enumerate(clients): client.send(f'BLPOP own{number} a {number % 2 * 600}')
            scene.await_blocked(count)
            check(f'CPU with {count:,} blocked clients, against as many idle ones', 100 * share(limit), 100 * limit, '%')


class OneSet(test_direct_syncs.DirectSyncs):
    """A slow request takes more wake-ups and system calls, since timers fire meanwhile. So the best of five rounds counts."""

    def setUp(self): self.test_all_nodes_sync_without_a_thread()

    def test_wakeups(self):
        pids = [node.pid for node in self.ring.nodes]

        def count():
            before = usage.of(pids)
            requests = self.send()
            return (usage.of(pids) - before).wakeups / requests
        check('one SET on three nodes', min(count() for _ in range(5)), 14, 'wake-ups')

    def test_system_calls(self):
        counts = [usage.system_calls([node.pid for node in self.ring.nodes], self.send) for _ in range(5)]
        if None in counts: self.skipTest('perf cannot trace system calls here')
        check('one SET on three nodes', min(counts), 36, 'system calls')


class Dashboard(test_board.Staged):
    def test_frame(self):
        def busy_seconds():
            return next(item['value'] for item in self.browser.devtools('Performance.getMetrics')['metrics'] if item['name'] == 'TaskDuration')
        stage = self.open(Stage(100), interval=1)
        self.browser.until_text('All 100')
        self.browser.devtools('Performance.enable', timeDomain='threadTicks')
        before = busy_seconds()
        stage.nodes['server7']['liveness'] = 'dead'
        stage.place()
        self.browser.run('''
            let frames = 0;
            return new Promise(done => {
                const count = () => { frames += 1; if (frames < 60) requestAnimationFrame(count); else done(); };
                count();
            });''')
        check('a frame of the dashboard with 100 nodes', (busy_seconds() - before) / 60 * 1000, 16, 'ms')


def main():
    parser = argparse.ArgumentParser('scripts/bench deadlines', description=__doc__)
    parser.add_argument('-bin', default=settings.binaries, help='the folder of torc-node')
    parser.add_argument('-short', action='store_true', help='small sizes')
    parser.add_argument('names', nargs='*', metavar='CLASS', help='only these classes of Tests/Clients/deadlines.py')
    options = parser.parse_args()
    settings.binaries, settings.short = os.path.abspath(options.bin), options.short
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP): signal.signal(number, processes.end_by_signal)
    resource.setrlimit(resource.RLIMIT_NOFILE, [resource.getrlimit(resource.RLIMIT_NOFILE)[1]] * 2)
    unittest.main(argv=[parser.prog, '-q', *options.names], warnings='ignore')


if __name__ == '__main__': main()
