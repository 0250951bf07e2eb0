"""Async databases of the reference ring, at a leader, beside Valkey with two asynchronous replicas."""
import goals
import loads
import reference
import reference_loads
import tools
from goals import AT_LEAST
from loads import Load
from row import Row
from stores import Valkey

TITLES = {1: 'Three nodes with default flags, database 1 with durability=async, at its leader',
          0: 'Three nodes with default flags, database 0 with durability=async, at a node that leads a third of it'}
LOADS = [reference_loads.GET, *(load for load in reference_loads.WRITES if load.name in (
    'SET', 'SET … EX', 'INCR', 'HSET, many small hashes', 'rate limiter in Lua'))]
SHAPES = {'one connection': (1, 1, 400), '50 connections': (50, 1, 400), 'pipeline 16': (50, 16, 700)}


def row(contest: reference.Contest, load: Load, column: str) -> Row:
    def rate(store: object) -> float:
        result = contest.send(store, load, reference.shape(*SHAPES[column]))[0]
        if column.startswith('pipeline'): contest.await_background(store)
        return result
    return Row(TITLES[contest.database], load.name, 'requests/s', AT_LEAST, goals.REFERENCE_ASYNC,
               *contest.interleaved(rate, contest.torc, contest.everysec), column=f'{column} ÷ everysec')


def scene() -> list[Row]:
    if not Valkey.PROGRAM: raise tools.Failed('valkey-server is not installed: run scripts/setup bench')
    generator, found = loads.Generator(), []
    for database in TITLES:
        contest = reference.Contest(database, generator)
        contest.torc.ring.order('RING', f'db{database}.durability=async')
        contest.entry = contest.torc.ring.leader('db1')
        for store in contest.stores: contest.await_background(store)
        found += [row(contest, load, column) for load in LOADS for column in SHAPES]
        contest.end()
    return found
