"""How long FLUSHDB and FLUSHALL take on three nodes with default flags, and when the keys are removed."""
import argparse
import statistics
import time

from processes import Node, until
from tools import Failed
from wire import Link

from .harness import Command, ReferenceRing, fill_numbered, positive, timed

SHORT = {'keys': 2_000, 'settle': 0}


def add_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument('-keys', type=positive, default=2_000_000, help='keys in the large database')
    parser.add_argument('-settle', type=float, default=5, help='seconds from the removal until memory is read')


def milliseconds(link: Link, *commands: Command) -> float: return timed(link, *commands)[0] * 1000


def flush_large(node: Node, link: Link, commands: list[Command], options: argparse.Namespace) -> None:
    fill_numbered(link, options.keys, 1000)
    before, begin = node.memory('RssAnon'), time.monotonic()
    took = milliseconds(link, *commands)
    if timed(link, ('DBSIZE',))[1] != b':0\r\n': raise Failed('keys are left')
    reads: list[float] = []

    def is_collected() -> bool:
        reads.extend(milliseconds(link, ('GET', key)) for key in range(100))
        return all(row['keys'] == 0 for row in node.status()['nodes'])
    until(is_collected, 600, 'the keys are removed')
    seconds = time.monotonic() - begin
    time.sleep(options.settle)
    print(f'{" ".join(str(command[0]) for command in commands)}, {options.keys:,} keys in database 1: {took:.1f} ms; '
          f'removed after {seconds:.1f} s, longest GET meanwhile {max(reads):.1f} ms; a node had {before >> 20} MiB, '
          f'and {node.memory("RssAnon") >> 20} MiB {options.settle:g} s later', flush=True)


def run(options: argparse.Namespace) -> None:
    node = ReferenceRing().nodes[0]
    link = Link(node.address)
    for command in ('FLUSHDB', 'FLUSHALL'):
        times = [milliseconds(link, (command,)) for _ in range(100)]
        print(f'{command}, empty ring: median {statistics.median(times):.1f} ms, longest {max(times):.1f} ms', flush=True)
    times = []
    for _ in range(30):
        fill_numbered(link, 20, 1000)
        times.append(milliseconds(link, ('FLUSHALL',)))
    print(f'FLUSHALL, 20 keys in database 0: median {statistics.median(times):.1f} ms', flush=True)
    timed(link, ('SELECT', 1))
    for commands in ([('FLUSHDB',)], [('MULTI',), ('FLUSHDB',), ('EXEC',)], [('FLUSHALL',)]): flush_large(node, link, commands, options)
