"""Lists all test jobs, with the tier and the lane of each.

A new test needs no entry. Unit tests are quick, simulator tests are in the gate, and tests of real processes are in -all.
"""
import glob
import os
import random
import re
import subprocess
import sys

from jobs import Job, Lane, Tier

BUNDLE = 'torcPackageTests.xctest'
RELEASED = '../shared/released'


def named(prefix: str, names: str) -> set[str]:
    return {prefix + name for name in names.split()}


TIERS = {
    Tier.QUICK: named('Integration.', 'LifecycleTests'),
    Tier.GATE: named('Integration.', 'AtomicTests BackupTests CrashTests FullDiskTests OldFolderTests PauseTests RingChangeTests '
                                      'SyncTests TortureTests')
    | named('clients.test_', 'across_databases backup backup_configuration collections cross_slot databases degraded differential '
                             'late_writes lua membership one_moment one_shard order pauses pubsub scripts streams transactions '
                             'whole_transactions'),
    Tier.ALL: named('SimulatorTests.', 'DebugBuildTests FreshSeedTests'),
}
LANES = {
    Lane.BUSY: named('Integration.', 'FullDiskTests OwnerTests RingChangeTests TortureTests') | {'SimulatorTests.FreshSeedTests'}
    | named('clients.test_', 'applications archive export helm histories kubernetes queues routing sentinel_clients serial_order shards standby'),
}
VIRTUAL_TIME = re.compile(r'(Simulator|Cluster|Consensus|Control|Coordination|Membership|Replication|History|Protocol)Tests\.')
# These start first, so that no worker is left alone with one of them at the end.
LONG = re.compile(r'Swift Testing|Defect|Sweep|TargetsProperty|ClusterTests\.|test_degraded|instructions')
# The debug build runs all unit tests but these, which are too slow there.
OPTIMIZED_ONLY = re.compile(r'HistoryTests\.KeyHistory(Scale|Property)Tests|StorageTests\.(DiskStoreCrash|StoreModel)Tests'
                            r'|ReplicationTests\.ShardLogTests|ProtocolTests\.RESPReaderTests'
                            r'|ClusterTests\.(Spreading|RingNode|LargeSlot|Order)Tests')
# By default a ring of three is one shard. These modules run again with -sharding always, which gives it several.
SHARDED = ('backup', 'caches', 'collections', 'cross_slot', 'databases', 'differential', 'introspection', 'large_scripts', 'plan',
           'pubsub', 'redis_72', 'relocation', 'retries', 'scripts', 'tracking', 'transactions', 'waiting', 'whole_ring')


def tier_of(name: str) -> Tier:
    default = Tier.ALL if name.startswith(('Integration.', 'clients.')) else Tier.GATE if name.startswith('SimulatorTests.') else Tier.QUICK
    return next((tier for tier, names in TIERS.items() if name in names), default)


def lane_of(name: str) -> Lane:
    return next((lane for lane, names in LANES.items() if name in names), Lane.IDLE if VIRTUAL_TIME.match(name) else Lane.SHARED)


def swift_classes(folder: str) -> dict[str, list[str]]:
    """The arguments that make the test bundle run each class."""
    listing = subprocess.run([os.path.join(folder, BUNDLE), '-l'], capture_output=True, text=True, check=True).stdout
    classes = sorted({line.split('/')[0] for line in listing.splitlines() if '/' in line})
    # The listing has XCTest's classes only.
    return {'Swift Testing': ['--testing-library', 'swift-testing']} | {name: [name] for name in classes}


def swift_jobs(folder: str, debug_folder: str) -> list[Job]:
    jobs, seed = [], random.SystemRandom().randrange(10 ** 9)
    for name, arguments in swift_classes(folder).items():
        tier, lane, command = tier_of(name), lane_of(name), [os.path.join(folder, BUNDLE), *arguments]
        compares_builds = name == 'SimulatorTests.DebugBuildTests'
        if compares_builds: command = ['env', f'TORC_SIM_DEBUG={debug_folder}/torc-sim', *command]
        jobs.append(Job(name, command, tier, lane, needs_debug_build=compares_builds))
        if tier is Tier.QUICK and not OPTIMIZED_ONLY.match(name):
            command = ['env', f'TORC_BIN={debug_folder}', f'TORC_TEST_SEED={seed}', os.path.join(debug_folder, BUNDLE), *arguments]
            # Unoptimized nodes need all the CPU time that they can get.
            if name.startswith('Integration.'): lane = Lane.ALONE
            jobs.append(Job(f'{name}, debug build', command, Tier.ALL, lane, needs_debug_build=True))
    return jobs


