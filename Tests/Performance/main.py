"""Measures Torc beside other stores: scripts/bench runs this."""
import argparse
import json
import os
import shutil
import signal
import subprocess
import sys
import traceback
from pathlib import Path

HERE = os.path.dirname(os.path.abspath(__file__))
ROOT = os.path.dirname(os.path.dirname(HERE))
sys.path.insert(1, os.path.join(os.path.dirname(HERE), 'Clients'))  # after this folder, whose module names win

import alone  # noqa: E402
import asynchronous  # noqa: E402
import chart  # noqa: E402
import churn  # noqa: E402
import distance  # noqa: E402
import manual_page  # noqa: E402
import processes  # noqa: E402
import reference  # noqa: E402
import scenarios  # noqa: E402
import scenes  # noqa: E402
import security  # noqa: E402
import settings  # noqa: E402
import shards  # noqa: E402
import tables  # noqa: E402
import upkeep  # noqa: E402
from stores import Redis8, Valkey  # noqa: E402

MANUAL = os.path.join(ROOT, 'docs', 'reference')
# What docs/reference/performance.md shows.
PAGE = {'reference': reference.scene, 'distance': distance.scene, 'churn': churn.scene, 'upkeep': upkeep.scene, 'alone': alone.scene}
SCENES = PAGE | scenes.ALL | shards.SCENES | {'idle': upkeep.idle, 'async': asynchronous.scene, 'security': security.scene}


def output(*command):
    """What a command says; empty where it is not there."""
    try: return subprocess.run(command, capture_output=True, text=True, cwd=ROOT, timeout=20).stdout.strip()
    except OSError: return ''


def machine():
    with open('/proc/cpuinfo') as file:
        names = [line.split(':', 1)[1].strip() for line in file if line.startswith('model name')]
    return {
        'cpu': names[0] if names else 'unknown', 'cores': os.cpu_count(), 'kernel': os.uname().release,
        'load_before': round(os.getloadavg()[0], 2), 'date': output('date', '-u', '+%Y-%m-%d'),
    }


def server_version(program: str | None) -> str | None:
    words = output(program, '--version').split() if program else []
    return next((word[2:] for word in words if word.startswith('v=')), None)


def versions():
    etcd = output('etcd', '--version').splitlines()
    return {
        'torc': output(os.path.join(settings.binaries, 'torc-node'), '-version'),
        'commit': output('git', 'rev-parse', '--short', 'HEAD'),
        'changed': bool(output('git', 'status', '--porcelain', '--untracked-files=no', '--', 'Sources', 'Package.swift')),
        'redis': server_version('redis-server'), 'redis8': server_version(Redis8.PROGRAM), 'valkey': server_version(Valkey.PROGRAM),
        'etcd': etcd[0].split()[-1] if etcd else None,
    }


def missing():
    """What is not there of what nothing can be measured without."""
    for program in ('torc-node', 'torc', 'torc-sim'):
        if not os.access(os.path.join(settings.binaries, program), os.X_OK):
            return f'{program} in {settings.binaries} (scripts/build -c release --static-swift-stdlib, or -bin DIR)'
    for tool in ('redis-server', 'redis-benchmark'):
        if not shutil.which(tool): return f'{tool} (scripts/setup bench installs it)'
    return None


def write(folder, report):
    os.makedirs(folder, exist_ok=True)
    with open(os.path.join(folder, 'performance.json'), 'w') as file: json.dump(report, file, indent=1)
    manual_page.write(Path(folder, 'performance.md'), manual_page.lines(report) if report['scenes'] == list(PAGE) else tables.lines(report))
    with open(os.path.join(folder, 'performance.svg'), 'w') as file: file.write(chart.svg(report))


def publish(report: dict, out: str | None) -> None:
    print('\n'.join(tables.lines(report)))
    # The page shows one whole run, so a part of one never replaces it.
    if folder := out or (report['scenes'] == list(PAGE) and not report['short'] and not report['failures'] and MANUAL):
        write(folder, report)
        print(f'\nbench: written to {folder}/performance.md, .svg and .json', file=sys.stderr)


def main():
    parser = argparse.ArgumentParser(prog='scripts/bench', allow_abbrev=False, add_help=False, epilog=scenarios.listing(),
                                     description='Compares Torc with Valkey and Redis. `scripts/bench SCENARIO` measures one feature instead.',
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('-help', '-h', '--help', action='help', help='shows this')
    parser.add_argument('-short', action='store_true', help='one short run of each: shows that it works')
    parser.add_argument('-seconds', type=float, help='length of a run (5); shorter ones are noisier')
    parser.add_argument('-runs', type=int, help='runs of each side where two are compared (5); more where the machine is noisy')
    parser.add_argument('-bin', default=os.path.join(ROOT, '.build', 'release'), help='folder of torc-node, torc and torc-sim')
    parser.add_argument('-out', help='folder to write to; docs/reference unless -only or -short is given')
    parser.add_argument('-only', help=f'some of {", ".join(SCENES)}, with commas')
    parser.add_argument('-from', dest='saved', metavar='FILE', help='measures nothing: takes the figures from this performance.json')
    options = parser.parse_args()
    if options.saved:
        try: report = json.loads(Path(options.saved).read_text())
        except (OSError, ValueError) as error: parser.error(f'-from: {error}')
        return publish(report, options.out)
    settings.short, settings.seconds, settings.binaries = options.short, options.seconds, os.path.abspath(options.bin)
    if options.runs is not None and options.runs < 1: parser.error(f'-runs: at least 1, not {options.runs}')
    settings.runs = options.runs
    names = options.only.split(',') if options.only else list(PAGE)
    unknown = [name for name in names if name not in SCENES]
    if unknown: parser.error(f'-only: there is no {unknown[0]}; there are {", ".join(SCENES)}')
    if what := missing(): parser.exit(2, f'bench: missing: {what}\n')
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP): signal.signal(number, processes.end_by_signal)
    report = {'short': options.short, 'scenes': names, 'machine': machine(), 'versions': versions(), 'rows': [], 'failures': []}
    for name in names:
        print(f'bench: {name}', file=sys.stderr, flush=True)
        try: report['rows'] += [row.report() for row in SCENES[name]()]
        except Exception as error:  # what the others came to must not be lost with it
            traceback.print_exc()
            report['failures'].append(f'{name}: {type(error).__name__}: {error}')
        processes.end_all()
    publish(report, options.out)
    if report['failures']: parser.exit(1, 'bench: not measured: ' + '; '.join(report['failures']) + '\n')


if __name__ == '__main__': main()
