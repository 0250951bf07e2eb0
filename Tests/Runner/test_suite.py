"""No test falls between the tiers, and none leaves the gate unnoticed."""
import unittest

import suite
from jobs import Job, Tier


class Tiers(unittest.TestCase):
    def test_a_new_test_has_a_tier(self):
        names = ['ModelTests.NewTests', 'NewTests.NewTests', 'SimulatorTests.NewTests', 'Integration.NewTests', 'clients.test_new']
        self.assertEqual(list(map(suite.tier_of, names)), [Tier.QUICK, Tier.QUICK, Tier.GATE, Tier.ALL, Tier.ALL])

    def test_a_renamed_test_of_the_gate_is_reported(self):
        jobs = [Job(name.replace('CrashTests', 'KillTests'), []) for name in suite.stale_names([])]
        self.assertEqual(suite.stale_names(jobs), ['Integration.CrashTests'])


if __name__ == '__main__': unittest.main()
