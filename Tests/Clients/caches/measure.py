"""scripts/bench cache: prints the tables of docs/reference/measurements.md."""
import argparse
import os
import signal
import sys

import processes
import settings

from . import hits
from .client import reference_ring
from .proof import MIB, Proof


def measure_hits(options):
    ring, rows = reference_ring(options.bin), []
    for number in (1, 0):
        for policy in ('allkeys-lru', 'allkeys-lfu'): rows += hits.measure(ring, number, policy, 2_000 if options.short else 10_000)
    ring.close()
    print('\n'.join(hits.table(rows)), end='\n\n', flush=True)
    return hits.problems(rows)


def measure_proof(options):
    ring = reference_ring(options.bin)
    maxmemory, seconds = (2 * MIB, 20) if options.short else (options.maxmemory * MIB, 60 * options.minutes)
    proof = Proof(ring, maxmemory, seconds, kills=max(2, int(seconds // 50))).run()
    ring.close()
    print('\n'.join(proof.table()), end='\n\n', flush=True)
    return proof.problems()


def main():
    parser = argparse.ArgumentParser(prog='scripts/bench cache')
    parser.add_argument('-bin', default=settings.binaries, type=os.path.abspath, metavar='DIR', help='where torc-node and torc are')
    parser.add_argument('-only', choices=('hits', 'proof'))
    parser.add_argument('-minutes', type=float, default=10, metavar='N', help='of the proof')
    parser.add_argument('-maxmemory', type=int, default=200, metavar='MIB', help='of its cache')
    parser.add_argument('-short', action='store_true', help='small sizes, to see that it works')
    options = parser.parse_args()
    if options.minutes <= 0 or options.maxmemory <= 0: parser.error('-minutes and -maxmemory must be above 0')
    if not os.access(os.path.join(options.bin, 'torc-node'), os.X_OK): parser.error(f'there is no torc-node in {options.bin}: give -bin DIR')
    if options.only != 'proof' and not hits.VALKEY: parser.error('valkey-server is missing: run scripts/setup valkey')
    for number in (signal.SIGINT, signal.SIGTERM): signal.signal(number, processes.end_by_signal)
    problems = []
    for name, measure in (('hits', measure_hits), ('proof', measure_proof)):
        if options.only in (None, name): problems += measure(options)
    for problem in problems: print(f'missed: {problem}')
    return 1 if problems else 0


if __name__ == '__main__': sys.exit(main())
