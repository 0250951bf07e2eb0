"""No job counts as a pass unless a test has run."""
import unittest

from outcome import Outcome

PASS = "Test Case 'OrderTests.test_a' passed (0.1 seconds)\n"
SKIPS = ['/src/OrderTests.swift:29: OrderTests.test_b : Test skipped - no tool\n',
         '/src/OrderTests.swift:29: OrderTests.test_b : Test skipped: required true value but got false - no tool\n',
         '➜ Test reads() skipped: no tool\n',
         'skipped test_helm.Chart.test_lint (0.0 s) no tool\n',
         'skipped setUpClass (test_dump.Dumps) (12.5 s) no tool\n']


class Outcomes(unittest.TestCase):
    def test_a_wholly_skipped_job_is_no_pass(self):
        for output in SKIPS:
            outcome = Outcome.of(0, output, is_one_test=False, is_strict=False)
            self.assertEqual((outcome.verdict, outcome.passed, [reason for _, reason in outcome.skips]), ('skipped', 0, ['no tool']))

    def test_in_ci_only_an_expected_skip_passes(self):
        for output in SKIPS: self.assertEqual(Outcome.of(0, PASS + output, is_one_test=False, is_strict=True).verdict, 'FAILED')
        expected = 'skipped test_secret.Secret.test_rotation (0.0 s) takes long\n'
        self.assertEqual(Outcome.of(0, PASS + expected, is_one_test=False, is_strict=True).verdict, 'ok')

    def test_a_job_that_names_no_test_fails_unless_it_is_one(self):
        verdicts = [Outcome.of(code, '', is_one, is_strict=False).verdict for code in (0, 1) for is_one in (False, True)]
        self.assertEqual(verdicts, ['FAILED', 'ok', 'FAILED', 'FAILED'])


if __name__ == '__main__': unittest.main()
