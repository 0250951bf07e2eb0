"""Runs job queues on Redis with Sentinel and on Torc under the same faults, and prints the tables of docs/using/queues.md and the README.
The exit code is 1 if a run failed, if Torc lost what a library keeps in the store, or if gateways lost or doubled anything."""
import argparse
import datetime
import json
import os
import re
import shutil
import signal
import sys
import threading
import time
import traceback

import processes

from . import faults, library, routes
from .job import REDELIVERY_SECONDS
from .library import Delivery
from .network import Namespaces
from .report import TITLES, Report
from .sentinel_store import STRICT, USUAL, SentinelStore
from .summary import summarize
from .torc_store import GatewayStore, TorcStore
from .trial import Trial

LIBRARIES = {item.module.removeprefix('with_'): item for item in library.ALL}
KINDS = [faults.KILL, faults.PAUSE, faults.CUT, faults.REPLACE]
FAULT_SECONDS = (3, 6)  # long enough for a failover, and on both sides of redis-py's timeout of five seconds


def some_of(known):
    def names(text):
        if not set(text.split(',')) <= set(known): raise argparse.ArgumentTypeError(f'there are {", ".join(known)}')
        return list(dict.fromkeys(text.split(',')))
    return dict(type=names, default=','.join(known), help='some of them, with commas')


