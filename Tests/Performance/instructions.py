"""Instructions of nodes for a request, against limits: scripts/bench-instructions runs this.

Nodes run in callgrind, in memory. Two runs of different length are made of each kind of request; the difference of what they
took, divided by that of their requests, leaves out the start and the connection. Before them the clocks of the nodes are
stopped (still_clock.c): under callgrind everything takes some fifty times as long, and timers would take more than the
requests.
"""
import argparse
import dataclasses
import json
import os
import re
import shutil
import signal
import subprocess
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
ROOT = os.path.dirname(os.path.dirname(HERE))
sys.path.insert(0, os.path.join(os.path.dirname(HERE), 'Clients'))

import loads  # noqa: E402
import processes  # noqa: E402
import reference_loads  # noqa: E402
import settings  # noqa: E402
import tools  # noqa: E402
from processes import HOST  # noqa: E402

LIMITS = os.path.join(HERE, 'instructions.json')
LONE = [(verb, wire) for verb in ('get', 'set') for wire in ('resp', 'json')] + [('get', 'http')]
# Through any node of three, two of three requests go on to another: all that they take together.
SHARED = [('get', 'ring'), ('set', 'ring')]
FEW, MANY, KEYS = 1_000, 3_000, 500
SLACK = 0.05
# The loads of the reference ring, on one connection. Which messages share a turn is a matter of chance, hence the wider slack.
REFERENCE = loads.Shape(connections=1, pipeline=16, count=640, keys=1_000)
REFERENCE_SLACK = 0.15
REFERENCE_RUNS_MAX = 8
# Across shards an MSET takes fifteen times the instructions of any other request, so a shorter run gives the same count.
COSTLY = {'db 0: MSET of 10': dataclasses.replace(REFERENCE, count=96)}


class CountedNode(processes.Node):
    """A node in callgrind."""

    dumps = 0

    def start(self, *seeds):
        ring = self.ring
        self.launch(['env', f'LD_PRELOAD={ring.library}', f'TORC_STILL_CLOCK={ring.control}', 'SWIFT_DETERMINISTIC_HASHING=1',
                     # The node's own, which it would begin anew for: callgrind does not go along.
                     'GLIBC_TUNABLES=glibc.malloc.tcache_count=4096',
                     'valgrind', '--tool=callgrind', '--instr-atstart=no', '--callgrind-out-file=counts', ring.program,
                     '-id', self.name, '-addr', f'{HOST}:{self.port}', '-data', 'data', '-storage', 'memory',
                     *(['-join', ','.join(f'{HOST}:{seed.port}' for seed in seeds)] if seeds else []), *ring.flags], self.folder)
        return self

    def control(self, *words):
        process = subprocess.run(['callgrind_control', *words, str(self.pid)], capture_output=True, text=True, timeout=60)
        return process.stdout.strip()[-200:]

    def count(self):
        """Instructions since the last time."""
        self.dumps += 1
        said, path = self.control('-d'), os.path.join(self.folder, f'counts.{self.dumps}')
        processes.until(lambda: os.path.exists(path), 20, f'callgrind writes its counts ({said})')
        found = processes.until(lambda: re.search(r'^totals: (\d+)', open(path).read(), re.M), 20, 'its counts are complete')
        return int(found[1])


class CountedRing(processes.Ring):
    """Some of them, with one clock that can be stopped."""

    def __init__(self, count, *flags):
        self.folder, self.flags, self.nodes = processes.folder('torc-instructions.'), flags, []
        self.control = os.path.join(self.folder, 'clock')
        with open(self.control, 'w') as file: file.write('0')
        self.library = os.path.join(self.folder, 'still_clock.so')
        subprocess.run(['cc', '-O1', '-shared', '-fPIC', '-o', self.library, os.path.join(HERE, 'still_clock.c')], check=True)
        # Without its debugging information, which Debian's valgrind cannot read.
        self.program = os.path.join(self.folder, 'torc-node')
        subprocess.run(['strip', '-g', '-o', self.program, os.path.join(settings.binaries, 'torc-node')], check=True)
        self.nodes = [CountedNode(self, number, port) for number, port in enumerate(processes.free_ports(count))]
        for node in self.nodes: node.start(*(self.nodes if count > 1 else []))
        for node in self.nodes: node.await_ready(300)
        self.await_settled(300)

    def load(self, verb, wire, requests, load='no', **flags):
        address = ','.join(f'{HOST}:{node.port}' for node in self.nodes)
        tools.torc_bench(address, mix=f'{verb}:1', protocol=wire, requests=requests, keys=KEYS, load=load, **flags)

    def stop_clock(self):
        # In place: the nodes have the file in their memory.
        with open(self.control, 'r+') as file: file.write('1')
        for node in self.nodes: node.control('-i', 'on')

    def count(self): return sum(node.count() for node in self.nodes)


def measure(ring, kinds, few, many, **flags):
    """Instructions a request, by its kind."""
    ring.load('get', 'resp', 1, load='yes', clients=1)
    ring.stop_clock()
    def wire(kind): return 'resp' if kind == 'ring' else kind
    for verb, kind in kinds: ring.load(verb, wire(kind), few, **flags)  # what is done once for each key or kind
    ring.count()
    counts = {}
    for verb, kind in kinds:
        taken = []
        for requests in (few, many):
            ring.load(verb, wire(kind), requests, **flags)
            taken.append(ring.count())
        counts[f'{verb} {kind}'] = round((taken[1] - taken[0]) / (many - few))
    return counts


