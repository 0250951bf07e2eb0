"""Tens of thousands of commands go to Torc and to redis-server; the replies are the same, byte for byte, but for what
allowed.py lists."""
import os
import unittest

import allowed
import cases
import settings
import targets
from differ import Differ


def compare(test, addresses, count, is_over=lambda: False):
    differ = Differ(targets.oracles(), addresses, lambda text: print(text, flush=True))
    done = 0
    for seed in range(settings.seed, settings.seed + count):
        if is_over(): break
        case = cases.make(seed)
        # A redis-server that is no cluster has other replies to what is about slots.
        if case.oracle == 'cluster' and not targets.is_torc(): continue
        differ.examine(case)
        done += 1
    used = ', '.join(f'{entry.name} {entry.used}' for entry in allowed.TABLE if entry.used)
    print(f'{done} cases, {differ.commands} commands, {differ.errors} of them refused; '
          f'differences that are allowed: {used or "none"}', flush=True)
    test.assertEqual(len(differ.found), 0, 'differences, see above')
    test.assertGreater(differ.commands, 20 * count if count == done else 0)


class Differential(unittest.TestCase):
    def test_random_commands_have_the_replies_of_redis(self): compare(self, targets.addresses(), settings.amount(500, 10_000))

    def test_so_have_those_of_a_node_that_is_alone(self): compare(self, [targets.lone_address()], settings.amount(200, 5_000))

    def test_so_have_those_of_five_nodes(self): compare(self, targets.sharded_addresses(), settings.amount(200, 5_000))

    @unittest.skipUnless(targets.is_torc(), 'about Torc')
    def test_every_allowed_difference_is_in_the_documents(self):
        with open(os.path.join(settings.ROOT, 'docs', 'reference', 'differences.md'), encoding='utf-8') as file:
            sections = {part.split('\n')[0].lower(): part for part in file.read().split('\n## ')}
        for entry in allowed.TABLE:
            self.assertRegex(sections.get(entry.section, ''), rf'\b({"|".join(entry.commands)})\b', entry.name)
        self.assertEqual(len({entry.name for entry in allowed.TABLE}), len(allowed.TABLE))
