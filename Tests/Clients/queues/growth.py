"""What applications pay and gain when a ring grows: scripts/bench growth runs this."""
import argparse
import concurrent.futures
import contextlib
import functools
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
# The name, the command, the pipeline, and requests.
CAPACITY_LOADS = [('GET', GET, 1, 36_000), ('SET', SET, 1, 36_000), ('GET, pipeline 16', GET, 16, 153_600),
                  ('SET, pipeline 16', SET, 16, 76_800), ('MSET of 10', MSET, 1, 9_600)]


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


def loop_seconds(node):
    with open(f'/proc/{node.pid}/task/{node.pid}/schedstat') as file: return int(file.read().split()[0]) / 1e9


def busiest(ring, command, pipeline, requests):
    """The CPU of the busiest event loop for one request of the ring, in microseconds, with clients at every node."""
    before, share = [loop_seconds(node) for node in ring.nodes], requests // len(ring.nodes)
    with concurrent.futures.ThreadPoolExecutor(len(ring.nodes)) as pool:
        list(pool.map(lambda entry: benchmark(ring, entry, 0, command, CONNECTIONS_PER_NODE, pipeline, share), ring.nodes))
    return [max(loop_seconds(node) - start for node, start in zip(ring.nodes, before, strict=True)) / requests * 1e6]


def print_capacity(binaries, runs):
    """Capacity is the busiest loop's CPU on three nodes, divided by that on the larger ring."""
    print('\n|', ' | '.join(['nodes', 'shards', *(name for name, *_ in CAPACITY_LOADS)]), '|\n' + '|---' * (len(CAPACITY_LOADS) + 2) + '|')
    with ring_of(binaries, 3) as three:
        for count in 4, 6, 12:
            with ring_of(binaries, count) as larger:
                larger.await_settled(300)
                cells = [count, larger.nodes[0].status()['ring']['shards']]
                for _, *load in CAPACITY_LOADS:
                    (small,), (large,) = medians(runs, [functools.partial(busiest, ring, *load) for ring in (three, larger)])
                    cells.append(f'{small / large:.2f}')
            print('|', ' | '.join(map(str, cells)), '|', flush=True)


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
