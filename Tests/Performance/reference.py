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
from accounts import Account
from goals import AT_LEAST, AT_MOST
from loads import Load, Shape
from row import Row
from scenes import interleaved
from stores import Floor, Torc, Valkey

TITLE = 'Three nodes with default flags'


def shape(connections: int, pipeline: int, milliseconds: int) -> Shape:
    return Shape(connections, pipeline, settings.amount(50, milliseconds), keys=settings.amount(1_000, reference_loads.KEYS))


def rounds() -> int: return settings.runs or settings.amount(1, 6)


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
        # Set while the runs of one shape are being accounted for.
        self.account: Account | None = None
        # A client that knows one address finds the leader there in one case of three.
        self.entry = next(node for node in self.torc.nodes if node is not self.torc.ring.leader('db1'))

    def end(self) -> None:
        for store in (*self.stores, self.floor): store.end()

    def is_written(self, store: object) -> bool:
        if store is self.floor: return True
        if not isinstance(store, Torc):
            return all(b'aof_rewrite_in_progress:0' in server.ask('INFO', 'persistence')[1] for server in store.servers)
        pages = [urllib.request.urlopen(f'http://{processes.HOST}:{node.port}/metrics', timeout=10).read() for node in store.nodes]
        return all(re.search(rb'^torc_log_behind_bytes 0$', page, re.M) for page in pages)

    def await_background(self, store: object) -> None:
        usage.await_background(store.pids, lambda: self.is_written(store))

    def send(self, store: object, load: Load, how: Shape) -> tuple[float, int]:
        rate, count = self.generator.run(load, how, [self.entry if store is self.torc else store], self.database)
        if self.account: self.account.add(store.pids, count)
        return rate, count

    def accounted(self, load: Load, title: str, measure: Callable[[Load], list[Row]]) -> list[Row]:
        """The rows of `measure`, and where the processor time of its runs went, background work included."""
        leader = self.torc.ring.leader('db1')
        third = next(node for node in self.torc.nodes if node not in (leader, self.entry))
        self.account = Account({"entry's loop": self.entry.pid, "leader's loop": leader.pid, "third's loop": third.pid},
                               {'floor': self.floor.pids, 'Valkey': self.everysec.pids})
        rows = measure(load)
        for store in self.stores: self.await_background(store)
        account, self.account = self.account, None
        return rows + account.rows(f'Microseconds of processor time for a request: {title}', load.name)

    def interleaved(self, run: Callable[[object], object], *stores: object, times: int | None = None) -> list[list]:
        return interleaved(*(lambda store=store: run(store) for store in stores), times=times or rounds())

    def row(self, load: Load, column: str, unit: str, sign: str, goal: float | None, *series: list[float]) -> Row:
        return Row(self.table, load.name, unit, sign, goal, *series, column=column)

    def floor_row(self, load: Load, column: str, rates: list[float], everysec: list[float]) -> Row:
        return Row('The floor ÷ Valkey with everysec', load.name, 'requests/s', AT_LEAST, None, rates, everysec, column=column)

    def pipelined(self, load: Load) -> list[Row]:
        def run(store: object) -> tuple[float, float, float]:
            leader = self.torc.ring.leader('db1').pid if store is self.torc else store.pids[0]
            before, loop = usage.of(store.pids), usage.loop_nanoseconds(leader)
            rate, count = self.send(store, load, shape(50, 16, 300 if store is self.floor else 1_500))
            loop = usage.loop_nanoseconds(leader) - loop
            self.await_background(store)
            return rate, (usage.of(store.pids) - before).nanoseconds / count, loop / count
        sides = self.interleaved(run, self.torc, self.everysec, *[self.floor] * load.writes)
        rates, times, loops = zip(*(zip(*runs) for runs in sides))
        return [self.row(load, 'pipeline 16 ÷ everysec', 'requests/s', AT_LEAST, goals.REFERENCE_PIPELINED, *rates[:2]),
                self.row(load, 'its CPU ÷ everysec', 'ns a request', AT_MOST, goals.REFERENCE_CPU if load.writes else None, *times[:2]),
                self.row(load, "its leader's loop ÷ everysec", 'ns a request', AT_MOST, goals.REFERENCE_LOOP, *loops[:2]),
                *(self.floor_row(load, 'with a pipeline of 16', floor, rates[1]) for floor in rates[2:])]

    def concurrent(self, load: Load) -> list[Row]:
        ours, everysec, always, *floors = self.interleaved(lambda store: self.send(store, load, shape(50, 1, 600))[0], *self.stores,
                                                           *[self.floor] * load.writes)
        return [self.row(load, '50 connections ÷ always', 'requests/s', AT_LEAST, goals.REFERENCE_ALWAYS, ours, always),
                self.row(load, '50 connections ÷ everysec', 'requests/s', AT_LEAST, goals.REFERENCE_EVERYSEC, ours, everysec),
                *(self.floor_row(load, '50 connections', floor, everysec) for floor in floors)]

    def like_for_like(self, load: Load) -> list[Row]:
        """Beside a Valkey whose clients wait, as Torc's do, until two servers have synced their writes."""
        def run(store: object, how: Shape) -> float:
            if store is self.torc: rate = self.send(store, load, how)[0]
            else: rate = self.generator.run(load, how, [store], self.database, loads.WAITAOF)[0]
            if how.pipeline > 1: self.await_background(store)
            return rate
        shapes = {'one connection': shape(1, 1, 400), '50 connections': shape(50, 1, 400), 'pipeline 16': shape(50, 16, 1_000)}
        return [Row(f'{self.table} ÷ Valkey with WAITAOF', load.name, 'requests/s', AT_LEAST, None,
                    *self.interleaved(lambda store, how=how: run(store, how), self.torc, self.always, times=min(rounds(), 3)), column=column)
                for column, how in shapes.items()]

    def single(self, load: Load) -> list[Row]:
        latencies = self.interleaved(lambda store: 1e9 / self.send(store, load, shape(1, 1, 400))[0], self.torc, self.floor)
        return [self.row(load, 'one connection, latency ÷ floor', 'ns a request', AT_MOST, goals.REFERENCE_LATENCY, *latencies)]

    def counts(self, load: Load) -> list[Row]:
        how = shape(1, 1, 150)
        before = usage.of(self.torc.pids)
        count = self.send(self.torc, load, how)[1]
        wakeups = (usage.of(self.torc.pids) - before).wakeups / count
        calls = usage.system_calls(self.torc.pids, lambda: self.send(self.torc, load, how)[1])
        return [self.row(load, 'its wake-ups', 'a request', AT_MOST, None, [wakeups]),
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
        try:
            waiting = self.like_for_like(load) if load.writes else []
            single = self.counts(load)
            if load.writes: single = self.accounted(load, 'one connection', self.single) + single
            concurrent = self.accounted(load, '50 connections', self.concurrent)
            pipelined = self.accounted(load, 'pipeline 16', self.pipelined)
        except tools.Failed as error: raise tools.Failed(f'{load.name} in database {self.database}: {error}') from error
        for store in self.stores: reference_loads.clear(store, self.database)
        for store in self.stores: self.await_background(store)
        return pipelined + concurrent + single + waiting


def scene() -> list[Row]:
    if not Valkey.PROGRAM: raise tools.Failed('valkey-server is not installed: run scripts/setup bench')
    contest = Contest(0, loads.Generator())
    for store in contest.stores: contest.await_background(store)
    leased = contest.leased()
    rows = [row for load in reference_loads.ALL for row in contest.rows(load)]
    contest.end()
    # The rates first, and the accounts last.
    return sorted(rows + leased, key=lambda row: (row.unit == 'µs', not row.table.startswith(TITLE)))
