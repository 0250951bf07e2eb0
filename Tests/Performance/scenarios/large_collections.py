"""Measures large collections in database 1: what a step costs at each size, what others wait meanwhile, whether memory comes
back, and whether all is there after a join and a kill. docs/design/benchmarks.md says how stalls are timed."""
import argparse
import concurrent.futures
import contextlib
import itertools
import random
import re
import signal
import threading
import time
import traceback
from collections.abc import Callable, Iterable, Iterator
from typing import Any

import fillings
import processes
import turns
from bystander import Bystander
from fillings import FIELD_BYTES, KEY, member, score, text
from processes import Node
from tools import Failed
from wire import encode

from .harness import BadArgument, connect, positive, print_head, print_row

Words = list[bytes]
Step = Callable[[int], list[Words]]

SHORT = {'only': 'zset,ring', 'members': 1_000, 'jobs': 1_000, 'mib': 1, 'disk_mib': 1}
# By name, the commands of a step at the element of a number. They leave the size as it is, and the hash too.
SORTED_SET_STEPS = {
    'ZSCORE': lambda at: [[b'ZSCORE', KEY, member(at)]],
    'ZRANK': lambda at: [[b'ZRANK', KEY, member(at)]],
    'ZRANGE of one': lambda at: [[b'ZRANGE', KEY, b'%d' % at, b'%d' % at]],
    'ZREM and ZADD': lambda at: [[b'ZREM', KEY, member(at)], [b'ZADD', KEY, score(at), member(at)]],
}
QUEUE_STEPS = {
    'LINDEX': lambda at: [[b'LINDEX', KEY, b'%d' % at]],
    'LPOP and RPUSH': lambda at: [[b'LPOP', KEY], [b'RPUSH', KEY, text(at, 100)]],
}
HASH_STEPS = {
    'HGET': lambda at: [[b'HGET', KEY, member(at)]],
    'HDEL and HSET': lambda at: [[b'HDEL', KEY, member(at)], [b'HSET', KEY, member(at), text(at, FIELD_BYTES)]],
}
STEPS = 4_000
FAILOVER_ERROR = re.compile('-(TRYAGAIN|CLUSTERDOWN|UNAVAILABLE)')

options: argparse.Namespace


class Client:
    """Reads replies as they come, since some are too long to keep. No value has a line's end in it."""

    def __init__(self, node: Node) -> None:
        self.socket = connect(node, 1)
        self.file = self.socket.makefile('rb', 1 << 20)

    def head(self) -> bytes:
        if (line := self.file.readline())[:1] in (b'', b'-'): raise Failed(line.decode().strip() or 'the connection is closed')
        return line

    def reply(self) -> Any:
        line = self.head()
        if line[:1] == b'*': return [self.reply() for _ in range(int(line[1:]))]
        if line == b'$-1\r\n': raise Failed('an element is missing')
        return self.file.readline()[:-2] if line[:1] == b'$' else line[1:-2]

    def ask(self, *commands: Words) -> list[Any]:
        self.socket.sendall(b''.join(map(encode, commands)))
        return [self.reply() for _ in commands]

    def fill(self, commands: Iterable[Words]) -> None:
        """The next command is made while the node runs one."""
        self.socket.sendall(encode([b'PING']))
        for data in map(encode, commands):
            self.reply()
            self.socket.sendall(data)
        self.reply()

    def begin_array(self, command: Words, count: int) -> None:
        self.socket.sendall(encode(command))
        if (found := int(self.head()[1:])) != count: raise Failed(f'{found:,} elements, not {count:,}')

    def skim(self, command: Words, count: int) -> None:
        self.begin_array(command, count)
        lines = 2 * count
        while lines:
            if not (data := self.file.read1(1 << 20)): raise Failed(f'the reply ends {lines // 2:,} elements early')
            lines -= data.count(b'\n')

    def check_hash(self, count: int) -> None:
        self.begin_array([b'HGETALL', KEY], 2 * count)
        seen = bytearray(count)
        for _ in range(count):
            number = int(self.reply().split(b':')[1])
            seen[number] = self.reply() == text(number, FIELD_BYTES)
        if not all(seen): raise Failed(f'{seen.count(0):,} fields are missing or wrong')


def used(node: Node) -> int: return int(re.search(rb'used_memory_dataset:(\d+)', node.ask('INFO', 'memory')[1])[1])


@contextlib.contextmanager
def phase(name: str, node: Node) -> Iterator[None]:
    """Prints a row about the node."""
    bystander, watch, began = Bystander(node.address), turns.Turns(node), time.monotonic()
    try:
        yield
        seconds = time.monotonic() - began
        time.sleep(0.1)  # turns are written down every 50 ms
    finally: waits, errors = bystander.stop()
    lengths = watch.lengths_ms()
    percentiles = ' / '.join(f'{waits[int((len(waits) - 1) * part)]:.1f}' for part in (0.5, 0.99, 0.999, 1))
    print_row(name, f'{seconds:.1f}', f'{max(lengths):.1f}', f'{sum(length > 2 for length in lengths):,} of {len(lengths):,}',
              percentiles + (f' ({errors} errors)' if errors else ''), f'{used(node) >> 20:,} / {node.memory() >> 20:,}')


def heading(title: str) -> None:
    print()
    print_head(title, 's', 'longest turn, ms', 'turns above 2 ms', 'INCR of another client, ms: p50 / p99 / p99.9 / most',
               'MiB of data / resident')


