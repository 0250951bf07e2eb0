"""Measures three nodes on disk that hold more data than -memory.

Each case has a ring of its own. Its phases: the keys are written (fill), read and overwritten in random order (read, overwrite),
and read again after a kill -9 of all nodes; in the case `expire` they all run out at once after the filling instead. Meanwhile a
bystander reads one hot key of the same database every 2 ms. All clients use one node.

The exit code is 1 if a node's resident memory passed its bound, or if a key was lost.
"""
import argparse
import itertools
import os
import random
import re
import signal
import time
import urllib.request
from collections.abc import Sequence
from multiprocessing.queues import Queue
from multiprocessing.synchronize import Event
from typing import BinaryIO

from processes import HOST, Node, Ring, until
from tools import Failed
from wire import encode

from .harness import FORK, ReferenceRing, connect, positive, print_head, print_row, reset_peak

SHORT = {'mb': 2, 'cases': ['ttl'], 'databases': [1], 'seconds': 1}
CASES = ['ttl', 'plain', 'expire']
NOISE = os.urandom(1 << 24)

options: argparse.Namespace
problems: list[str] = []


def add_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument('-memory', default='100MiB', help='-memory of each node')
    parser.add_argument('-mb', type=positive, default=400, help='megabytes of values')
    parser.add_argument('-value', type=positive, default=1_000, help='bytes of each value')
    parser.add_argument('-cases', nargs='+', choices=CASES, default=CASES, help='with a ttl of an hour, without, with one that runs out')
    parser.add_argument('-databases', nargs='+', type=int, default=[0, 1])
    parser.add_argument('-clients', type=positive, default=4)
    parser.add_argument('-pipeline', type=positive, default=100, help='commands that each client sends before it reads their replies')
    parser.add_argument('-seconds', type=positive, default=10, help='length of each read and overwrite phase')
    parser.add_argument('-expiry', type=positive, default=60, help='seconds from the start of the case `expire` until all its keys run out')
    parser.add_argument('-patience', type=positive, default=600, help='seconds that a phase may take')


def key(index: int) -> bytes: return b'key:%010d' % index


def value(index: int) -> bytes:
    """Bytes that do not compress."""
    start = index * 1_000_003 % (len(NOISE) - options.value)
    return NOISE[start:start + options.value]


def reply(file: BinaryIO) -> bytes:
    line = file.readline()
    if not line: raise OSError('the connection is closed')
    return file.read(int(line[1:]) + 2)[:-2] if line[:1] == b'$' and line[1:2] != b'-' else line


def metric(node: Node, name: str) -> int:
    with urllib.request.urlopen(f'http://{HOST}:{node.port}/metrics', timeout=60) as response:
        return int(re.search(rf'^{name} (\d+)$', response.read().decode(), re.MULTILINE)[1])


def client(node: Node, database: int, indices: Sequence[int], ttl: list[bytes] | None, end: float, results: Queue) -> None:
    """Reads if `ttl` is None. Sends again what is refused. Reports when replies came and how many, refusals, and wrong values."""
    link = connect(node, database)
    file = link.makefile('rb')
    done, refused, wrong = [], 0, 0
    for start in range(0, len(indices), options.pipeline):
        todo = indices[start:start + options.pipeline]
        while todo and time.monotonic() < end:
            link.sendall(b''.join(encode([b'GET', key(i)] if ttl is None else [b'SET', key(i), value(i), *ttl]) for i in todo))
            replies = [(index, reply(file)) for index in todo]
            failed = [index for index, text in replies if text != value(index) and text[:1] == b'-']
            if ttl is None: wrong += sum(text != value(index) for index, text in replies) - len(failed)
            if len(failed) < len(todo): done.append((time.monotonic(), len(todo) - len(failed)))
            todo, refused = failed, refused + len(failed)
    results.put((done, refused, wrong))


def bystander(node: Node, database: int, stop: Event, results: Queue) -> None:
    link = connect(node, database)
    file = link.makefile('rb')
    waits = []
    while not stop.wait(0.002):
        begin = time.monotonic()
        link.sendall(encode([b'GET', b'hot']))
        reply(file)
        waits.append(time.monotonic() - begin)
    results.put(sorted(waits) or [0])


