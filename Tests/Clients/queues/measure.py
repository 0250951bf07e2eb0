"""Runs job queues on Torc and on Redis with Sentinel under the same faults, and prints the table of docs/queues.md.
The exit code is 1 where Torc lost or doubled more than a library accounts for."""
import argparse
import os
import shutil
import signal
import sys
import time

import processes

from . import faults, library
from .sentinel_store import STRICT, USUAL, SentinelStore
from .torc_store import TorcStore
from .trial import Trial

SIDES = {
    'torc': ('Torc', TorcStore),
    'spared': ("Torc, clients' node spared", lambda binaries: TorcStore(binaries, spares_clients=True)),
    'sentinel': ('Sentinel', lambda _: SentinelStore(USUAL)),
    'strict': ('Sentinel, strict', lambda _: SentinelStore(STRICT)),
}
LIBRARIES = {item.module.removeprefix('with_'): item for item in library.ALL}


def some_of(known):
    def names(text):
        if not set(text.split(',')) <= set(known): raise argparse.ArgumentTypeError(f'there are {", ".join(known)}')
        return text.split(',')
    return dict(type=names, default=','.join(known), help='some of them, with commas')


def arguments():
    parser = argparse.ArgumentParser('scripts/measure-queues', description=__doc__, add_help=False,
                                     formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument('-help', '-h', action='help', help='shows this')
    parser.add_argument('-bin', type=os.path.abspath, default='.build/release', help='folder of torc-node and torc')
    parser.add_argument('-sides', **some_of(SIDES))
    parser.add_argument('-only', **some_of(LIBRARIES))
    parser.add_argument('-faults', type=int, default=12, help='on each side')
    parser.add_argument('-period', type=float, default=20, help='seconds from one fault to the next, at least')
    parser.add_argument('-rate', type=float, default=10, help='jobs a second, of each library')
    parser.add_argument('-patience', type=float, default=100, help='seconds at the end after which a job counts as lost')
    parser.add_argument('-seed', type=int, default=1, help='of the lengths of the faults')
    parser.add_argument('-logs', help="folder to which the applications' records and logs are copied")
    options = parser.parse_args()
    if options.rate <= 0 or options.faults < 0: parser.error('-rate must be above 0, and -faults not below')
    return options


def may_yet_run(tally): return tally.lost and tally.library.delivery is not library.Delivery.PUBLISHED


def measure(side, options):
    title, make = SIDES[side]
    with Trial(make(options.bin), [LIBRARIES[name] for name in options.only], options.rate) as trial:
        try:
            trial.begin()
            began = time.monotonic()
            trial.suffer(faults.plan(options.faults, options.seed), options.period)
            print(f'{title}: {options.faults} faults in {time.monotonic() - began:.0f} s; load {os.getloadavg()[0]:.1f}', flush=True)
            tallies = trial.finish(may_yet_run, options.patience)
        finally:
            for name, application in zip(options.only, trial.applications):
                if options.logs: shutil.copytree(application.folder, os.path.join(options.logs, side, name), dirs_exist_ok=True)
    for tally in tallies: print(f'  {tally}', flush=True)
    return tallies


def main():
    options = arguments()
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP): signal.signal(number, processes.end_by_signal)
    results = {side: measure(side, options) for side in options.sides}
    print('\n| lost / ran twice / told queued | ' + ' | '.join(SIDES[side][0] for side in results) + ' |\n|---|' + '---|' * len(results))
    for row in zip(*results.values()):
        print(f'| {row[0].library.name} | ' + ' | '.join(f'{len(tally.lost)} / {len(tally.twice)} / {tally.told:,}' for tally in row) + ' |')
    return any(tally.lost_too_many() or tally.doubled_without_cause() for side in ('torc', 'spared') for tally in results.get(side, []))


if __name__ == '__main__': sys.exit(main())
