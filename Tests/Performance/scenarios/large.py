"""Time and peak memory of large jobs on the reference ring and on redis-server.

Each job runs at its usual size and at ten times that, on servers that were started for it. The ring has three nodes with default
flags, on disk, and the client knows one of them. redis-server syncs its append-only file before each reply, as the ring does.

Meanwhile another client reads a key of another database at each node in turn. "Others wait" is its 99th percentile and its longest wait.

To add a job, write a function (link, size) that prepares the database and returns the commands to be timed, and list it in JOBS.
"""
import argparse
import os
import re
import time
from collections.abc import Callable, Iterable
from typing import NamedTuple

from processes import Redis, Server
from tools import Failed
from wire import Link

from .harness import FORK, MIB, BadArgument, Command, ReferenceRing, encoded, log_of, print_head, print_row, reset_peak, send

SHORT = {'only': 'MULTI', 'scale': 0.01}
TIMEOUT = 600
TROUBLE = re.compile(r'the link to .*|node \S+ is (suspect|dead)|.* cut off.*|.*takes? over.*')


def add_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument('-only', default='', help='the jobs whose name has this text')
    parser.add_argument('-scale', type=float, default=1, help='multiplies all sizes')


def prepare(link: Link, commands: Iterable[Command]) -> None:
    for command in commands: send(link, encoded([command]))


def noise(size: int) -> bytes:
    """Bytes that RocksDB cannot compress."""
    return os.urandom(size)


def set_value(link: Link, size: int) -> list[Command]: return [('SET', 'key', noise(size))]


def get_value(link: Link, size: int) -> list[Command]:
    prepare(link, set_value(link, size))
    return [('GET', 'key')]


def push_and_pop(link: Link, size: int) -> list[Command]: return [('RPUSH', 'list', noise(size)), ('LPOP', 'list')]


def long_keys(link: Link, size: int) -> list[Command]:
    return [(name, b'%08d' % number + bytes(size - 8), *rest) for name, *rest in (('SET', 1), ('GET',)) for number in range(1000)]


def pairs(numbers: range) -> list[object]: return [word for number in numbers for word in (f'key{number}', noise(100_000))]


def mset(link: Link, size: int) -> list[Command]: return [('MSET', *pairs(range(size)))]