def microseconds(node: Node, step: Step, size: int) -> float:
    """Of the loop's processor time for a step at a random place."""
    client, choice, before = Client(node), random.Random(size), node.processor_seconds()
    for _ in range(STEPS // 16): client.ask(*(command for _ in range(16) for command in step(choice.randrange(size))))
    return (node.processor_seconds() - before) * 1e6 / STEPS


def remove(node: Node) -> None:
    """Until memory has not fallen for three seconds."""
    Client(node).ask([b'DEL', KEY])
    least, since = used(node) + node.memory(), time.monotonic()
    while time.monotonic() < since + 3:
        time.sleep(0.25)
        if (now := used(node) + node.memory()) < least - (1 << 20): least, since = now, time.monotonic()


def ring_of(count: int, *flags: str, storage: str) -> contextlib.closing[processes.Ring]:
    return contextlib.closing(processes.Ring(options.bin, count, *flags, environment=turns.environment(), storage=storage))


def alone(title: str, count: int, filling: Callable[[range], Iterable[Words]], steps: dict[str, Step],
          read: Callable[[Client, int], None], *flags: str, storage: str = 'memory') -> None:
    heading(title)
    sizes, costs = [size for size in (1_000, 100_000, 1_000_000) if 2 * size <= count] + [count], []
    with ring_of(1, '-replicas', '1', *flags, storage=storage) as ring:
        node = ring.nodes[0]
        with phase('idle', node): time.sleep(1)
        for before, size in itertools.pairwise([0, *sizes]):
            with phase(f'filling to {size:,}', node): Client(node).fill(filling(range(before, size)))
            costs.append([f'{size:,}', *(f'{microseconds(node, step, size):.1f}' for step in steps.values())])
        with phase('reading it whole', node): read(Client(node), count)
        with phase('DEL, and 3 s after memory last fell', node): remove(node)
    print()
    print_head('µs of a step, by elements', *steps)
    for row in costs: print_row(*row)


def whole_range(verb: bytes) -> Callable[[Client, int], None]: return lambda client, count: client.skim([verb, KEY, b'0', b'-1'], count)


def fields(mib: int) -> int: return (mib << 20) // FIELD_BYTES


def sorted_set() -> None: alone('a sorted set', options.members, fillings.sorted_set, SORTED_SET_STEPS, whole_range(b'ZRANGE'))


def queue() -> None: alone('a list of jobs of 100 B', options.jobs, fillings.queue, QUEUE_STEPS, whole_range(b'LRANGE'))


def large_hash() -> None:
    room = f'{max(3 * options.mib, 128)}MiB'  # for the reply to HGETALL
    alone(f'a hash of {options.mib:,} MiB', fields(options.mib), fillings.large_hash, HASH_STEPS, Client.check_hash, '-output-buffer', room)


def bounded() -> None:
    alone(f'a hash of {options.disk_mib:,} MiB with -memory {options.memory}', fields(options.disk_mib), fillings.large_hash, HASH_STEPS,
          Client.check_hash, '-memory', options.memory, '-fsync', 'everysec', storage='rocksdb')


@contextlib.contextmanager
def growing(node: Node, numbers: Iterator[int]) -> Iterator[None]:
    """Adds the next fields to the hash meanwhile, each until it is acknowledged."""
    def add() -> None:
        client = Client(node)
        while not is_over.wait(0.001):
            number = next(numbers)
            processes.until(lambda: is_added(client, number), 60, 'a field is added')

    def is_added(client: Client, number: int) -> list[Any] | None:
        try: return client.ask(*fillings.large_hash([number]))
        except Failed as error:
            if not FAILOVER_ERROR.match(str(error)): raise
    is_over = threading.Event()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        adding = pool.submit(add)
        try: yield
        finally: is_over.set()
        adding.result()


def failover() -> None:
    heading(f'a hash of {options.disk_mib:,} MiB on a ring')
    count = fields(options.disk_mib)
    with ring_of(2, '-fsync', 'everysec', storage='rocksdb') as ring:
        leader, numbers = ring.leader('db1'), itertools.count(count)
        ring.order('MOVE', 'db1', leader.name)
        with phase('filling, on two nodes', leader): Client(leader).fill(fillings.large_hash(range(count)))
        with phase('a third joins', leader), growing(leader, numbers):
            joined = ring.add().await_ready(3600)
            ring.await_settled(3600)
        with phase('the leader is killed', joined), growing(joined, numbers):
            ring.remove(leader, signal.SIGKILL)
            ring.await_led()
        # What is checked is the copy that was taken while the hash grew.
        ring.order('MOVE', 'db1', joined.name)
        processes.until(lambda: ring.leader('db1') is joined, 120, 'the third node leads')
        with phase('reading it whole, at the third', joined): Client(joined).check_hash(next(numbers))
        with phase('DEL, and 3 s after memory last fell', joined): remove(joined)


SCENES = {'zset': sorted_set, 'queue': queue, 'hash': large_hash, 'memory': bounded, 'ring': failover}


def add_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument('-only', default=','.join(SCENES), help=f'some of {", ".join(SCENES)}, with commas')
    parser.add_argument('-members', type=positive, default=10_000_000, help='size of zset')
    parser.add_argument('-jobs', type=positive, default=1_000_000, help='size of queue')
    parser.add_argument('-mib', type=positive, default=1024, help='size of hash')
    parser.add_argument('-disk-mib', type=positive, default=256, help='size of the hash in memory and ring')
    parser.add_argument('-memory', default='64MiB', help='-memory of the node in memory')


def run(asked: argparse.Namespace) -> None:
    global options
    options, failed = asked, []
    if not set(options.only.split(',')) <= set(SCENES): raise BadArgument(f'-only: there are {", ".join(SCENES)}')
    for name in options.only.split(','):
        try: SCENES[name]()
        except (RuntimeError, OSError):
            traceback.print_exc()
            failed.append(name)
    if failed: raise Failed(f'failed: {", ".join(failed)}')
