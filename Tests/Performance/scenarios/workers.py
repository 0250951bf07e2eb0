"""Jobs a second from producers to workers that block in BRPOP and do no work, on three and five nodes with default flags, and on Redis."""
import argparse
import contextlib
import selectors
import socket
import statistics
import time
from collections.abc import Sequence
from dataclasses import dataclass

from processes import Redis, Server
from tools import Failed
from wire import Link, encode

from .harness import ReferenceRing, connect, positive, print_head, print_row, timed, wait_for

SHORT = {'seconds': 0.2, 'runs': 1}
BACKLOG_MAX = 1_000
POP = encode([b'BRPOP', b'jobs', b'0'])
POP_REPLY_LINES = 5


@dataclass(frozen=True)
class Load:
    name: str
    producers: int
    depth: int  # jobs in a pipeline
    stores_hash: bool = False
    is_one_burst: bool = False


LOADS = [
    Load('50 producers, no pipeline', 50, 1),
    Load('1 producer, pipelines of 16', 1, 16),
    Load('1 producer, pipelines of 16, HSET before each push', 1, 16, stores_hash=True),
    Load('1 producer, a single pipeline of 100', 1, 100, is_one_burst=True),
]


def add_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument('-workers', type=positive, default=50, help='blocked clients')
    parser.add_argument('-seconds', type=float, default=3, help='length of a run')
    parser.add_argument('-runs', type=positive, default=3, help='runs of each load; the median is printed')


class Run(contextlib.ExitStack):
    """One load, with its clients at the servers in turn."""

    def __init__(self, load: Load, servers: Sequence[Server], workers: int) -> None:
        super().__init__()
        self.load, self.pushed, self.popped = load, 0, 0
        self.selector = self.enter_context(selectors.DefaultSelector())
        links = [self.enter_context(connect(servers[number % len(servers)])) for number in range(workers + load.producers)]
        self.workers, self.idle_producers = set(links[:workers]), links[workers:]
        self.awaited_lines = dict.fromkeys(self.workers, POP_REPLY_LINES)
        for link in links: self.selector.register(link, selectors.EVENT_READ)
        for link in self.workers: link.sendall(POP)

    def push(self, producer: socket.socket) -> None:
        commands = []
        for job in range(self.pushed, self.pushed + self.load.depth):
            if self.load.stores_hash: commands.append(encode([b'HSET', b'job:%d' % (job % 10_000), b'state', b'queued']))
            commands.append(encode([b'LPUSH', b'jobs', b'%d' % job]))
        producer.sendall(b''.join(commands))
        self.awaited_lines[producer] = len(commands)
        self.pushed += self.load.depth

    def receive(self, link: socket.socket) -> None:
        data = link.recv(1 << 16)
        if not data or b'-' in data: raise Failed(f'{self.load.name}: {data[:200]!r}')
        self.awaited_lines[link] -= data.count(b'\n')
        if self.awaited_lines[link]: return
        if link not in self.workers: return self.idle_producers.append(link)
        self.popped += 1
        self.awaited_lines[link] = POP_REPLY_LINES
        link.sendall(POP)

    def jobs_a_second(self, seconds: float) -> float:
        """Until the last job has reached a worker."""
        begin = time.monotonic()
        while (goes_on := time.monotonic() < begin + seconds and not (self.load.is_one_burst and self.pushed)) or self.popped < self.pushed:
            while goes_on and self.idle_producers and self.pushed - self.popped < BACKLOG_MAX: self.push(self.idle_producers.pop())
            if not (events := self.selector.select(10)): raise Failed(f'{self.load.name}: {self.pushed - self.popped} jobs never came')
            for key, _ in events:
                if isinstance(key.fileobj, socket.socket): self.receive(key.fileobj)
        return self.popped / (time.monotonic() - begin)


def measure(load: Load, servers: Sequence[Server], options: argparse.Namespace) -> float:
    def await_blocked(count: int) -> None:
        wait_for(f'{count} workers are blocked', lambda: b'blocked_clients:%d\r' % count in timed(link, ('INFO', 'clients'))[1], 30, 0.05)
    with contextlib.closing(Link(servers[0].address)) as link:
        await_blocked(0)
        with Run(load, servers, options.workers) as load_run:
            await_blocked(options.workers)
            return load_run.jobs_a_second(options.seconds)


def run(options: argparse.Namespace) -> None:
    with ReferenceRing(3) as three, ReferenceRing(5) as five:
        stores: list[Sequence[Server]] = [three.nodes, five.nodes, [Redis()]]
        print_head(f'jobs a second to {options.workers} workers', 'three nodes', 'five nodes', 'Redis, in memory')
        for load in LOADS:
            runs = [[measure(load, servers, options) for servers in stores] for _ in range(options.runs)]
            print_row(load.name, *(f'{statistics.median(rates):,.0f}' for rates in zip(*runs, strict=True)))
