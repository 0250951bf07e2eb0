"""Measures how long writes to one large slot pause.

Fills the slot on a ring of two. Then, while -rate SETs a second overwrite keys all over it: nothing happens (quiet), a third node
joins and takes a copy (join), the slot's leader is killed (kill), and with -back it starts again (back). At the end every
acknowledged write is read and the keys are counted; the exit code is 1 where something is lost.

Takes up to five times -mib of disk. SIGTERM ends the run early, and prints the figures so far.
"""
import argparse
import array
import collections
import itertools
import math
import os
import random
import select
import shutil
import signal
import socket
import sys
import tempfile
import time
from collections.abc import Callable, Sequence
from multiprocessing.connection import Connection

from processes import Node
from tools import Failed
from wire import encode

from .harness import FORK, SLOTS, BadArgument, JoinedRing, ask_json, connect, peak_mib, positive, status_of, wait_for

SHORT = {'mib': 2, 'rate': 200, 'quiet': 1, 'back': True}
NUMBER_BYTES = 12
CONNECTIONS = 8
UNANSWERED_MAX = 2048  # of one connection: beyond, writes that are due are left out, and counted
NOISE_BYTES = 1 << 24

Failure = tuple[float, bytes]  # when a write ended without an acknowledgement, and why
Phase = tuple[str, float, float]  # name, start and end


def add_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument('-mib', type=positive, default=1024, help='size of all values')
    parser.add_argument('-value', type=int, default=1024, help=f'bytes of one value, at least {NUMBER_BYTES}')
    parser.add_argument('-ballast', type=int, default=0, help='bytes of a value beside each key that is only filled: fewer keys make -mib')
    parser.add_argument('-database', type=int, default=1, choices=range(1, 256), metavar='1..255')
    parser.add_argument('-tag', help='keys of database 0 with this tag, instead of a database')
    parser.add_argument('-ttl', type=int, help='TTL of the keys in seconds; must be longer than the run')
    parser.add_argument('-rate', type=positive, default=5000, help='writes a second')
    parser.add_argument('-memory', default='2GiB', help='-memory of each node')
    parser.add_argument('-flags', default='', help='for every node, as "-transfer-rate 64MiB"')
    parser.add_argument('-quiet', type=float, default=15, help='seconds before the join, and after the kill')
    parser.add_argument('-back', action='store_true', help='the killed node starts again')
    parser.add_argument('-patience', type=float, default=3600, help='seconds that a join or a start may take')
    parser.add_argument('-folder', help='parent of the data folders')
    parser.add_argument('-logs', help='folder to which the logs of the nodes are copied')


class Slot:
    """The keys and values of the slot, and the order in which they are overwritten."""

    def __init__(self, options: argparse.Namespace) -> None:
        if not NUMBER_BYTES <= options.value <= options.mib << 20:
            raise BadArgument(f'-value: at least {NUMBER_BYTES}, and no more than -mib')
        self.options = options
        self.count = (options.mib << 20) // (options.value + options.ballast)
        self.keys_per_index = 2 if options.ballast else 1
        # Writes of one key must not overtake each other, or the check would not know which is the last.
        if self.count < 10 * options.rate: raise BadArgument('-mib: too few keys, there must be ten times -rate')
        self.stride = next(step for step in range(int(self.count * 0.618), self.count) if math.gcd(step, self.count) == 1)
        self.prefix = b'{%b}' % options.tag.encode() if options.tag else b''
        self.noise = random.randbytes(NOISE_BYTES + options.value + options.ballast)
        expiry = encode([b'EX', b'%d' % options.ttl])[4:] if options.ttl else b''
        self.form = b'*%d\r\n$3\r\nSET\r\n$%d\r\n%%b\r\n$%d\r\n%%b\r\n%b' % (5 if expiry else 3, len(self.key(0)), options.value, expiry)

    def key(self, index: int) -> bytes: return b'%bk%010d' % (self.prefix, index)

    def value(self, index: int, number: int) -> bytes:
        """The number of its write (0: the filling), and bytes that do not compress."""
        start = (index + number) * 1_000_003 % NOISE_BYTES
        return b'%0*d%b' % (NUMBER_BYTES, number, self.noise[start:start + self.options.value - NUMBER_BYTES])

    def write(self, index: int, number: int) -> bytes: return self.form % (self.key(index), self.value(index, number))

    def ballast(self, index: int) -> bytes:
        start, size = index * 1_000_003 % NOISE_BYTES, self.options.ballast
        return encode([b'SET', self.key(index) + b'+', self.noise[start:start + size]]) if size else b''

    def index_of(self, number: int) -> int:
        """The key of that write: far from the last one, and none twice before all had their turn."""
        return number * self.stride % self.count

    def connect(self, node: Node) -> socket.socket: return connect(node, None if self.options.tag else self.options.database)

    def leader(self, nodes: list[Node]) -> Node:
        """Database n lives in the slot of the key `db<n>`."""
        answer = ask_json(living(nodes)[0], type='GET', key=self.options.tag or f'db{self.options.database}')
        return next(node for node in nodes if node.name == answer['node'])


