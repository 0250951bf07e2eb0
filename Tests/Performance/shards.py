"""Rings that split and merge: their speed beside a shard for each slot, and how long a change of shape holds writes."""

import concurrent.futures
import datetime
import functools
import pathlib
import signal
import threading
import time
from collections.abc import Callable

import loads
import processes
import reference
import reference_loads
import settings
import usage
from goals import AT_LEAST, AT_MOST
from loads import Load, lines
from row import Row
from scenes import interleaved
from stores import Torc
from wire import Link

NAMES = ("GET", "SET", "INCR", "MSET of 10", "MULTI of 5", "rate limiter in Lua")
LOADS = [
    *(load for load in reference_loads.ALL if load.name in NAMES),
    Load("GET and SET", lines("GET key:0000????????", "SET key:0000???????? VALUE"), writes=True),
]
SHAPES = {"50 connections": (50, 1, 1_000), "pipeline 16": (50, 16, 1_000)}
# A pipeline of MSETs takes 50 ms for one round on all connections, so a shorter run has too few of them.
DATABASE_MILLISECONDS = {"50 connections": 400, "pipeline 16": 1_000}
# A shard starts to delete request ids once it has 64. A ring with a shard for each slot is spared that work for its first million writes.
WARM_UP_WRITES = 1_500_000
# Two rings of the same programs can differ by a tenth for as long as they live, so each pair of rings gets only these rounds.
ROUNDS_PER_RING = 2
ROUNDS = 12
# A write counts for a change of shape if it was open this close to the line in the log.
# The wider margin includes the first copies to a new node, which compete for the processors.
MARGINS_SECONDS = {"across the": 0.02, "within 0.25 s of the": 0.25}


def rate(generator: loads.Generator, load: Load, shape: str, store: Torc) -> float:
    # A pipeline of transactions across slots runs one at a time, and would outlast its run many times over.
    connections, pipeline, milliseconds = SHAPES[shape]
    how = reference.shape(connections, 1 if load.name == "MSET of 10" else pipeline, milliseconds)
    result = generator.run(load, how, store.nodes[:1], 0)[0]
    usage.await_background(store.pids, lambda: True)
    return result


def new_ring(count: int, *flags: str) -> Torc:
    return Torc(count, "-fsync", "always", *flags, storage="rocksdb")


def on_new_rings(measure: Callable[[], list[Row]]) -> list[Row]:
    """Repeats `measure`, which founds its own rings, and joins the rounds of each row."""
    rows = measure()
    for _ in range(ROUNDS_PER_RING, settings.runs or settings.amount(ROUNDS_PER_RING, ROUNDS), ROUNDS_PER_RING):
        for row, more in zip(rows, measure(), strict=True):
            row.ours += more.ours
            row.theirs += more.theirs
    return rows


def databases() -> list[Row]:
    """Database 0 beside database 1 of the same ring."""
    generator = loads.Generator()
    store = new_ring(3)
    for database in (0, 1):
        reference_loads.prepare(store, database, reference.shape(1, 1, 0).keys)
    followers = [node for node in store.nodes if node is not store.ring.leader("db1")]

    def run(load: Load, shape: str, database: int) -> float:
        result = generator.run(load, reference.shape(*SHAPES[shape][:2], DATABASE_MILLISECONDS[shape]), followers, database)[0]
        reference_loads.clear(store, database)
        usage.await_background(store.pids, lambda: True)
        return result

    rows = []
    for load in reference_loads.ALL:
        for shape in SHAPES:
            sides = interleaved(*(functools.partial(run, load, shape, database) for database in (0, 1)), times=ROUNDS_PER_RING)
            rows.append(Row("Database 0 ÷ database 1", load.name, "requests/s", AT_LEAST, None, *sides, column=shape))
    store.end()
    return rows


def speed(count: int) -> list[Row]:
    generator = loads.Generator()
    stores = [new_ring(count), new_ring(count, "-sharding", "always")]
    for store in stores:
        loads.prepare(store, database=0)
        store.load(settings.amount(1_000, reference_loads.KEYS))
        warm_up = loads.Shape(50, 256, count=settings.amount(1_000, WARM_UP_WRITES), keys=reference_loads.KEYS)
        generator.run(reference_loads.WRITES[0], warm_up, store.nodes[:1], 0)
    rows = []
    for load in LOADS:
        for shape in list(SHAPES)[: 1 if load.name == "MSET of 10" else 2]:
            sides = interleaved(*(functools.partial(rate, generator, load, shape, store) for store in stores), times=ROUNDS_PER_RING)
            rows.append(Row(f"{count} nodes ÷ -sharding always", load.name, "requests/s", AT_LEAST, None, *sides, column=shape))
    for store in stores:
        store.end()
    return rows


def write_until(is_over: threading.Event, node: processes.Node) -> list[tuple[float, float]]:
    """When each write began and ended."""
    link, spans = Link(node.address), []
    while not is_over.is_set():
        began = time.time()
        reply = link.ask(b"SET", b"probe:%d" % len(spans), b"1")
        spans.append((began, time.time()))
        if reply != b"+OK\r\n":
            raise RuntimeError(reply.decode())
    link.close()
    return spans


def longest_wait(ring: processes.Ring, change: "functools.partial[None]") -> dict[str, float]:
    """For each margin, the longest wait of a writer in milliseconds around the changes of shape that `change` causes."""
    is_over = threading.Event()
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        writer = pool.submit(write_until, is_over, ring.nodes[0])
        try:
            change()
        finally:
            is_over.set()
    spans = writer.result()
    log = pathlib.Path(ring.nodes[0].folder, "log").read_text().splitlines()
    times = [datetime.datetime.fromisoformat(line.split()[0]).timestamp() for line in log if "slots now form" in line]
    return {
        name: 1_000 * max(end - began for began, end in spans if any(began - margin < at < end + margin for at in times))
        for name, margin in MARGINS_SECONDS.items()
    }


def resize(ring: processes.Ring, count: int) -> None:
    if count > len(ring.nodes):
        ring.add().await_ready(300)
    else:
        ring.remove(ring.nodes[-1], signal.SIGINT)
    log = pathlib.Path(ring.nodes[0].folder, "log")
    processes.until(lambda: count > 3 or "16384 slots now form one shard" in log.read_text(), 300, "the ring is one shard")
    ring.await_settled(300)


def holds() -> list[Row]:
    store = Torc(3, "-fsync", "always", storage="rocksdb")
    keys = settings.amount(1_000, 1_000_000)
    store.load(keys)
    usage.await_background(store.pids, lambda: True)
    waits = {name: longest_wait(store.ring, functools.partial(resize, store.ring, count)) for name, count in (("split", 4), ("merge", 3))}
    store.end()
    title = f"The longest wait of a write, with {keys:,} keys"
    return [Row(title, f"{when} {name}", "ms", AT_MOST, None, [wait]) for name, found in waits.items() for when, wait in found.items()]


SCENES = {
    "databases": lambda: on_new_rings(databases),
    "five": lambda: on_new_rings(lambda: speed(5)),
    "twelve": lambda: on_new_rings(lambda: speed(12)),
    "reshape": holds,
}
