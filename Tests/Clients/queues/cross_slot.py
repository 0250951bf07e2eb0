"""The speed of cross-slot transactions in database 0, beside the same work in database 1: scripts/bench cross-slot runs this."""
import argparse
import concurrent.futures
import contextlib
import dataclasses
import itertools
import os
import signal
import statistics
import time
import types

import processes
from caches.client import OK, Client, reference_ring
from wire import Errand, encode, exchange

from . import library
from .application import Application
from .routes import Direct

PUSH = "redis.call('lpush', KEYS[1], ARGV[1]) redis.call('incr', KEYS[2]) return redis.call('xadd', KEYS[3], '*', 'job', ARGV[1])"
MSET = ['MSET', *['key:__rand_int__', 'v' * 100] * 10]
HOT = ['EVAL', PUSH, '3', 'queue', 'count', 'events', 'v' * 100]
# The name, the command, connections, the pipeline, and requests.
LOADS = [('MSET of 10 random keys', MSET, 1, 1, 600), ('MSET of 10 random keys', MSET, 4, 1, 1500), ('MSET of 10 random keys', MSET, 50, 1, 5000),
         ('a script on 3 hot keys', HOT, 1, 1, 600), ('a script on 3 hot keys', HOT, 50, 1, 8000),
         ('LPUSH to random lists, pipeline 16', ['LPUSH', 'list:__rand_int__', 'v' * 100], 50, 16, 50_000)]
QUEUE_SECONDS = 4
# The last is too large to be atomic.
KEY_COUNTS = [1_000, 10_000, 100_000, 100_001]


def benchmark(ring, entry, database, command, connections, pipeline, count):
    """Requests a second, their 99th percentile in milliseconds, and the nodes' CPU for each in microseconds."""
    before = sum(node.processor_seconds() for node in ring.nodes)
    code, output, errors = processes.run(['redis-benchmark', '-h', processes.HOST, '-p', str(entry.port), '--dbnum', str(database), '--csv',
                                          '-r', '100000', '-c', str(connections), '-P', str(pipeline), '-n', str(count), *command], 120)
    if code: raise RuntimeError(errors or output)
    cells = output.strip().split('\n')[-1].split('","')
    return float(cells[-7]), float(cells[-2]), (sum(node.processor_seconds() for node in ring.nodes) - before) / count * 1e6


def jobs_per_second(entry, database, item):
    """With one producer that never pauses, and the library's usual workers."""
    entry.ask('FLUSHALL')
    store = types.SimpleNamespace(database=database, address=lambda role: entry.address)
    with contextlib.closing(Application(dataclasses.replace(item, rate=None), Direct(store), 1e6)) as application:
        processes.until(lambda: len(application.ran.events()) > 20, 60, application.last_words)
        before, began = len(application.ran.events()), time.monotonic()
        time.sleep(QUEUE_SECONDS)
        return [(len(application.ran.events()) - before) / (time.monotonic() - began)]


def large_mset(ring, entry, database, count):
    """Its seconds, and the longest wait of another client that reads random keys of that database meanwhile."""
    request = encode([b'MSET', *[word for number in range(count) for word in (b'key:%d' % number, b'v' * 100)]])
    writer, reader = (Client([node], database) for node in (entry, ring.nodes[-1]))
    writer.insist([('FLUSHDB',)]), reader.insist([('PING',)])
    with contextlib.closing(writer), contextlib.closing(reader), concurrent.futures.ThreadPoolExecutor(1) as pool:
        began, longest = time.monotonic(), 0
        write = pool.submit(lambda: (exchange([Errand(writer.link, [request], 1)], 120)[0], time.monotonic() - began))
        for number in itertools.takewhile(lambda _: not write.done(), itertools.count()):
            asked = time.monotonic()
            reader.insist([('GET', f'other:{number}')])
            longest = max(longest, time.monotonic() - asked)
        replies, seconds = write.result()
    if replies != [OK]: raise RuntimeError(replies)
    return seconds, longest


def medians(runs, measure):
    """For databases 0 and 1, which take turns."""
    results = [[measure(database) for database in (0, 1)] for _ in range(runs)]
    return [[statistics.median(values) for values in zip(*side, strict=True)] for side in zip(*results, strict=True)]


def main():
    parser = argparse.ArgumentParser(prog='scripts/bench cross-slot')
    parser.add_argument('binaries')
    parser.add_argument('-runs', type=int, default=3)
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, processes.end_by_signal)
    with contextlib.closing(reference_ring(os.path.abspath(options.binaries))) as ring:
        entry = next(node for node in ring.nodes if node is not ring.leader('db1'))
        print('| load | connections | database 0: a second | p99 | CPU | database 1: a second | p99 | CPU | ratio |\n' + '|---' * 9 + '|')
        for name, *load in LOADS:
            sides = medians(options.runs, lambda database, load=load: benchmark(ring, entry, database, *load))
            cells = [cell for rate, p99, cpu in sides for cell in (f'{rate:,.0f}', f'{p99:.1f} ms', f'{cpu:,.0f} µs')]
            print('|', ' | '.join([name, str(load[1]), *cells, f'{sides[0][0] / sides[1][0]:.2f}']), '|', flush=True)
        for item in (item for item in library.ALL if item.name in ('Celery', 'RQ', 'BullMQ')):
            (ours,), (theirs,) = medians(options.runs, lambda database, item=item: jobs_per_second(entry, database, item))
            print(f'| {item.name}, jobs that ran | | {ours:,.0f} | | | {theirs:,.0f} | | | {ours / theirs:.2f} |', flush=True)
        print('\n| keys of one MSET | database 0: time | others wait | database 1: time | others wait |\n' + '|---' * 5 + '|')
        for count in KEY_COUNTS:
            sides = medians(options.runs, lambda database, count=count: large_mset(ring, entry, database, count))
            print('|', ' | '.join([f'{count:,}', *(f'{seconds:.2f} s' for side in sides for seconds in side)]), '|', flush=True)


if __name__ == '__main__': main()
