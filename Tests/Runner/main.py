"""Installs what the chosen tests need, builds, runs them side by side, and prints where the time went."""
import argparse
import os
import re
import signal
import subprocess
import sys
import threading
import time

import suite
from jobs import Job, Lane, Runner, Tier
from timing import Timing, summary, timed

FOLDER, DEBUG_FOLDER = '.build/tests/release', '.build/debug'
# Unlike the build of scripts/ring, this one has the simulator's mutants, so it has its own folder.
BUILD = ['-c', 'release', '--scratch-path', '.build/tests', '-Xswiftc', '-enable-testing', '-Xswiftc', '-DDEFECTS',
         '-Xswiftc', '-warnings-as-errors']
# It checks exclusive access, which optimized builds do not.
DEBUG_BUILD = ['-Xswiftc', '-warnings-as-errors']
# A new machine builds once, and whole modules take a quarter less CPU time than single files. Indexing them needs -num-threads.
WHOLE_MODULES = ['-Xswiftc', '-wmo', '-Xswiftc', '-num-threads', '-Xswiftc', '1', '-Xswiftc', '-index-ignore-system-modules']
CORES = len(os.sched_getaffinity(0))


def parse_arguments() -> tuple[argparse.Namespace, list[str]]:
    parser = argparse.ArgumentParser('scripts/test', description=__doc__, add_help=False, allow_abbrev=False,
                                     epilog='Arguments with two dashes, such as --filter ClusterTests, go to swift test instead.')
    parser.add_argument('-help', '-h', '--help', action='help', help='shows this')
    choice = parser.add_mutually_exclusive_group()
    for flag, tiers, text in (('-gate', {Tier.QUICK, Tier.GATE}, 'lint, the quick tests and the core tests, as .ci/run does'),
                              ('-all', set(Tier), 'the gate and all other tests'),
                              ('-rest', {Tier.ALL}, 'the part of -all that the gate lacks')):
        choice.add_argument(flag, dest='tiers', action='store_const', const=tiers, help=text)
    parser.add_argument('-only', type=re.compile, metavar='PATTERN',
                        help='only the jobs whose name has a match of this regular expression, from -all unless a tier is given')
    parser.add_argument('-bin', metavar='DIR', help=f'an optimized build with tests, which is used as it is (default: builds {FOLDER})')
    parser.add_argument('-debug-bin', metavar='DIR', help=f'the same for the debug build (default: builds {DEBUG_FOLDER} if needed)')
    parser.add_argument('-list', action='store_true', help='prints the jobs instead of running them')
    is_for_swift = len(sys.argv) > 1 and sys.argv[1].startswith('--') and sys.argv[1] != '--help'
    options = parser.parse_args([] if is_for_swift else None)
    options.tiers = options.tiers or (set(Tier) if options.only else {Tier.QUICK})
    return options, sys.argv[1:] if is_for_swift else []


def start_lanes(runner: Runner, jobs: list[Job]) -> None:
    lanes = {lane: [job for job in jobs if job.lane is lane] for lane in Lane}
    runner.run_alone(lanes[Lane.ALONE])
    serial = runner.start(lanes[Lane.SERIAL], workers=1)
    busy = runner.start(lanes[Lane.BUSY], workers=1)
    # Tests in real time have timeouts, so few run at once: two after the busy ones, and a third once the serial lane is done too.
    runner.start(lanes[Lane.SHARED], workers=3, after=[busy, busy, busy + serial])
    runner.start(lanes[Lane.IDLE], workers=min(CORES, 3))


class Session:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.folder, self.debug_folder = os.path.abspath(options.bin or FOLDER), os.path.abspath(options.debug_bin or DEBUG_FOLDER)
        self.runner = Runner()
        self.phases: list[Timing] = []

    def chosen(self, jobs: list[Job]) -> list[Job]:
        return [job for job in jobs if job.tier in self.options.tiers and (not self.options.only or self.options.only.search(job.name))]

    def require(self, name: str, *command: str) -> None:
        """Runs a phase with its output shown, and ends the run if it fails."""
        began = time.monotonic()
        process = subprocess.Popen(command)
        try: _, status, usage = os.wait4(process.pid, 0)
        except KeyboardInterrupt:
            process.terminate()
            raise
        if status: sys.exit(f'test: {name} failed')
        self.phases.append(Timing(name, time.monotonic() - began, usage.ru_utime + usage.ru_stime))

    def prepare(self) -> None:
        """Installs and builds. The optimizer often keeps only one core busy, so the tests' set-up and lint run meanwhile."""
        setup = sorted({name for job in self.chosen(suite.jobs_without_swift(self.folder)) for name in job.setup})
        lint = self.chosen([Job('lint', ['scripts/lint'], Tier.GATE, is_one_test=True)])
        # Only this phase has the terminal, where sudo may ask for a password.
        self.require('set-up of Debian packages', 'scripts/setup', '-debian', *setup, *(['lint'] if lint else []))
        others = [Job('set-up of other packages', ['scripts/setup', *setup], is_one_test=True)] if setup else []
        worker = threading.Thread(target=self.runner.run_alone, args=(others + lint,), daemon=True)
        worker.start()
        if not self.options.bin: self.require('optimized build', 'scripts/build', '--build-tests', *BUILD)
        worker.join()
        suffix = '' if self.options.bin else ', beside the build'
        self.phases += [Timing(job.name + suffix, job.seconds, job.cpu_seconds) for job in self.runner.timings]
        self.runner.timings.clear()

    def jobs(self) -> list[Job]:
        if not os.path.exists(os.path.join(self.folder, suite.BUNDLE)): sys.exit(f'test: {self.folder} has no build with tests')
        jobs = suite.all_jobs(self.folder, self.debug_folder)
        if stale := suite.stale_names(jobs): self.runner.fail(f'Tests/Runner/suite.py names tests that do not exist: {", ".join(stale)}')
        return self.chosen(jobs)

    def run(self) -> int:
        with timed('the whole run', self.phases):
            self.prepare()
            jobs = self.jobs()
            if any(job.needs_debug_build for job in jobs) and not self.options.debug_bin:
                self.require('debug build', 'scripts/build', '--build-tests', *DEBUG_BUILD, *(WHOLE_MODULES if os.environ.get('CI') else []))
            with timed('tests', self.phases):
                start_lanes(self.runner, jobs)
                self.runner.wait()
        print(summary(self.phases, self.runner.timings))
        if self.options.tiers == {Tier.QUICK}: print('\nThese were the quick tests. scripts/test -gate and -all run more.')
        return self.runner.conclude()

    def run_swift_test(self, arguments: list[str]) -> int:
        self.require('set-up', 'scripts/setup', 'torture')
        self.require('optimized build', 'scripts/build', '--build-tests', *BUILD)
        os.execvp('swift', ['swift', 'test', '--skip-build', *BUILD, *arguments])


def main() -> int:
    options, swift_arguments = parse_arguments()
    session = Session(options)
    if options.list:
        for job in session.jobs(): print(f'{job.tier.name.lower():6}{job.lane.name.lower():7}{job.name}')
        return 0
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try: return session.run_swift_test(swift_arguments) if swift_arguments else session.run()
    except KeyboardInterrupt: return 130
    finally: session.runner.stop()


if __name__ == '__main__': sys.exit(main())