def client_jobs(folder: str) -> list[Job]:
    jobs = []
    for module in sorted(os.path.basename(path).removesuffix('.py') for path in glob.glob('Tests/Clients/test_*.py')):
        name, setup = f'clients.{module}', ('clients', module)
        command = ['scripts/test-clients', '-short', '-seed', '1', '-bin', folder, '-only', module]
        jobs.append(Job(name, command, tier_of(name), lane_of(name), setup))
        if module.removeprefix('test_') in SHARDED:
            jobs.append(Job(f'{name}, -sharding always', ['env', 'TORC_SHARDING=always', *command], Tier.ALL, lane_of(name), setup))
    return jobs


def script_jobs(folder: str) -> list[Job]:
    def script(name: str, tier: Tier, lane: Lane, *command: str, setup: tuple[str, ...] = (), seconds_max: int = 900) -> Job:
        return Job(name, list(command), tier, lane, setup, seconds_max=seconds_max, is_one_test=True)
    python = (sys.executable, '-B')
    suite = ('scripts/test-redis-suite', '-bin', folder, '-nodes', '3', '-spread')
    jobs = [
        script('the runner', Tier.QUICK, Lane.SHARED, *python, '-m', 'unittest', 'discover', 'Tests/Runner'),
        *(script(f'simulator, seed {seed}', Tier.QUICK, Lane.IDLE, f'{folder}/torc-sim', '-seed', str(seed), '-time', '5s')
          for seed in range(1, 4)),
        script('instructions of a request', Tier.GATE, Lane.SHARED, 'scripts/bench-instructions', '-bin', folder, setup=('instructions',)),
        script("Redis's suite, short", Tier.GATE, Lane.SERIAL, *suite, '-short', setup=('redis-suite',)),
        script("Redis's suite", Tier.ALL, Lane.SERIAL, *suite, setup=('redis-suite',), seconds_max=3600),
        script('the model of splits and merges', Tier.ALL, Lane.IDLE, *python, 'Tests/Models/shapes.py'),
        script('torture, fresh seed', Tier.ALL, Lane.BUSY, 'env', f'TORC_BIN={folder}', 'scripts/torture', '30s', setup=('torture',)),
        script('containers', Tier.ALL, Lane.BUSY, 'scripts/test-containers', folder, setup=('containers',), seconds_max=1800)]
    if os.path.isdir(RELEASED):
        releases = sorted(os.path.basename(os.path.dirname(path)) for path in glob.glob(f'{RELEASED}/*/expected.json'))
        jobs += [*(script(f'released data, {name}', Tier.GATE, Lane.BUSY, f'{RELEASED}/check', folder, name) for name in releases),
                 script('released client programs', Tier.GATE, Lane.BUSY, f'{RELEASED}/check-client', os.getcwd(), folder)]
    return jobs


def jobs_without_swift(folder: str) -> list[Job]:
    """The jobs that can be listed before the build has ended."""
    return [*script_jobs(folder), *client_jobs(folder)]


def all_jobs(folder: str, debug_folder: str) -> list[Job]:
    """In the order in which they should start."""
    jobs = [*jobs_without_swift(folder), *swift_jobs(folder, debug_folder)]
    return sorted(jobs, key=lambda job: not LONG.search(job.name))


def stale_names(jobs: list[Job]) -> list[str]:
    """The names above that match no job. Without this check, a renamed test would leave the gate unnoticed."""
    listed = set().union(*TIERS.values(), *LANES.values(), (f'clients.test_{name}' for name in SHARDED))
    return sorted(listed - {job.name for job in jobs})