def measure_reference(ring: CountedRing, entry: CountedNode, names: dict[int, str]) -> dict[str, int]:
    """Instructions of all nodes for a request of each load: the least of at least two runs after a first on the same keys.

    A busy machine splits a pipeline over more turns, which only ever adds instructions. So a load above its limit gets further runs.
    """
    generator, counts = loads.Generator(), {}
    with open(LIMITS) as file: limits = json.load(file)
    for database, prefix in names.items():
        def send(load: loads.Load, database: int = database, prefix: str = prefix) -> int:
            return generator.run(load, COSTLY.get(f'{prefix}: {load.name}', REFERENCE), [entry], database)[1]
        for load in reference_loads.ALL: send(load)
        ring.count()
        for index, load in enumerate(reference_loads.ALL * REFERENCE_RUNS_MAX):
            name = f'{prefix}: {load.name}'
            if index >= 2 * len(reference_loads.ALL) and counts[name] <= limits.get(name, sys.maxsize) * (1 + REFERENCE_SLACK): continue
            requests = send(load)
            counts[name] = min(round(ring.count() / requests), counts.get(name, sys.maxsize))
    return counts


def measure_all():
    """With three nodes it is by chance how many requests come together in a turn: so there are more of them."""
    ring = CountedRing(1, '-replicas', '1')
    counts = measure(ring, LONE, FEW, MANY, clients=1, pipeline=16)
    ring.close()
    # In strict order, pipelines that conflict across shards try again after a pause, which never ends while the clock stands.
    ring = CountedRing(3, '-failover-after', '60s', '-sharding', 'always', '-pipeline-order', 'per-key')
    processes.until(lambda: ring.nodes[0].ask('EVAL', 'return 1', 1, 'key') == (':', b'1'), 60, 'the ring runs scripts')
    for database in (0, 1): reference_loads.prepare(ring.nodes[0], database, REFERENCE.keys)
    counts |= measure(ring, SHARED, 8_000, 32_000, clients=48, pipeline=16)
    counts |= measure_reference(ring, ring.nodes[0], {0: 'db 0', 1: 'db 1'})
    ring.close()
    return counts | measure_one_shard()


def measure_one_shard() -> dict[str, int]:
    ring = CountedRing(3, '-failover-after', '60s')
    processes.until(lambda: ring.nodes[0].ask('EVAL', 'return 1', 1, 'key') == (':', b'1'), 60, 'the ring runs scripts')
    follower = next(node for node in ring.nodes if node is not ring.leader('any'))
    reference_loads.prepare(follower, 0, REFERENCE.keys)
    ring.stop_clock()
    counts = measure_reference(ring, follower, {0: 'db 0, one shard'})
    ring.close()
    return counts


def compare(counts, limits):
    """Lines, and whether all is well."""
    lines, is_well = [f'{"":42} {"measured":>10} {"limit":>10}'], True
    for kind, count in counts.items():
        limit, slack = limits.get(kind), REFERENCE_SLACK if kind.startswith('db ') else SLACK
        verdict = 'no limit yet: -update makes it one'
        if limit:
            change = count / limit - 1
            verdict = f'{100 * change:+.1f} %'
            if change > slack: verdict += f': more than {100 * slack:.0f} % above its limit'
            elif change < -slack: verdict += ': -update makes this the limit'
            is_well = is_well and change <= slack
        else: is_well = False
        lines.append(f'{kind:42} {count:10,} {limit or 0:10,}  {verdict}')
    return lines, is_well


def missing():
    for tool in ('valgrind', 'callgrind_control', 'cc', 'strip'):
        if not shutil.which(tool): return f'{tool} (scripts/setup bench installs it)'
    for program in ('torc-node', 'torc'):
        if not os.access(os.path.join(settings.binaries, program), os.X_OK):
            return f'{program} in {settings.binaries} (scripts/test builds it, or -bin DIR)'
    return None


def main():
    parser = argparse.ArgumentParser(prog='scripts/bench-instructions', allow_abbrev=False)
    parser.add_argument('-update', action='store_true', help='makes what is measured the limits')
    parser.add_argument('-bin', default=settings.binaries, help='folder of torc-node and torc')
    options = parser.parse_args()
    settings.binaries = os.path.abspath(options.bin)
    if what := missing(): parser.exit(2, f'bench-instructions: missing: {what}\n')
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP): signal.signal(number, processes.end_by_signal)
    try: counts = measure_all()
    except (tools.Failed, TimeoutError, subprocess.SubprocessError) as error:
        parser.exit(3, f'bench-instructions: {error}\n')
    limits = {}
    if os.path.exists(LIMITS):
        with open(LIMITS, encoding='utf-8') as file: limits = json.load(file)
    lines, is_well = compare(counts, limits)
    print('\n'.join(lines))
    if options.update:
        with open(LIMITS, 'w', encoding='utf-8') as file: file.write(json.dumps(counts, indent=2, ensure_ascii=False) + '\n')
    elif not is_well: parser.exit(1, 'bench-instructions: requests take more instructions than their limits\n')


if __name__ == '__main__': main()
