"""Decides which tests run, and which run side by side: scripts/test runs this once it has built them.

    main.py units DEBUG_FOLDER     the unit tests
    main.py quick DEBUG_FOLDER     most of those, a ring of real nodes, and a few seeds of the simulator
    main.py all RELEASE_FOLDER     all but the unit tests, on the programs as they are shipped
    main.py modules                prints the test modules that `all` needs
"""
import glob
import os
import re
import signal
import subprocess
import sys

from jobs import Job, Runner

# Each class runs once: these on optimized programs, without which they are too slow, and all others in the debug build.
OPTIMIZED_CLASSES = {'SimulatorTests': '.*', 'Integration': '.*', 'HistoryTests': 'KeyHistory(Scale|Property)Tests',
                     'StorageTests': '(DiskStoreCrash|StoreModel)Tests', 'ReplicationTests': 'ShardLogTests',
                     'ProtocolTests': 'RESPReaderTests', 'ClusterTests': '(Spreading|RingNode|LargeSlot|Order)Tests'}
OPTIMIZED = re.compile('|'.join(rf'{module}\.{classes}' for module, classes in OPTIMIZED_CLASSES.items()))
# The quick run leaves these unit tests to the full one, which makes up for the time that its real nodes take.
SLOW = re.compile(r'ClusterTests\.(Cut|LongCommand|Settings)Tests|ServerTests\.(ClientsLimits|Links|RedisJobs)Tests'
                  r'|StorageTests\.(TableModel|MergingBehind|StoreConformance)Tests|CLITests\.BackupChainTests'
                  r'|MembershipTests\.TargetsPropertyTests')
# These do not look at the clock, so they can live on the processor time that tests of real processes leave.
VIRTUAL_TIME = re.compile(r'(Simulator|Cluster|Control|Coordination|Membership|Replication|History|Protocol)Tests\.(?!SweepTests)')
# Started first, so that no worker is left alone with one of them at the end.
LONG = re.compile(r'.*(Swift Testing|Defect|TargetsProperty|ClusterTests\.)')
# These keep more than one core busy, so they run one after the other, beside Redis's suite.
BUSY = re.compile(r'clients\.test_(routing|helm|kubernetes|queues|sentinel_clients|applications|shards|archive|standby)'
                  r'|Integration\.(Owner|Torture|FullDisk|RingChange)Tests')
# Busy neighbours can use up their margins: 0.75 s beyond the timeout for a failover, 16 ms for a frame of the page,
# BullMQ's patience with a long script, and the 2 ms after which a commit notice needs a message of its own.
ALONE = ('Integration.PauseTests', 'clients.test_board', 'clients.test_long_commands', 'clients.test_wakeups')
# A ring of three is one shard. These run again with a shard for each slot, as an upgraded ring has.
PER_SLOT = ('backup', 'caches', 'collections', 'cross_slot', 'databases', 'differential', 'introspection', 'large_scripts', 'plan', 'pubsub',
            'redis_72', 'relocation', 'retries', 'scripts', 'tracking', 'transactions', 'waiting', 'whole_ring')
CORES = len(os.sched_getaffinity(0))


def longest_first(jobs: list[Job]) -> list[Job]:
    return sorted(jobs, key=lambda job: not LONG.match(job.name))


def swift_classes(folder: str) -> list[Job]:
    bundle = os.path.join(folder, 'torcPackageTests.xctest')
    listing = subprocess.run([bundle, '-l'], capture_output=True, text=True, check=True).stdout
    classes = sorted({line.split('/')[0] for line in listing.splitlines() if '/' in line})
    # The listing has XCTest's classes only.
    return [Job('Swift Testing', [bundle, '--testing-library', 'swift-testing']), *(Job(name, [bundle, name]) for name in classes)]


def client_modules(folder: str) -> list[Job]:
    names = sorted(os.path.basename(path).removesuffix('.py') for path in glob.glob('Tests/Clients/test_*.py'))
    command = ['scripts/test-clients', '-short', '-seed', '1', '-bin', folder, '-only']
    return [*(Job(f'clients.{name}', [*command, name]) for name in names),
            *(Job(f'clients.test_{name}, -sharding always', ['env', 'TORC_SHARDING=always', *command, f'test_{name}']) for name in PER_SLOT)]


def unit_jobs(folder: str) -> list[Job]:
    own = Job('the runner', [sys.executable, '-B', 'Tests/Runner/test_outcome.py'], is_one_test=True)
    return longest_first([own, *(job for job in swift_classes(folder) if not OPTIMIZED.match(job.name))])


def start_units(runner: Runner, folder: str) -> None:
    # The compiler is at work meanwhile. Tests with real timeouts get a core of their own, and the others take what is left.
    jobs = unit_jobs(folder)
    runner.start([job for job in jobs if not VIRTUAL_TIME.match(job.name)], workers=max(CORES // 2, 1))
    runner.start([job for job in jobs if VIRTUAL_TIME.match(job.name)], workers=min(CORES, 4), when_idle=True)


def start_quick(runner: Runner, folder: str) -> None:
    bundle = os.path.join(folder, 'torcPackageTests.xctest')
    # Unoptimized nodes need all the processor time that they can get.
    runner.run_alone([Job('real nodes: join, forward, kill -9, hand-off',
                          ['env', f'TORC_BIN={folder}', bundle, 'Integration.LifecycleTests'])])
    seeds = [Job(f'simulator, seed {seed}', [os.path.join(folder, 'torc-sim'), '-seed', str(seed), '-time', '5s'], is_one_test=True)
             for seed in range(1, 4)]
    runner.start([*seeds, *(job for job in unit_jobs(folder) if not SLOW.match(job.name))], workers=CORES)


def start_all(runner: Runner, folder: str) -> None:
    jobs = [*client_modules(folder), *(job for job in swift_classes(folder) if OPTIMIZED.match(job.name))]
    runner.run_alone([job for job in jobs if job.name in ALONE])
    virtual = [job for job in jobs if VIRTUAL_TIME.match(job.name)]
    real = [job for job in jobs if job not in virtual and job.name not in ALONE]
    suite = Job("Redis's own suite", ['scripts/test-redis-suite', '-bin', folder, '-nodes', '3', '-spread'],
                seconds_max=3600, is_one_test=True)
    instructions = Job('instructions of a request', ['scripts/bench-instructions', '-bin', folder], is_one_test=True)
    model = Job('the model of splits and merges', [sys.executable, '-B', 'Tests/Models/shapes.py'], is_one_test=True)
    # Tests in real time have timeouts, so few run at once. The suite sends one command at a time, and mostly waits for syncs.
    serial = runner.start([suite], workers=1)
    busy = runner.start([job for job in real if BUSY.match(job.name)], workers=1)
    # Two workers start after the busy tests, and a third once the suite has ended too. The longest job goes first.
    runner.start([instructions, *(job for job in real if not BUSY.match(job.name))], workers=3, after=[busy, busy, busy + serial])
    runner.start(longest_first([*virtual, model]), workers=min(CORES, 4), when_idle=True)


def main() -> int:
    starts = {'units': start_units, 'quick': start_quick, 'all': start_all}
    if sys.argv[1:] == ['modules']:
        print(*OPTIMIZED_CLASSES)
        return 0
    if len(sys.argv) != 3 or sys.argv[1] not in starts: sys.exit(__doc__)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    runner = Runner()
    starts[sys.argv[1]](runner, os.path.abspath(sys.argv[2]))
    return runner.finish()


if __name__ == '__main__': sys.exit(main())
