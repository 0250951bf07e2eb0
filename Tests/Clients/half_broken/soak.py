"""Mixed load on a ring that has one fault after another. No acknowledged write may be lost, and memory, disk and descriptors must level off.
scripts/test-soak runs this in namespaces of its own."""
import argparse
import collections
import contextlib
import itertools
import os
import random
import signal
import statistics
import sys
import threading
import time

import processes
import settings

from .faults import HALF_BROKEN, stopping
from .mixed_load import MixedLoad
from .sites import TorcSite

# How much the last third of the run may exceed the second: a factor, and a constant for what comes in steps.
GROWTH_MAX = 1.1
SLACK = {'memory MiB': 8, 'disk MiB': 16, 'descriptors': 8}


@contextlib.contextmanager
def killed(_, node):
    node.end()
    yield
    node.start().await_ready()


@contextlib.contextmanager
def drained(_, node):
    node.ring.order('DRAIN', node.name)
    yield
    node.ring.order('UNDRAIN', node.name)


FAULTS = HALF_BROKEN | {'killed': killed, 'drained': drained, 'paused': lambda _, node: stopping(node, 60, 0),
                        'cut-off': lambda machines, node: machines.damaging(node.machine, bytes_max=0)}


def usage(node):
    disk = 0
    for root, _, names in os.walk(node.machine.disk):
        for name in names:
            with contextlib.suppress(FileNotFoundError): disk += os.stat(os.path.join(root, name)).st_blocks * 512
    return {'memory MiB': node.memory('RssAnon') / 2**20, 'disk MiB': disk / 2**20, 'descriptors': len(os.listdir(f'/proc/{node.pid}/fd'))}


def has_levelled_off(samples):
    """Prints the mean of each third of the run."""
    verdicts = []
    for (node, name), values in sorted(samples.items()):
        thirds = [statistics.mean(values[len(values) * part // 3:len(values) * (part + 1) // 3]) for part in range(3)]
        verdicts.append(thirds[2] <= thirds[1] * GROWTH_MAX + SLACK[name])
        print(node, name, *(f'{mean:.0f}' for mean in thirds), f'(at most {max(values):.0f})', '' if verdicts[-1] else 'STILL GROWING')
    return all(verdicts)


def round_of(site, load, fault, node, seconds):
    """Returns the longest wait of a checked client at a healthy node."""
    site.choose_victim(node)
    groups = site.start_workers()
    workers = [worker for group in groups.values() for worker in group]
    with FAULTS[fault](site.machines, node): time.sleep(seconds)
    for worker in workers: worker.stop()
    # Not until the ring has settled: a probation takes up to 80 s, and the next fault should meet it.
    processes.until(lambda: all(row['holds'] == row['targets'] and 'degraded' not in row for row in site.status()['nodes']), 120,
                    lambda: f'{node.name} recovers; {site.status()["summary"]}')
    with site.reader() as reader:
        for worker in workers:
            assert not (lost := worker.lost(reader)), f'{worker.name} has lost the jobs {lost}'
            worker.clear(reader)
        load.audit(reader)
    assert all(worker.acknowledged for worker in workers), 'a client got nothing done'
    return max(request.seconds for worker in groups['node'] + groups['gateway'] for request in worker.requests)


def soak(site, minutes, chance):
    """Only one node is ever killed, so that a leak has the whole run to show in the others."""
    mortal, nodes = site.victim, list(site.ring.nodes)
    samples, is_over, counts = collections.defaultdict(list), threading.Event(), collections.Counter()

    def sample():
        while not is_over.wait(5):
            for node in nodes:
                if node is not mortal:
                    for name, value in usage(node).items(): samples[node.name, name].append(value)

    threading.Thread(target=sample, daemon=True).start()
    end = time.monotonic() + minutes * 60
    with contextlib.closing(MixedLoad([node.address for node in nodes] + [site.gateway.address])) as load:
        for fault in itertools.chain.from_iterable(chance.sample(list(FAULTS), len(FAULTS)) for _ in itertools.count()):
            if time.monotonic() > end: break
            node = mortal if fault == 'killed' else chance.choice([site.ring.leader('db0'), *nodes])
            print(f'{fault} {node.name}: ', end='', flush=True)
            print(f'longest wait {round_of(site, load, fault, node, chance.uniform(5, 25)):.2f} s', flush=True)
            counts[fault] += 1
    is_over.set()
    site.ring.await_settled(180)
    print(f'{counts.total()} faults, {load.done} requests of the mixed load answered, {load.failed} failed')
    return has_levelled_off(samples)


def main():
    parser = argparse.ArgumentParser('scripts/test-soak', description=__doc__)
    parser.add_argument('-bin', default=settings.binaries, help='the folder of torc-node')
    parser.add_argument('-minutes', type=float, default=60)
    parser.add_argument('-nodes', type=int, default=3)
    parser.add_argument('-seed', type=int, default=random.randrange(10**9))
    options = parser.parse_args()
    for number in (signal.SIGINT, signal.SIGTERM): signal.signal(number, processes.end_by_signal)
    print(f'seed {options.seed}', flush=True)
    with contextlib.closing(TorcSite(os.path.abspath(options.bin), options.nodes, fragile_disks=options.nodes)) as site:
        return 0 if soak(site, options.minutes, random.Random(options.seed)) else 1


if __name__ == '__main__': sys.exit(main())
