"""The ring that people run, three nodes with default flags, beside Valkey with two asynchronous replicas."""
import re
import urllib.request
from collections.abc import Callable

import goals
import loads
import processes
import reference_loads
import settings
import tools
import usage
from goals import AT_LEAST, AT_MOST
from loads import Load, Shape
from row import Row
from scenes import interleaved
from stores import Floor, Torc, Valkey

TITLE = 'Three nodes with default flags'


def shape(connections: int, pipeline: int, milliseconds: int) -> Shape:
    return Shape(connections, pipeline, settings.amount(50, milliseconds), keys=settings.amount(1_000, reference_loads.KEYS))


class Contest:
    """All sides of one database, started and filled."""

    def __init__(self, database: int, generator: loads.Generator) -> None:
        self.database, self.generator = database, generator
        self.table = f'{TITLE}, database {database}'
        self.torc, self.floor = Torc(3, '-fsync', 'always', storage='rocksdb'), Floor(loads.compiled('floor'))
        self.everysec, self.always = (
            Valkey('--appendonly', 'yes', '--appendfsync', policy, '--repl-diskless-sync-delay', '0', replicas=2)
            for policy in ('everysec', 'always'))
        self.stores = [self.torc, self.everysec, self.always]
        for store in self.stores: reference_loads.prepare(store, database, shape(1, 1, 0).keys)
        # A client that knows one address finds the leader there in one case of three.
        self.entry = next(node for node in self.torc.nodes if node is not self.torc.ring.leader('db1'))

    def end(self) -> None:
        for store in (*self.stores, self.floor): store.end()

    def is_written(self, store: object) -> bool:
        if not isinstance(store, Torc):
            return all(b'aof_rewrite_in_progress:0' in server.ask('INFO', 'persistence')[1] for server in store.servers)
        pages = [urllib.request.urlopen(f'http://{processes.HOST}:{node.port}/metrics', timeout=10).read() for node in store.nodes]
        return all(re.search(rb'^torc_log_behind_bytes 0$', page, re.M) for page in pages)

    def await_background(self, store: object) -> None:
        usage.await_background(store.pids, lambda: self.is_written(store))

    def send(self, store: object, load: Load, how: Shape) -> tuple[float, int]:
        return self.generator.run(load, how, [self.entry if store is self.torc else store], self.database)

    def interleaved(self, run: Callable[[object], object], *stores: object) -> list[list]:
        return interleaved(*(lambda store=store: run(store) for store in stores), times=settings.runs or settings.amount(1, 3))

    def row(self, load: Load, column: str, unit: str, sign: str, goal: float | None, *series: list[float]) -> Row:
        return Row(self.table, load.name, unit, sign, goal, *series, column=column)

    def pipelined(self, load: Load) -> list[Row]:
        def run(store: object) -> tuple[float, float, float]:
            leader = self.torc.ring.leader('db1').pid if store is self.torc else store.pids[0]
            before, loop = usage.of(store.pids), usage.loop_nanoseconds(leader)
            rate, count = self.send(store, load, shape(50, 16, 1_000))
            loop = usage.loop_nanoseconds(leader) - loop
            self.await_background(store)
            return rate, (usage.of(store.pids) - before).nanoseconds / count, loop / count
        for store in self.stores: self.await_background(store)
        rates, times, loops = zip(*(zip(*runs) for runs in self.interleaved(run, self.torc, self.everysec)))
        return [self.row(load, 'pipeline 16 ÷ everysec', 'requests/s', AT_LEAST, goals.REFERENCE_PIPELINED, *rates),
                self.row(load, 'its CPU ÷ everysec', 'ns a request', AT_MOST, goals.REFERENCE_CPU if load.writes else None, *times),
                self.row(load, "its leader's loop ÷ everysec", 'ns a request', AT_MOST, goals.REFERENCE_LOOP, *loops)]

    def concurrent(self, load: Load) -> list[Row]:
        ours, everysec, always = self.interleaved(lambda store: self.send(store, load, shape(50, 1, 250))[0], *self.stores)
        return [self.row(load, '50 connections ÷ always', 'requests/s', AT_LEAST, goals.REFERENCE_ALWAYS, ours, always),
                self.row(load, '50 connections ÷ everysec', 'requests/s', AT_LEAST, goals.REFERENCE_EVERYSEC, ours, everysec)]

    def like_for_like(self, load: Load) -> list[Row]:
        """Beside a Valkey whose clients wait, as Torc's do, until two servers have synced their writes."""
        def run(store: object, how: Shape) -> float:
            if store is self.torc: rate = self.send(store, load, how)[0]
            else: rate = self.generator.run(load, how, [store], self.database, loads.WAITAOF)[0]
            self.await_background(store)
            return rate
        shapes = {'pipeline 16': shape(50, 16, 1_000), '50 connections': shape(50, 1, 250), 'one connection': shape(1, 1, 150)}
        return [Row(f'{self.table} ÷ Valkey with WAITAOF', load.name, 'requests/s', AT_LEAST, None,
                    *self.interleaved(lambda store, how=how: run(store, how), self.torc, self.always), column=column)
                for column, how in shapes.items()]

    def single(self, load: Load) -> list[Row]:
        how = shape(1, 1, 150)

        def latency(store: object) -> float:
            return 1e9 / self.send(store, reference_loads.WRITES[0] if store is self.floor else load, how)[0]
        rows = []
        if load.writes:
            rows.append(self.row(load, 'one connection, latency ÷ floor', 'ns a request', AT_MOST, goals.REFERENCE_LATENCY,
                                 *self.interleaved(latency, self.torc, self.floor)))
        before = usage.of(self.torc.pids)
        count = self.send(self.torc, load, how)[1]
        wakeups = (usage.of(self.torc.pids) - before).wakeups / count
        calls = usage.system_calls(self.torc.pids, lambda: self.send(self.torc, load, how)[1])
        return [*rows, self.row(load, 'its wake-ups', 'a request', AT_MOST, None, [wakeups]),
                self.row(load, 'its system calls', 'a request', AT_MOST, None, [calls] if calls else [])]

    def leased(self) -> list[Row]:
        """GET on one connection at the leader."""
        leader, rows = self.torc.ring.leader('db1'), []

        def rate(store: object) -> float:
            return self.generator.run(reference_loads.GET, shape(1, 1, 500), [leader if store is self.torc else store], self.database)[0]
        for setting in ('no', 'yes'):
            leader.ask('CONFIG', 'SET', 'read-leases', setting)
            goal = goals.REFERENCE_LEASED if setting == 'yes' else None
            rows.append(Row('GET on one connection ÷ Valkey', f'database {self.database}, read-leases {setting}', 'requests/s', AT_LEAST,
                            goal, *self.interleaved(rate, self.torc, self.everysec)))
        leader.ask('CONFIG', 'SET', 'read-leases', 'no')
        return rows

    def rows(self, load: Load) -> list[Row]:
        # The pipelined run comes last: it waits for the background work that it leaves, so the next load starts in quiet.
        try:
            waiting = self.like_for_like(load) if load.writes and self.database == 0 else []
            single, concurrent, pipelined = self.single(load), self.concurrent(load), self.pipelined(load)
        except tools.Failed as error: raise tools.Failed(f'{load.name} in database {self.database}: {error}') from error
        for store in self.stores: reference_loads.clear(store, self.database)
        for store in self.stores: self.await_background(store)
        return pipelined + concurrent + single + waiting


def scene() -> list[Row]:
    if not Valkey.PROGRAM: raise tools.Failed('valkey-server is not installed: run scripts/setup bench')
    generator, rows, leased = loads.Generator(), [], []
    for database in (0, 1):
        contest = Contest(database, generator)
        for store in contest.stores: contest.await_background(store)
        leased += contest.leased()
        for load in reference_loads.ALL: rows += contest.rows(load)
        contest.end()
    return sorted(rows, key=lambda row: row.table) + leased
