"""Database 0 in a ring of one shard, beside both kinds of database in the reference ring, and Valkey."""

import functools

import loads
import reference
import reference_loads
import tools
from goals import AT_LEAST
from loads import Load
from row import Row
from stores import Torc, Valkey

SHAPES = {"pipeline 16": (50, 16, 500), "50 connections": (50, 1, 250)}


class Sides:
    """Each load goes to a node that does not lead its keys, or in the reference ring's database 0 leads a third of them."""

    def __init__(self) -> None:
        self.contest = contest = reference.Contest(1, loads.Generator())
        self.whole = Torc(3, "-fsync", "always", "-sharding", "never", storage="rocksdb")
        for store in (self.whole, contest.torc):
            reference_loads.prepare(store, 0, reference.shape(1, 1, 0).keys)
        follower = next(node for node in self.whole.nodes if node is not self.whole.ring.leader("any"))
        self.all = {
            "one shard": (self.whole, follower, 0),
            "database 1": (contest.torc, contest.entry, 1),
            "database 0": (contest.torc, contest.entry, 0),
            "Valkey": (contest.everysec, contest.everysec, 1),
        }

    def rate(self, load: Load, shape: str, side: str) -> float:
        store, entry, database = self.all[side]
        rate = self.contest.generator.run(load, reference.shape(*SHAPES[shape]), [entry], database)[0]
        if shape == "pipeline 16":
            reference_loads.clear(store, database)
            self.contest.await_background(store)
        return rate

    def rows(self, load: Load, shape: str) -> list[Row]:
        ours, *others = self.contest.interleaved(functools.partial(self.rate, load, shape), *self.all)
        return [
            Row(f"One shard, database 0, {shape}", load.name, "requests/s", AT_LEAST, None, ours, theirs, column=f"÷ {side}")
            for side, theirs in zip(list(self.all)[1:], others, strict=True)
        ]


def scene() -> list[Row]:
    if not Valkey.PROGRAM:
        raise tools.Failed("valkey-server is not installed: run scripts/setup bench")
    sides = Sides()
    for store in (sides.whole, *sides.contest.stores):
        sides.contest.await_background(store)
    rows = [row for load in reference_loads.ALL for shape in reversed(SHAPES) for row in sides.rows(load, shape)]
    sides.contest.end()
    sides.whole.end()
    return rows
