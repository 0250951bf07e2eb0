"""Libraries that were written for Redis do their work, also while nodes are killed. The table of docs/using/libraries.md is what
these tests expect, use by use."""
import importlib.metadata
import os
import random
import time
import unittest

import settings
import targets
from applications.crew import Crew
from applications.promises import Broken
from applications.use import ALL
from processes import Redis, until


def table():
    """The version by library and use."""
    with open(os.path.join(settings.ROOT, 'docs/using/libraries.md')) as file:
        rows = [[cell.strip() for cell in line.split('|')[1:-1]] for line in file]
    return {(row[0], what): row[1] for row in rows if len(row) == 3 and row[1][:1].isdigit() for what in row[2].split('; ')}


def try_out(use, addresses, database):
    """Some steps of each worker, one after another."""
    promise = use.begin(addresses, database)
    steps = [promise.step(worker) for _ in range(3) for worker in range(len(promise.clients))]
    if all(step is False for step in steps): raise Broken('no step came to anything')
    promise.check()


class Table(unittest.TestCase):
    def test_it_has_each_use_with_the_version_that_is_tested(self):
        self.assertEqual(table(),
                         {(use.library, use.what): importlib.metadata.version(use.library.removesuffix('-py')) for use in ALL})

    def test_each_use_works_in_databases_0_and_1(self):
        addresses = (targets.addresses() * 3)[:3]
        for use in ALL:
            for database in (0, 1):
                with self.subTest(str(use), database=database): try_out(use, addresses, database)


class Failovers(unittest.TestCase):
    def begin(self, addresses, database):
        self.crews = {}
        for use in ALL:
            if use.alone: continue
            self.crews[str(use)] = Crew(use.begin(addresses, database))
            self.addCleanup(self.crews[str(use)].stop)
        self.go_on(1)

    def go_on(self, seconds):
        """Until each has done more of its work, and so long at least."""
        before, end = {name: crew.done for name, crew in self.crews.items()}, time.monotonic() + seconds
        def idle(): return [name for name, crew in self.crews.items() if crew.done < before[name] + 3 and not crew.faults]
        until(lambda: time.monotonic() > end and not idle(), 60, lambda: f'work goes on in {idle()}')

    def check(self):
        for crew in self.crews.values(): crew.stop()
        for name, crew in self.crews.items():
            print(f'  {name}: {crew.done} steps' + ''.join(f', {count} {kind}' for kind, count in crew.troubles.items()), flush=True)
            with self.subTest(name): crew.check()

    def work_through_kills(self, database):
        ring = targets.ring_on_disk()
        self.begin([node.address for node in ring.nodes], database)
        choice, end, kills = random.Random(settings.seed), time.monotonic() + settings.amount(27, 120), 0
        while time.monotonic() < end or kills < 4:
            leader = ring.leader('db1')
            victim = leader if kills % 3 != 2 else choice.choice([node for node in ring.nodes if node is not leader])
            victim.end()
            other = next(node for node in ring.nodes if node is not victim)
            # Every other time it is back at once, while the others are still taking over.
            if kills % 2 == 0: until(lambda: other.ask('SET', '{db1}probe', kills) == ('+', b'OK'), 30, 'another node leads')
            victim.start(other).await_ready()
            ring.await_settled()
            self.go_on(1)
            kills += 1
        print(f'{kills} kills', flush=True)
        self.check()

    @unittest.skipUnless(targets.is_torc(), 'about a ring')
    def test_in_database_1_what_they_were_told_holds(self): self.work_through_kills(1)

    @unittest.skipUnless(targets.is_torc(), 'about a ring')
    def test_in_database_0_what_they_were_told_holds(self): self.work_through_kills(0)

    @unittest.skipIf(targets.is_torc() and settings.short, 'tests the test')
    def test_a_redis_that_loses_connections_breaks_no_promise(self):
        server = Redis()
        self.begin([server.address] * 3, 1)
        for _ in range(4):
            for kind in ('normal', 'pubsub'): server.ask('CLIENT', 'KILL', 'TYPE', kind)
            self.go_on(1)
        self.check()

    @unittest.skipIf(targets.is_torc() and settings.short, 'tests the test')
    def test_a_redis_that_loses_writes_breaks_each_kind_of_promise(self):
        server, broken = Redis(), set()
        self.begin([server.address] * 3, 1)
        for _ in range(6):
            server.ask('FLUSHALL')
            self.go_on(0.2)
        for crew in self.crews.values(): crew.stop()
        for crew in self.crews.values():
            try: crew.check()
            except Broken: broken.add(type(crew.promise).__name__)
        self.assertLessEqual({'Counter', 'Values', 'Quota', 'Lock', 'Pages'}, broken)