class Phase:
    """Watches the bystander and the nodes' memory, and prints a row at the end."""

    def __init__(self, ring: Ring, database: int, case: str, name: str) -> None:
        self.ring, self.database, self.title = ring, database, f'{case} | {database} | {name}'
        self.rate = self.pause = self.refused = ''

    def blocking(self) -> int: return sum(metric(node, 'torc_disk_blocking_lookups_total') for node in self.ring.nodes)

    def __enter__(self) -> 'Phase':
        self.stop, self.waits = FORK.Event(), FORK.Queue()
        self.before, self.begin = self.blocking(), time.monotonic()
        FORK.Process(target=bystander, args=(self.ring.nodes[0], self.database, self.stop, self.waits), daemon=True).start()
        return self

    def load(self, indices: Sequence[int], ttl: list[bytes] | None, seconds: float) -> int:
        results = FORK.Queue()
        for part in range(options.clients):
            arguments = (self.ring.nodes[0], self.database, indices[part::options.clients], ttl, self.begin + seconds, results)
            FORK.Process(target=client, args=arguments, daemon=True).start()
        parts = [results.get(timeout=seconds + 300) for _ in range(options.clients)]
        done = sorted(item for part in parts for item in part[0])
        times = [self.begin] + [at for at, _ in done]
        count = sum(count for _, count in done)
        self.rate = f'{count / (time.monotonic() - self.begin):,.0f}'
        self.pause = f'{1000 * max((b - a for a, b in itertools.pairwise(times)), default=seconds):,.0f} ms'
        self.refused = f'{sum(part[1] for part in parts):,}'
        if wrong := sum(part[2] for part in parts): problems.append(f'{self.title}: {wrong} keys are missing or wrong')
        return count

    def __exit__(self, kind: object, error: BaseException | None, trace: object) -> None:
        self.stop.set()
        if error: return
        took, waits = time.monotonic() - self.begin, self.waits.get(timeout=150)
        peak, bound = max(node.memory('VmHWM') for node in self.ring.nodes), metric(self.ring.nodes[0], 'torc_memory_limit_bytes')
        if peak > bound: problems.append(f'{self.title}: {peak >> 20} MiB resident, the bound is {bound >> 20} MiB')
        for node in self.ring.nodes: reset_peak(node)
        print_row(self.title, f'{took:.0f} s', self.rate, self.pause, self.refused, f'{1000 * waits[len(waits) * 99 // 100]:.1f} ms',
                  f'{1000 * waits[-1]:,.0f} ms', f'{self.blocking() - self.before:,}', f'{peak >> 20} MiB', f'{database_mib(self.ring):,} MiB')


def database_mib(ring: Ring) -> int:
    size = 0
    for folder, _, names in os.walk(os.path.join(ring.nodes[0].folder, 'data', 'db')):
        for name in names:
            try: size += os.path.getsize(os.path.join(folder, name))
            except OSError: pass  # merged away meanwhile
    return size >> 20


def measure(case: str, database: int) -> None:
    ring = ReferenceRing(3, '-memory', options.memory)
    indices = range((options.mb * 1_000_000) // options.value)
    deadline = int(time.time()) + options.expiry
    ttl = {'ttl': [b'EX', b'3600'], 'plain': [], 'expire': [b'EXAT', b'%d' % deadline]}[case]
    with ring:
        with Phase(ring, database, case, 'fill') as phase:
            if phase.load(indices, ttl, options.patience) < len(indices): raise Failed(f'not filled in {options.patience} s')
        if case == 'expire':
            if time.time() > deadline: raise Failed('the keys ran out during the filling: raise -expiry')
            time.sleep(deadline - time.time())
            with Phase(ring, database, case, 'expire') as phase:
                until(lambda: time.sleep(0.2) or not any(row['keys'] for row in ring.nodes[0].status()['nodes']), options.patience,
                      'all keys are removed')
                phase.rate = f'{len(indices) / (time.monotonic() - phase.begin):,.0f}'
            with Phase(ring, database, case, 'disk comes back'):
                until(lambda: database_mib(ring) < options.mb // 10, options.patience, 'nine tenths of the disk are back')
            return
        shuffled = random.Random(1).sample(indices, len(indices))
        with Phase(ring, database, case, 'read') as phase: phase.load(shuffled, None, options.seconds)
        with Phase(ring, database, case, 'overwrite') as phase: phase.load(shuffled[::-1] * 3, ttl, options.seconds)
        for node in ring.nodes: node.end(signal.SIGKILL)
        for node in ring.nodes: node.start()
        for node in ring.nodes: node.await_ready(options.patience)
        ring.await_settled(options.patience)
        with Phase(ring, database, case, 'restart, read') as phase: phase.load(shuffled, None, options.seconds)


def run(asked: argparse.Namespace) -> None:
    global options
    options = asked
    print_head('case', 'database', 'phase', 'took', 'keys a second', 'longest pause', 'refused', 'bystander: p99', 'longest',
               'reads on the loop', 'peak resident', 'RocksDB')
    for case in options.cases:
        for database in options.databases: measure(case, database)
    if problems: raise Failed('; '.join(problems))
