"""Streams, places, HyperLogLogs, bit fields and SORT have the replies of redis-server, also to commands with a wrong word."""
import itertools
import random
import unittest

import computing_commands
import settings
import stream_commands
import targets
from cases import Case
from differ import Differ
from steps import Command
from wire import tree

# Of the clock, or of Redis's own structures.
OWN_FIELDS = (b'idle', b'inactive', b'seen-time', b'active-time', b'radix-tree-keys', b'radix-tree-nodes')


def timeless(node):
    """A reply of XINFO or XPENDING without those, and without the time of each pending message."""
    kind, items = node
    if not isinstance(items, list): return node
    if [item[0] for item in items[-2:]] == [':', ':']: return kind, items[:-2] + items[-1:]
    return kind, [item[0] if at and items[at - 1][1] in OWN_FIELDS else timeless(item) for at, item in enumerate(items)]


class TimelessDiffer(Differ):
    def judge(self, index, step, redis, torc, *rest):
        if step.args[0] in (b'XINFO', b'XPENDING') and timeless(tree(redis)) == timeless(tree(torc)): torc = redis
        return super().judge(index, step, redis, torc, *rest)


def spoiled(words, r):
    """Now and then a word is wrong, too many or missing. Keys stay the case's own, and no time becomes a short one."""
    if r.random() > 0.12 or words[0] in ('SET', 'DEL', 'HSET', 'RPUSH', 'SADD', 'ZADD'): return words
    at = r.randrange(1, len(words))
    if '{#' in words[at]: return words if words[at - 1] == 'BY' else words[:at] + [r.choice(['{#}text', '{#}hash'])] + words[at + 1:]
    if words[at] in ('GET', 'BY', 'STORE'): return words[:at + 1]
    wrong = r.choice(['{#}x', '{#}x', '-7'])
    return r.choice([words[:at], words + ['{#}x'], words[:at] + [wrong] + words[at + 1:]])


class Streams(unittest.TestCase):
    def compare(self, lines, cases, oracle=targets.oracle):
        differ = TimelessDiffer({'alone': oracle().address}, targets.addresses())
        for seed in range(settings.seed, settings.seed + settings.amount(cases, cases * 20)):
            r = random.Random(seed)
            commands = [['HELLO', r.choice('23')], ['SET', '{#}text', 'x'], ['HSET', '{#}hash', 'f', 'v']]
            commands += [spoiled(line.split(), r) for line in itertools.islice(lines(r), 300)]
            steps = [Command([word.encode() for word in words]) for words in commands]
            differ.examine(Case(seed=seed, theme=lines.__name__, steps=steps, database=1))
        print(f'{differ.commands} commands, {differ.errors} of them refused', flush=True)
        self.assertEqual(len(differ.found), 0, 'differences, see above')
        self.assertLess(differ.errors, differ.commands / 2)

    def test_streams_and_groups(self): self.compare(stream_commands.streams, 40, lambda: targets.newer('redis-7.2'))
    def test_places(self): self.compare(computing_commands.places, 15)
    def test_hyperloglogs(self): self.compare(computing_commands.counters, 5)
    def test_bit_fields_and_subsequences(self): self.compare(computing_commands.bits, 10)
    def test_sort(self): self.compare(computing_commands.sorting, 10)
