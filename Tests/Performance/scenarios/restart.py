"""Restarts a member of one large shard under full load.

Fills a ring of three. While `torc bench` overwrites keys through the two other nodes as fast as they answer, one node gets
kill -9, starts again and catches up. The exit code is 1 if a client got an error, or a key is missing.

Takes up to six times -mib of disk.
"""
import argparse
import json
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from processes import HOST, Node, Server, folder
from tools import Failed, bench_command

from .harness import SLOTS, JoinedRing, ask_json, log_of, peak_mib, positive, status_of, wait_for

SHORT = {'mib': 1, 'seconds': 1}
VALUE_BYTES = 1024


def add_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument('-mib', type=positive, default=3072, help='size of all values')
    parser.add_argument('-memory', default='6GiB', help='-memory of each node')
    parser.add_argument('-flags', default='-sharding never', help='for every node; they must put database 0 into one shard')
    parser.add_argument('-victim', choices=('leader', 'follower'), default='leader')
    parser.add_argument('-down', type=float, default=0, help='minimum seconds until it starts again')
    parser.add_argument('-seconds', type=positive, default=5, help='length of one run of torc bench')
    parser.add_argument('-logs', action='store_true', help='prints the log of the restarted node')


def is_settled(nodes: list[Node]) -> bool:
    if not all(node.is_ready() for node in nodes): return False
    status = status_of(nodes[0])
    return not status['waiting'] and all(node['holds'] == SLOTS for node in status['nodes'])


class Load:
    """Runs of `torc bench`, one after the other."""

    def __init__(self, options: argparse.Namespace, nodes: list[Node]) -> None:
        self.keys = (options.mib << 20) // VALUE_BYTES
        self.home = Path(folder('torc-restart.'))
        self.result = self.home / 'bench.json'
        self.command = bench_command(','.join(f'{HOST}:{node.port}' for node in nodes), str(self.result),
                                     keys=self.keys, size=VALUE_BYTES, mix='set:100', duration=f'{options.seconds}s')
        self.errors = self.runs = 0

    def run(self, *flags: str, meanwhile: Callable[[], object] | None = None) -> Any:
        self.runs += 1
        self.result.unlink(missing_ok=True)
        bench = Server(0)
        bench.launch([*self.command, '-seed', str(self.runs), *flags], str(self.home))
        if meanwhile:
            time.sleep(1)
            meanwhile()
        while bench.is_alive(): time.sleep(0.02)  # a blocking wait would hold a lock that the signal handler needs
        if not self.result.exists(): raise Failed(f'torc bench failed: {(self.home / "log").read_text()}')
        return json.loads(self.result.read_text())['run']

    def phase(self, name: str, begin: Callable[[], object] | None = None, is_over: Callable[[], bool] = lambda: True) -> None:
        start = time.monotonic()
        runs = [self.run('-load', 'no', meanwhile=begin)]
        while not is_over():
            if time.monotonic() > start + 1800: raise Failed(f'not within half an hour: {name}')
            runs.append(self.run('-load', 'no'))
        errors = sum(run['errors'] + run['unanswered'] for run in runs)
        self.errors += errors
        rate = sum(run['rate'] for run in runs) / len(runs)
        longest = max(run['latency_us']['max'] for run in runs) / 1000
        print(f'{name}: {time.monotonic() - start:.0f} s, {rate:.0f} writes/s, longest wait {longest:.0f} ms, {errors} errors', flush=True)
        for kind in (kind for run in runs for kind in run['error_kinds']): print(f'  {kind}')


def run(options: argparse.Namespace) -> None:
    nodes = JoinedRing(3, '-memory', options.memory, *options.flags.split()).nodes
    wait_for('a ring of three', lambda: is_settled(nodes), 120, 0.1)
    leader = ask_json(nodes[0], type='GET', key='any')['node']
    victim = next(node for node in nodes if (node.name == leader) == (options.victim == 'leader'))
    others = [node for node in nodes if node is not victim]
    seeds = [] if victim is nodes[0] else nodes[:1]
    load = Load(options, others)
    load.run()
    load.phase('three nodes')
    back_at = time.monotonic() + options.down
    load.phase(f'the {options.victim} is down', victim.end, lambda: time.monotonic() >= back_at)
    load.phase('it starts and catches up', lambda: victim.start(*seeds), lambda: is_settled([*others, victim]))
    load.phase('three nodes again')
    counts = [node['keys'] for node in status_of(others[0])['nodes']]
    print(f'keys at each node: {counts} of {load.keys}; most MiB of memory: {[peak_mib(node) for node in nodes]}')
    if options.logs: print(log_of(victim))
    if load.errors: raise Failed(f'clients got {load.errors} errors')
    if any(count != load.keys for count in counts): raise Failed('keys are missing')