def mset_of_four(link: Link, size: int) -> list[Command]:
    return [('MSET', *(word for number in range(4) for word in (f'key{number}', noise(size // 4 - 1024))))]


def mget(link: Link, size: int) -> list[Command]:
    prepare(link, (('MSET', *pairs(range(start, min(start + 50, size)))) for start in range(0, size, 50)))
    return [('MGET', *(f'key{number}' for number in range(size)))]


def multi(link: Link, size: int) -> list[Command]:
    return [('MULTI',), *(('SET', f'key{number}', noise(100_000)) for number in range(size)), ('EXEC',)]


def keys(link: Link, size: int) -> list[Command]:
    prepare(link, (('MSET', *(word for number in range(start, min(start + 4000, size)) for word in (f'session:{number:016}', 1)))
                   for start in range(0, size, 4000)))
    return [('KEYS', '*')]


FILL = "for i = 1, ARGV[1] do redis.call('ZADD', KEYS[1], i, i) redis.call('HSET', KEYS[1] .. ':' .. i, 'result', i) end"
TRIM = """for _, id in ipairs(redis.call('ZRANGE', KEYS[1], 0, -1001)) do
    redis.call('DEL', KEYS[1] .. ':' .. id) redis.call('ZREM', KEYS[1], id) end"""


def fill(link: Link, size: int) -> list[Command]: return [('EVAL', FILL, 1, '{queue}done', size)]


def trim(link: Link, size: int) -> list[Command]:
    prepare(link, fill(link, size))
    return [('EVAL', TRIM, 1, '{queue}done')]


def compute(link: Link, size: int) -> list[Command]:
    return [('EVAL', "for i = 1, ARGV[1] * 1e6 do end redis.call('SET', KEYS[1], 1)", 1, 'key', size)]


class Job(NamedTuple):
    name: str
    commands: Callable[[Link, int], list[Command]]
    usual: int  # a tenth of the largest size that is measured
    unit: str
    databases: tuple[int, ...]


JOBS = [
    Job('SET of one value', set_value, 128 * MIB // 10, 'bytes', (0, 1)),
    Job('GET of one value', get_value, 128 * MIB // 10, 'bytes', (0, 1)),
    Job('RPUSH and LPOP of one element', push_and_pop, 128 * MIB // 10, 'bytes', (1,)),
    Job('SET and GET of 1,000 long keys', long_keys, 65536 // 10, 'bytes', (0, 1)),
    Job('MSET of values of 100 kB', mset, 200, 'values', (0, 1)),
    Job('MSET of four values', mset_of_four, 512 * MIB // 10, 'bytes', (0, 1)),
    Job('MGET of values of 100 kB', mget, 200, 'values', (0, 1)),
    Job('MULTI with SETs of 100 kB', multi, 200, 'values', (1,)),
    Job('KEYS *', keys, 200_000, 'keys', (0, 1)),
    Job('script that adds jobs', fill, 150_000, 'jobs', (1,)),
    Job('script that trims jobs', trim, 150_000, 'jobs', (0, 1)),
    Job('script that only computes', compute, 50, 'million steps', (1,)),
]


class Bystander:
    """Reads a key of database 2 every 2 ms. It has a process of its own, so that it never waits for the job's client."""

    def __init__(self, servers: list[Server]) -> None:
        self.addresses = [server.address for server in servers]
        self.pipe, self.theirs = FORK.Pipe()
        self.process = FORK.Process(target=self.run, daemon=True)
        self.p99 = self.longest = self.errors = 0

    def start(self) -> None:
        self.process.start()
        self.pipe.recv()

    def run(self) -> None:
        links, waits, errors = [Link(address) for address in self.addresses], [], 0
        for link in links: link.ask(b'SELECT', b'2')
        self.theirs.send('ready')
        while not waits or not self.theirs.poll(0.002):
            begin = time.monotonic()
            errors += links[len(waits) % len(links)].ask(b'GET', b'other', timeout=TIMEOUT) != b'$-1\r\n'
            waits.append(time.monotonic() - begin)
        waits.sort()
        self.theirs.send((waits[len(waits) * 99 // 100], waits[-1], errors))

    def finish(self) -> None:
        self.pipe.send('done')
        self.p99, self.longest, self.errors = self.pipe.recv()
        self.process.join()


def measure(servers: list[Server], job: Job, size: int, database: int) -> list[str]:
    """The cells of one side: time, the most that a server's resident memory grew, and the bystander's waits."""
    link = Link(servers[0].address)
    prepare(link, [('SELECT', database)])
    try:
        requests = encoded(job.commands(link, size))
        for server in servers: reset_peak(server)
        before, logged = [server.memory() for server in servers], [len(log_of(server)) for server in servers]
        bystander = Bystander(servers)
        bystander.start()
        begin = time.monotonic()
        try: send(link, requests)
        finally:
            seconds = time.monotonic() - begin
            bystander.finish()
    except Failed as failure:
        return [f'**{failure}**', '', '']
    finally:
        link.close()
    time.sleep(2)  # members apply the write, and RocksDB gets it, after the reply
    growth = max(server.memory('VmHWM') - start for server, start in zip(servers, before, strict=True))
    troubles = [match[0] for server, start in zip(servers, logged, strict=True) for match in TROUBLE.finditer(log_of(server)[start:])]
    troubles += [f'{bystander.errors} errors'] * bool(bystander.errors)
    waits = f'{bystander.p99 * 1000:,.1f} / {bystander.longest * 1000:,.0f} ms'
    return [f'{seconds:.2f} s', f'{growth / MIB:,.0f} MiB', waits + ''.join(f', **{trouble}**' for trouble in sorted(set(troubles)))]


def run(options: argparse.Namespace) -> None:
    if not (jobs := [job for job in JOBS if options.only in job.name]): raise BadArgument(f'-only: no job has {options.only} in its name')
    print_head('job', 'size', 'database', 'Torc: time', 'memory', 'others wait', 'Redis: time', 'memory', 'others wait')
    for job in jobs:
        for size in (int(job.usual * factor * options.scale) for factor in (1, 10)):
            redis = Redis('--appendonly', 'yes', '--appendfsync', 'always', '--auto-aof-rewrite-percentage', '0')
            theirs = measure([redis], job, size, 0)
            redis.end()
            for database in job.databases:
                with ReferenceRing() as ring: ours = measure(ring.nodes, job, size, database)
                print_row(job.name, f'{size:,} {job.unit}', database, *ours, *theirs)
