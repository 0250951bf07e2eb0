"""A gateway beside three nodes with default flags: its start, its memory, and its throughput ÷ that of a member."""
import argparse
import statistics
import time

import processes
from processes import HOST, Gateway, Node, Ring
from tools import Failed

from .harness import ReferenceRing, positive, print_head, print_row

SHORT = {'runs': 1, 'divisor': 200, 'idle': 1}
COMMANDS = {'GET': ['GET', 'key:__rand_int__'], 'SET': ['SET', 'key:__rand_int__', 'v' * 100], 'LPUSH': ['LPUSH', 'list', 'v' * 100]}
# Connections, pipeline and requests.
LOADS = [(1, 1, 3_000), (50, 1, 40_000), (50, 16, 200_000)]


def add_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument('-runs', type=positive, default=3, help='runs of each load')
    parser.add_argument('-divisor', type=positive, default=1, help='divides the number of requests')
    parser.add_argument('-idle', type=positive, default=10, help='seconds for which the idle gateway is watched')


def rate(node: Node, database: int, command: list[str], load: tuple[int, int, int]) -> float:
    connections, pipeline, count = load
    flags = ['-h', HOST, '-p', node.port, '--dbnum', database, '-c', connections, '-P', pipeline, '-n', count, '-r', 100_000, '--csv']
    code, output, errors = processes.run(['redis-benchmark', *map(str, flags), *command], 120)
    if code: raise Failed(f'redis-benchmark: {errors}')
    return float(output.splitlines()[-1].split('","')[1])


def start(ring: Ring) -> tuple[Gateway, float]:
    begin = time.monotonic()
    gateway = Gateway(ring.program, ring.folder, '-join', ','.join(f'{HOST}:{node.port}' for node in ring.nodes)).await_ready()
    return gateway, time.monotonic() - begin


def report_start_and_idle(ring: Ring, seconds: int) -> Gateway:
    gateways, times = zip(*(start(ring) for _ in range(5)), strict=True)
    for gateway in gateways[1:]: gateway.end()
    gateway = gateways[0]
    before = gateway.processor_seconds()
    time.sleep(seconds)
    share = (gateway.processor_seconds() - before) / seconds
    print(f'ready after {statistics.median(times):.2f} s (at most {max(times):.2f} s); idle: {share:.1%} of a core, '
          f'{gateway.memory("RssAnon") / 1e6:.0f} MB of its own, {gateway.memory("RssFile") / 1e6:.0f} MB of shared program pages\n')
    return gateway


def run(options: argparse.Namespace) -> None:
    ring = ReferenceRing()
    gateway = report_start_and_idle(ring, options.idle)
    leader = ring.leader('db1')
    member = next(node for node in ring.nodes if node is not leader)
    # A list is one key, so in database 0 it would only repeat a row of database 1.
    rows = [(1, 'SET'), (1, 'GET'), (1, 'LPUSH'), (0, 'SET'), (0, 'GET')]
    print_head('', '1 connection', '50 connections', '50, pipeline 16')
    for database, name in rows:
        cells = []
        for connections, pipeline, count in LOADS:
            arguments = database, COMMANDS[name], (connections, pipeline, count // options.divisor)
            ratios = [rate(gateway, *arguments) / rate(member, *arguments) for _ in range(options.runs)]
            cells.append(f'{statistics.median(ratios):.2f}')
        print_row(f'{name}, database {database}', *cells)
