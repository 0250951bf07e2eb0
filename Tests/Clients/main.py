"""Tests Torc with what others wrote for Redis: scripts/test-clients runs this."""
import argparse
import glob
import os
import random
import signal
import sys
import time
import unittest

import processes
import settings

MODULES = sorted(name.removesuffix('.py') for name in glob.glob('test_*.py', root_dir=os.path.dirname(os.path.abspath(__file__))))


class Verdicts(unittest.TestResult):
    """A line for each test as it ends, with why where it failed."""

    def __init__(self):
        super().__init__()
        self.passed, self.failed, self.begun = 0, 0, 0.0

    def startTest(self, test):
        super().startTest(test)
        self.begun = time.monotonic()

    def verdict(self, word, test, why=''):
        name = test.id() if hasattr(test, 'id') else str(test)
        print(f'{word} {name} ({time.monotonic() - self.begun:.1f} s) {why}'.rstrip(), flush=True)

    def addSuccess(self, test):
        self.passed += 1
        self.verdict('passed', test)

    def addSkip(self, test, reason):
        super().addSkip(test, reason)
        self.verdict('skipped', test, reason)

    def _failed(self, test, error):
        self.failed += 1
        self.verdict('FAILED', test, '\n' + self._exc_info_to_string(error, test).rstrip())

    def addFailure(self, test, error): self._failed(test, error)
    def addError(self, test, error): self._failed(test, error)

    def addSubTest(self, test, subtest, error):
        if error: self._failed(subtest, error)


def arguments():
    parser = argparse.ArgumentParser('scripts/test-clients', description=__doc__, add_help=True)
    parser.add_argument('-short', action='store_true', help='the sizes that scripts/test uses')
    parser.add_argument('-seed', type=int, default=None, help='of all that is random (default: a fresh one)')
    parser.add_argument('-bin', default=settings.binaries,
                        help='the folder of torc-node (default .build/tests/release)')
    parser.add_argument('-target', choices=('torc', 'redis'), default='torc',
                        help='redis: the tests are tried on redis-server itself')
    parser.add_argument('-only', default='', help='names of modules or tests, separated by commas: test_tools, …')
    return parser.parse_args()


def main():
    asked = arguments()
    settings.short, settings.binaries, settings.target = asked.short, os.path.abspath(asked.bin), asked.target
    settings.seed = asked.seed if asked.seed is not None else random.SystemRandom().randrange(10 ** 9)
    if settings.target == 'torc' and not os.access(os.path.join(settings.binaries, 'torc-node'), os.X_OK):
        print(f'test-clients: there is no torc-node in {settings.binaries}: build it, or give -bin DIR', file=sys.stderr)
        return 2
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP): signal.signal(number, processes.end_by_signal)
    random.seed(settings.seed)
    print(f'seed {settings.seed}', flush=True)
    names = [name for name in asked.only.split(',') if name] or MODULES
    processes.install(*(module for module in MODULES if module in {name.split('.')[0] for name in names}))
    result = Verdicts()
    unittest.defaultTestLoader.loadTestsFromNames(names).run(result)
    print(f'{result.passed} passed, {result.failed} failed, {len(result.skipped)} skipped')
    return 1 if result.failed or not (result.testsRun or result.skipped) else 0


if __name__ == '__main__':
    code = main()
    sys.stdout.flush()
    sys.exit(code)
