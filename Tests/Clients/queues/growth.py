"""What applications pay and gain when a ring grows: scripts/bench growth runs this."""
import argparse
import concurrent.futures
import contextlib
import os
import signal
import statistics

import processes

from . import library
from .cross_slot import HOT, MSET, benchmark, jobs_per_second

SET, GET = ['SET', 'key:__rand_int__', 'v' * 100], ['GET', 'key:__rand_int__']
MGET = ['MGET', *['key:__rand_int__'] * 10]
# The name, the command, connections, the pipeline, and requests.
LOADS = [('SET, pipeline 16', SET, 50, 16, 40_000), ('SET, pipeline 16', SET, 1, 16, 3_200),
         ('GET, pipeline 16', GET, 50, 16, 80_000), ('GET, pipeline 16', GET, 1, 16, 8_000),
         ('LPUSH, pipeline 16', ['LPUSH', 'list:__rand_int__', 'v' * 100], 50, 16, 24_000),
         ('MGET of 10', MGET, 50, 1, 5_000), ('MGET of 10', MGET, 1, 1, 600), ('MSET of 10', MSET, 50, 1, 3_000), ('MSET of 10', MSET, 1, 1, 200),
         ('a script on 3 hot keys', HOT, 50, 1, 4_000)]
CONNECTIONS_PER_NODE = 16
CAPACITY_REQUESTS = 36_000


def ring_of(binaries, count): return contextlib.closing(processes.Ring(binaries, count, '-fsync', 'always', storage='rocksdb'))


def follower(ring): return next(node for node in ring.nodes if node is not ring.leader('db0'))


def medians(runs, sides):
    """The sides take turns."""
    results = [[measure() for measure in sides] for _ in range(runs)]
    return [[statistics.median(values) for values in zip(*side, strict=True)] for side in zip(*results, strict=True)]


def in_order(order, ring, measure):
    def run():
        entry = follower(ring)
        entry.ask('CONFIG', 'SET', 'pipeline-order', order)
        return measure(ring, entry)
    return run


def print_speed(binaries, runs):
    with ring_of(binaries, 3) as three, ring_of(binaries, 5) as five:
        def sides(measure): return medians(runs, [in_order('strict', three, measure), in_order('strict', five, measure), in_order('per-key', five, measure)])

        print('| load | connections | three nodes: a second | CPU | five nodes: a second | CPU | five, `per-key`: a second | CPU |\n' + '|---' * 8 + '|')
        for name, *load in LOADS:
            results = sides(lambda ring, entry, load=load: benchmark(ring, entry, 0, *load))
            cells = [cell for rate, _, cpu in results for cell in (f'{rate:,.0f}', f'{cpu:,.0f} µs')]
            print('|', ' | '.join([name, str(load[1]), *cells]), '|', flush=True)
        for item in (item for item in library.ALL if item.name in ('Celery', 'RQ', 'BullMQ')):
            results = sides(lambda _, entry, item=item: jobs_per_second(entry, 0, item))
            print(f'| {item.name}, jobs that ran | |', ' '.join(f'{rate:,.0f} | |' for rate, in results), flush=True)


def busiest(ring, command):
    """The CPU of the busiest node and of all nodes for one request, in microseconds, with clients at every node."""
    before, share = [node.processor_seconds() for node in ring.nodes], CAPACITY_REQUESTS // len(ring.nodes)
    with concurrent.futures.ThreadPoolExecutor(len(ring.nodes)) as pool:
        list(pool.map(lambda entry: benchmark(ring, entry, 0, command, CONNECTIONS_PER_NODE, 1, share), ring.nodes))
    used = [(node.processor_seconds() - start) / CAPACITY_REQUESTS * 1e6 for node, start in zip(ring.nodes, before, strict=True)]
    return max(used), sum(used)


def print_capacity(binaries, runs):
    print('\n| nodes | SET: busiest node | all nodes | GET: busiest node | all nodes |\n' + '|---' * 5 + '|')
    for count in 3, 6, 12:
        with ring_of(binaries, count) as ring:
            results = medians(runs, [lambda command=command, ring=ring: busiest(ring, command) for command in (SET, GET)])
        print('|', ' | '.join([str(count), *(f'{cpu:,.0f} µs' for side in results for cpu in side)]), '|', flush=True)


def main():
    parser = argparse.ArgumentParser(prog='scripts/bench growth')
    parser.add_argument('binaries')
    parser.add_argument('-runs', type=int, default=3)
    parser.add_argument('-only', choices=['speed', 'capacity'])
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, processes.end_by_signal)
    for name, measure in ('speed', print_speed), ('capacity', print_capacity):
        if options.only in (None, name): measure(os.path.abspath(options.binaries), options.runs)


if __name__ == '__main__': main()
