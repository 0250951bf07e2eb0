"""Reads from a job's output which tests passed, failed and were skipped."""
import dataclasses
import re

PASSED = re.compile(r"^Test Case '.*' passed |^passed |✔\S* Test (?!run )", re.MULTILINE)
FAILED = re.compile(r"^Test Case '.*' failed |^FAILED ", re.MULTILINE)
REASON = re.compile(r'^.*(?:error: |recorded an issue|FAILED|Error: |Fatal error|DIFFERS).*$', re.MULTILINE)
# A wait that took more than half of its deadline, and may fail on a slower machine.
CLOSE_CALL = re.compile(r'^close call: .*$', re.MULTILINE)
# As XCTest, Swift Testing and Tests/Clients print them: the test's name, then the reason.
SKIPS = [re.compile(pattern, re.MULTILINE) for pattern in (
    r'(\S+) : Test skipped(?:.*? - )?(.*)$', r'➜\S* (?:Test|Suite) (.+?) skipped[.:]? ?(.*)$', r'^skipped (.+?) \([\d.]+ s\) ?(.*)$')]
# The only skips that CI accepts, as "name: reason".
EXPECTED = re.compile('|'.join([
    # Measurements that are run by hand.
    r'(StoreMeasurements|TableMeasurements|TidyingTests)\..*: TORC_\w+ says .*',
    # Not a test, but the child process of one.
    r'CrashingWriter\..*: runs only as .*',
    # Left to scripts/test-long.
    r'test_(applications|queues)\..*: (tests the test|about RQ)',
    r'test_backup\..*: it takes a minute',
    r'test_hostile\..*: takes 10,300 connections',
    r'test_secret\..*: takes long',
    r'test_sentinel_clients\..*: the slowest fault: .*',
]))


@dataclasses.dataclass
class Outcome:
    passed: int
    failed: int
    skips: list[tuple[str, str]]
    reasons: list[str]

    @classmethod
    def of(cls, code: int, output: str, is_one_test: bool, is_strict: bool) -> 'Outcome':
        """With `is_strict`, an unexpected skip is a failure."""
        skips = [skip for pattern in SKIPS for skip in pattern.findall(output)]
        passed = int(not code) if is_one_test else len(PASSED.findall(output))
        if code: return cls(passed, max(len(FAILED.findall(output)), 1), skips, REASON.findall(output))
        reasons = [f'unexpected skip of {line}' for line in map(': '.join, skips) if is_strict and not EXPECTED.fullmatch(line)]
        if not passed and not skips: reasons.append('it ran no test')
        return cls(passed, len(reasons), skips, reasons)

    @property
    def verdict(self) -> str:
        return 'FAILED' if self.failed else 'ok' if self.passed else 'skipped'