def living(nodes: list[Node]) -> list[Node]: return [node for node in nodes if node.is_alive()]


def is_settled(nodes: list[Node]) -> bool:
    if not all(node.is_ready() for node in nodes): return False
    status = status_of(nodes[0])
    return not status['waiting'] and sum(node['leads'] or 0 for node in status['nodes']) == SLOTS and all(
        node['holds'] == SLOTS for node in status['nodes'])


def fill(slot: Slot, leader: Node) -> None:
    """What is refused is sent again."""
    step = max(1, min(1000, (1 << 20) // (slot.options.value + slot.options.ballast)))
    links = [(link, link.makefile('rb')) for link in (slot.connect(leader) for _ in range(4))]
    todo = collections.deque(range(start, min(start + step, slot.count)) for start in range(0, slot.count, step))
    sent, advanced = collections.deque(), time.monotonic()
    while todo or sent:
        while todo and links:
            (link, file), indices = links.pop(), todo.popleft()
            link.sendall(b''.join(slot.write(index, 0) + slot.ballast(index) for index in indices))
            sent.append((link, file, indices))
        link, file, indices = sent.popleft()
        refusals = {file.readline() for _ in range(len(indices) * slot.keys_per_index)} - {b'+OK\r\n'}
        links.append((link, file))
        if not refusals: advanced = time.monotonic()
        elif time.monotonic() > advanced + 120: raise Failed(f'cannot fill: {refusals.pop()}')
        else: todo.appendleft(indices)


class Writer:
    """A connection of the load. Where it ends, it goes on at the next node."""
    def __init__(self, slot: Slot, nodes: list[Node]) -> None:
        self.slot, self.nodes = slot, collections.deque(nodes)
        self.open()

    def open(self) -> None:
        self.nodes.rotate()
        self.link = self.slot.connect(self.nodes[0])
        self.link.setblocking(False)
        self.unanswered, self.unsent, self.rest = collections.deque(), bytearray(), b''

    def fileno(self) -> int: return self.link.fileno()

    def exchange(self, is_readable: bool) -> list[tuple[int, bytes]]:
        """The numbers of writes that have ended, each with its answer."""
        try:
            if is_readable:
                if not (data := self.link.recv(1 << 16)): raise ConnectionResetError
                *lines, self.rest = (self.rest + data).split(b'\r\n')
                return [(self.unanswered.popleft(), line) for line in lines]
            if self.unsent: del self.unsent[:self.link.send(self.unsent)]
        except BlockingIOError: pass
        except OSError:
            ended = [(number, b'connection ended') for number in self.unanswered]
            self.link.close()
            self.open()
            return ended
        return []


def load(pipe: Connection, slot: Slot, nodes: list[Node], begin: float) -> None:
    """Write n is due n / rate after `begin`, however long answers take. Gives the acknowledged ones, when, and the others."""
    writers = [Writer(slot, nodes if index % 2 else nodes[::-1]) for index in range(CONNECTIONS)]
    numbers, times, failures, issued, readable = array.array('q'), array.array('d'), [], 0, []
    while pipe not in readable:
        due, writer = int((time.monotonic() - begin) * slot.options.rate), random.choice(writers)
        for number in range(issued + 1, due + 1):
            if len(writer.unanswered) >= UNANSWERED_MAX:
                failures.append((time.monotonic(), b'left out'))
                continue
            writer.unanswered.append(number)
            writer.unsent += slot.write(slot.index_of(number), number)
        issued = due
        ended = [item for writer in writers for item in writer.exchange(False)]
        time.sleep(0.002)
        readable = select.select(writers + [pipe], [], [], 0)[0]
        ended += [item for writer in writers if writer in readable for item in writer.exchange(True)]
        now = time.monotonic()
        for number, answer in ended:
            if answer == b'+OK':
                numbers.append(number)
                times.append(now)
            else: failures.append((now, answer))
    pipe.send((numbers, times, failures))


def report(phase: Phase, rate: int, begin: float, numbers: Sequence[int], times: Sequence[float], failures: list[Failure]) -> None:
    """A pause is a time in which no write is acknowledged; a wait goes from when a write was due to its acknowledgement."""
    name, start, end = phase
    inside = [(number, at) for number, at in zip(numbers, times) if start <= at < end]
    marks = [start] + [at for _, at in inside] + [end]
    pause, since = max((later - earlier, earlier - start) for earlier, later in itertools.pairwise(marks))
    waits = sorted((at - begin - number / rate) * 1000 for number, at in inside) or [math.nan]
    print(f'{name}: {end - start:.0f} s, {len(inside) / (end - start):.0f} writes/s, largest pause {pause * 1000:.0f} ms (at '
          f'{since:.1f} s); waits: median {waits[len(waits) // 2]:.0f} ms, p99 {waits[len(waits) * 99 // 100]:.0f}, longest {waits[-1]:.0f}')
    reasons = collections.Counter(answer[:70].decode() for at, answer in failures if start <= at < end)
    for reason, count in reasons.most_common(): print(f'  {count} not acknowledged: {reason}')


def check(slot: Slot, leader: Node, numbers: Sequence[int]) -> bool:
    """Each key has its last acknowledged write or a later one; of those that were only filled, one in a hundred is read."""
    latest = dict.fromkeys(range(0, slot.count, 100), 0) | {slot.index_of(number): number for number in sorted(numbers)}
    link, indices, lost = slot.connect(leader), sorted(latest), 0
    file = link.makefile('rb')
    for start in range(0, len(indices), 256):
        part = indices[start:start + 256]
        link.sendall(b''.join(encode([b'GET', slot.key(index)]) for index in part))
        for index in part:
            if not (head := file.readline()).startswith(b'$'): raise Failed(f'cannot read {slot.key(index)}: {head}')
            found = None if head == b'$-1\r\n' else file.read(int(head[1:]) + 2)[:-2]
            number = int(found[:NUMBER_BYTES]) if found else -1
            lost += number < latest[index] or found != slot.value(index, number)
    link.sendall(encode([b'DBSIZE']))
    count = int(file.readline()[1:])
    print(f'{len(numbers)} writes acknowledged, {len(indices)} keys read, {lost} lost; {count} keys of {slot.count * slot.keys_per_index}')
    return lost == 0 and count == slot.count * slot.keys_per_index


def measure(slot: Slot, ring: JoinedRing, options: argparse.Namespace) -> bool:
    nodes: list[Node] = ring.nodes
    phases: list[Phase] = []

    def phase(name: str, begin: Callable[[], object] = lambda: None, settles: bool = False, then: float = 0) -> None:
        start = time.monotonic()
        try:
            begin()
            if settles: wait_for(name, lambda: is_settled(nodes), options.patience, 0.5)
            time.sleep(then)
        finally:
            phases.append((name, start, time.monotonic()))
            peaks = ', '.join(f'{node.name} {peak_mib(node)}' for node in living(nodes))
            print(f'({name}: {time.monotonic() - start:.0f} s; most MiB of memory: {peaks}; load {os.getloadavg()[0]:.1f})', flush=True)

    wait_for('a ring of two', lambda: is_settled(nodes), options.patience, 0.5)
    phase('fill', lambda: fill(slot, slot.leader(nodes)))
    pipe, other = FORK.Pipe()
    begin = time.monotonic()
    FORK.Process(target=load, args=(other, slot, nodes, begin), daemon=True).start()
    other.close()
    try:
        phase('quiet', then=options.quiet)
        phase('join', ring.add, settles=True)
        victim = slot.leader(nodes)
        phase(f'kill of {victim.name}', victim.end, then=options.quiet)
        if options.back: phase('back', lambda: victim.start(living(nodes)[0]), settles=True)
    finally:
        pipe.send('stop')
        results = pipe.recv()
        for item in phases[1:]: report(item, options.rate, begin, *results)
    return check(slot, slot.leader(nodes), results[0])


def run(options: argparse.Namespace) -> None:
    slot = Slot(options)
    tempfile.tempdir = options.folder
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    with JoinedRing(2, '-memory', options.memory, *options.flags.split()) as ring:
        try:
            if not measure(slot, ring, options): raise Failed('writes or keys are lost')
        finally:
            for node in ring.nodes if options.logs else []:
                shutil.copy(os.path.join(node.folder, 'log'), os.path.join(options.logs, f'{node.name}.log'))
