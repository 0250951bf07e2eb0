"""Gives the master's machine each fault, and prints what clients see. scripts/bench degraded runs this in namespaces of its own."""
import argparse
import contextlib
import os
import signal
import statistics
import time

import processes
import settings

from .faults import HALF_BROKEN, dead
from .sites import MasterWatch, RedisSite, TorcSite
from .workload import Worker, direct

FAULTS = {'dead': dead} | HALF_BROKEN
WARM_SECONDS, GRACE_SECONDS, MEASURED_SECONDS = 1, 10, 10


def figures(workers, start):
    """The median and the 99th percentile after the grace period, the successes in it, and the longest wait for any reply."""
    requests = [request for worker in workers for request in worker.requests]
    late = [request for request in requests if request.start + request.seconds >= start + GRACE_SECONDS]
    waits = sorted(request.seconds * 1000 for request in late)
    done = sum(not request.error for request in late)
    return (f'{statistics.median(waits):.1f} / {waits[len(waits) * 99 // 100]:.0f} ms, {done / len(workers) / MEASURED_SECONDS:.0f}/s, '
            f'{len(late) - done} failed, longest {max(request.seconds for request in requests):.2f} s')


def trial(site, fault, stays):
    groups, watch = site.start_workers(), MasterWatch(site.sentinel)
    if stays and isinstance(site, TorcSite): groups['faulty node'] = [Worker(direct(site.victim.address))]
    workers = [worker for group in groups.values() for worker in group]
    time.sleep(WARM_SECONDS)
    with FAULTS[fault](site.machines, site.victim):
        start = time.monotonic()
        time.sleep(GRACE_SECONDS + MEASURED_SECONDS)
        for worker in workers: worker.is_over.set()
        watch.stop()
    for worker in workers: worker.stop()
    site.recover()
    with site.reader() as reader: lost = sum(len(worker.lost(reader)) for worker in workers)
    changes = ', '.join(f'{moment - start:.1f}' for moment, _ in watch.named[1:])
    return [f'new master after {changes} s' if changes else 'same master', f'{lost} lost',
            *(f'{name}: {figures(group, start)}' for name, group in groups.items())]


def main():
    parser = argparse.ArgumentParser('scripts/bench degraded', description=__doc__)
    parser.add_argument('-bin', default=settings.binaries, help='the folder of torc-node')
    parser.add_argument('-stores', default='3,5,redis', help='sizes of rings, or redis')
    parser.add_argument('-stay', action='store_true', help='adds a client that stays at the faulty node')
    parser.add_argument('faults', nargs='*', default=list(FAULTS), help=', '.join(FAULTS))
    options = parser.parse_args()
    if unknown := set(options.faults) - set(FAULTS): parser.error(f'no such fault: {", ".join(sorted(unknown))}')
    for number in (signal.SIGINT, signal.SIGTERM): signal.signal(number, processes.end_by_signal)
    for fault in options.faults:
        for store in options.stores.split(','):
            site = RedisSite(processes.newer_oracle('redis')) if store == 'redis' else TorcSite(os.path.abspath(options.bin), int(store))
            with contextlib.closing(site): print(fault, store, *trial(site, fault, options.stay), sep=' | ', flush=True)


if __name__ == '__main__': main()
