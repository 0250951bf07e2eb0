"""How long MOVE and SWAPDB take on five nodes with default flags. Each figure is a median."""
import argparse
import statistics

from tools import Failed
from wire import Link

from .harness import ReferenceRing, fill_numbered, timed

SHORT = {'scale': 0.001}
# Two databases, and the keys in each.
SWAPS = [((1, 2), 5_000), ((1, 2), 50_000), ((0, 1), 50_000), ((1, 2), 125_000)]


def add_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument('-scale', type=float, default=1, help='multiplies the sizes of the swapped databases')


def seconds(link: Link, *words: object) -> float:
    took, reply = timed(link, words)
    if reply not in (b'+OK\r\n', b':1\r\n'): raise Failed(f'{words[0]}: {reply.decode()}')
    return took


def fill(link: Link, database: int, count: int) -> None:
    timed(link, ('SELECT', database))
    fill_numbered(link, count, 500)


def run(options: argparse.Namespace) -> None:
    link = Link(ReferenceRing(5).nodes[0].address)
    fill(link, 3, 500)
    print(f'MOVE: {statistics.median(seconds(link, "MOVE", key, 4) for key in range(200)) * 1000:.1f} ms')
    for pair, usual in SWAPS:
        count = int(usual * options.scale)
        for database in pair: fill(link, database, count)
        took = statistics.median(seconds(link, 'SWAPDB', *pair) for _ in range(3))
        print(f'SWAPDB {pair[0]} {pair[1]}, {2 * count:,} keys in both together: {took:.2f} s', flush=True)