def arguments():
    parser = argparse.ArgumentParser('scripts/bench queues', description=__doc__, add_help=False,
                                     formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument('-help', '-h', action='help', help='shows this')
    parser.add_argument('-bin', type=os.path.abspath, default='.build/release', help='folder of torc-node and torc')
    parser.add_argument('-redis', type=os.path.abspath, default='.build/redis/bin/redis-server',
                        help='the program; scripts/setup bench installs it')
    parser.add_argument('-sides', **some_of(TITLES))
    parser.add_argument('-only', **some_of(LIBRARIES))
    parser.add_argument('-rounds', type=int, default=8, help='at most; a round is one run of each side')
    parser.add_argument('-minutes', type=float, default=21, help='no further round begins that is expected to end later')
    parser.add_argument('-faults', type=int, default=4, help='in each run')
    parser.add_argument('-period', type=float, default=8, help='seconds from one fault to the next, at least')
    parser.add_argument('-delay', type=float, default=1, help='milliseconds that a packet takes from server to server')
    parser.add_argument('-rate', type=float, default=5, help='jobs a second, of each library')
    parser.add_argument('-patience', type=float, default=150, help="seconds after a run's end at which a job counts as lost")
    parser.add_argument('-seed', type=int, default=1, help='of the lengths of the faults')
    parser.add_argument('-json', default='.build/queues.json', help='file to which the runs are written')
    parser.add_argument('-report', metavar='FILE', help='measures nothing, and prints the tables of such a file')
    parser.add_argument('-logs', help="folder to which the applications' records and logs are copied")
    options = parser.parse_args()
    if min(options.rate, options.faults, options.rounds) <= 0: parser.error('-rate, -faults and -rounds must be above 0')
    if options.delay < 0: parser.error('-delay must not be below 0')
    for program in () if options.report else (os.path.join(options.bin, 'torc-node'), options.redis):
        if not os.access(program, os.X_OK): parser.error(f'{program} is missing')
    return options


def describe_setup(options):
    with open('/proc/cpuinfo') as file: processor = re.search(r'model name\s*: (.*)', file.read())
    return {'date': str(datetime.date.today()), 'processor': processor[1] if processor else 'unknown processor',
            'cores': len(os.sched_getaffinity(0)), 'load': round(os.getloadavg()[0], 2),
            'torc': processes.run([os.path.join(options.bin, 'torc-node'), '-version'], 30)[1].strip(),
            'redis': re.search(r'v=(\S+)', processes.run([options.redis, '--version'], 30)[1])[1],
            'versions': {LIBRARIES[name].name: LIBRARIES[name].version for name in options.only},
            **{name: getattr(options, name) for name in ('rate', 'delay', 'period', 'patience', 'seed')}}


def start_trial(side, options):
    network = Namespaces(options.delay / 1000)
    if side == 'gateways': store = GatewayStore(options.bin, network=network)
    elif side == 'torc': store = TorcStore(options.bin, network=network)
    else: store = SentinelStore(STRICT if side == 'strict' else USUAL, network, options.redis)
    return Trial(store, [*(LIBRARIES[name] for name in options.only), library.PROBE], options.rate,
                 routes.Direct if side == 'gateways' else routes.ThroughSentinels)


def is_broken(run):
    if 'error' in run: return True
    counts = [(item.delivery, run['libraries'][item.name]) for item in (*library.ALL, library.PROBE) if item.name in run['libraries']]
    if run['side'] == 'gateways': return any(count['lost'] or count['twice'] for _, count in counts)
    return run['side'] == 'torc' and any(count['lost'] for kind, count in counts if kind in (Delivery.KEPT, Delivery.READ_AT_THE_END))


class Measurement:
    """One run at a time is under load. The wait for its last jobs, in which its workers idle, overlaps the next run."""

    def __init__(self, options):
        self.options, self.results = options, {'setup': describe_setup(options), 'runs': []}
        self.began, self.draining, self.saving = time.monotonic(), [], threading.Lock()
        self._save()

    def run_all(self):
        options = self.options
        for done in range(options.rounds):
            if done and self._expected_end(done) > 60 * options.minutes: break
            # Each round begins with another kind of fault.
            plan = faults.plan(rotated(KINDS, done), options.faults, f'{options.seed} {done}', FAULT_SECONDS)
            for side in options.sides:
                if done and time.monotonic() - self.began > 60 * (options.minutes - 1): break
                self._run({'side': side, 'round': done + 1}, plan)
        for thread in self.draining: thread.join()

    def _expected_end(self, rounds_done):
        """After one more round. Its last side, gateways, should leave no job to wait for; the side before it may."""
        elapsed = time.monotonic() - self.began
        last_run = elapsed / rounds_done / len(self.options.sides) if self.options.sides[-1] == 'gateways' else 0
        return elapsed + elapsed / rounds_done + max(REDELIVERY_SECONDS, self.options.patience - last_run)

    def _run(self, run, plan):
        trial = None
        try:
            trial = start_trial(run['side'], self.options)
            trial.begin()
            trial.suffer(plan, self.options.period)
            trial.stop_producing()
        except Exception as error: return self._end(run, trial, error)
        run |= {'mean_delay_ms': round(1000 * trial.store.network.mean_delay_seconds(), 2), 'load': round(os.getloadavg()[0], 2)}
        self._say(run, ', '.join(f'{item.name}: whole after {item.whole - item.began:.0f} s, all at work after '
                                 f'{item.recovered - item.began:.0f} s' for item in trial.incidents))
        self.draining.append(threading.Thread(target=self._drain, args=(run, trial), daemon=True))
        self.draining[-1].start()

    def _drain(self, run, trial):
        # A job that the last fault left unconfirmed can still run a second time until then.
        redelivered = trial.incidents[-1].whole + REDELIVERY_SECONDS + 3

        def is_awaited(tally):
            if tally.library.delivery in (Delivery.PUBLISHED, Delivery.READ_AT_THE_END): return False
            return tally.lost or time.monotonic() < redelivered

        try: run |= summarize(trial, trial.drain(is_awaited, self.options.patience))
        except Exception as error: return self._end(run, trial, error)
        self._say(run, 'lost ' + (', '.join(f'{name} {count["lost"]}' for name, count in run['libraries'].items() if count['lost'])
                                  or 'nothing'))
        self._end(run, trial)

    def _end(self, run, trial, error=None):
        if error:
            run['error'] = f'{type(error).__name__}: {error}'
            traceback.print_exception(error)
        if trial:
            for application in trial.applications if self.options.logs else ():
                folder = os.path.join(self.options.logs, f'{run["side"]}-{run["round"]}', application.library.module)
                shutil.copytree(application.folder, folder, dirs_exist_ok=True)
            trial.close()
        with self.saving:
            self.results['runs'].append(run)
            self.results['runs'].sort(key=lambda run: (run['round'], run['side']))
            self._save()

    def _save(self):
        """A line for each run."""
        runs = ',\n'.join(map(json.dumps, self.results['runs']))
        with open(self.options.json, 'w') as file:
            file.write(f'{{"setup": {json.dumps(self.results["setup"])},\n"runs": [\n{runs}\n]}}\n')

    def _say(self, run, text):
        print(f'{time.monotonic() - self.began:4.0f} s, {run["side"]} {run["round"]}: {text}', file=sys.stderr, flush=True)


def rotated(items, steps): return items[steps % len(items):] + items[:steps % len(items)]


def main():
    options = arguments()
    if options.report:
        with open(options.report) as file: results = json.load(file)
    else:
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP): signal.signal(number, processes.end_by_signal)
        measurement = Measurement(options)
        measurement.run_all()
        results = measurement.results
    print(Report(results))
    return any(map(is_broken, results['runs']))


if __name__ == '__main__': sys.exit(main())
