"""Runs an instrumented torc-node under ordinary loads, and writes the profile that guides optimized builds: scripts/train runs this."""

import argparse
import collections
import os
import pathlib
import signal
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).parents[1] / "Clients"))

import loads
import processes
import reference_loads
import settings
import tools
from loads import Load, Shape, lines
from stores import Torc

KEYS: int = 20_000
# Counts and not times, so that a slow machine gives the same weights.
SHAPES: list[Shape] = [Shape(1, 1, count=300, keys=KEYS), Shape(50, 1, count=5_000, keys=KEYS), Shape(50, 16, count=16_000, keys=KEYS)]
READS: Load = Load(
    "reads",
    lines("EXISTS key:0000########", "TTL session:########", "HGET hash field:????????", "ZSCORE zset member:????????"),
)
MIXED: Load = Load("mixed", lines("GET key:0000????????", "SET key:0000???????? VALUE", "DEL session:????????"), writes=True)
LOADS: list[Load] = [*reference_loads.ALL, READS, MIXED, *loads.ALL[2:5], *loads.QUEUES]
# A function that ran less often stays out of the profile. It is then compiled as usual, and not as cold code.
COUNT_MIN: int = 2_000


def send_loads(store: Torc, generator: loads.Generator) -> None:
    """Each load at another node, in turn."""
    for database in (0, 1):
        reference_loads.prepare(store, database, KEYS)
        loads.send(store, lines("XGROUP CREATE stream workers $ MKSTREAM", "RPUSH jobs" + " 00000000" * 1_000), database=database)
    for number, load in enumerate(LOADS):
        for offset, shape in enumerate(SHAPES):
            # Across shards, an MSET takes as long as ten other requests, and has no use for a pipeline.
            if load.name == "MSET of 10" and len(store.nodes) > 3:
                shape = Shape(shape.connections, 1, count=shape.count // 10, keys=KEYS)
            for database in (0, 1) if len(store.nodes) <= 3 else (0,):
                generator.run(load, shape, [store.nodes[(number + offset + database) % len(store.nodes)]], database)
    for protocol, pipeline in (("json", 16), ("http", 1)):
        tools.torc_bench(store.address, mix="get:1,set:1", protocol=protocol, pipeline=pipeline, requests=30_000, keys=KEYS)


def stop(node: processes.Node) -> None:
    """A node writes its counts when it exits."""
    if code := node.end(signal.SIGTERM):
        raise tools.Failed(f"{node.name} ended with {code}")


def train(counts: pathlib.Path) -> None:
    generator = loads.Generator()
    # Only the nodes' counts are kept, and not those of `torc bench`.
    os.environ["LLVM_PROFILE_FILE"] = os.devnull
    environment = {"LLVM_PROFILE_FILE": str(counts / "%p.profraw")}
    for count, storage in ((3, "rocksdb"), (5, "rocksdb"), (1, "memory")):
        print(f"train: {count} nodes", file=sys.stderr, flush=True)
        store = Torc(count, "-fsync", "always", "-replicas", str(min(count, 3)), storage=storage, environment=lambda _: environment)
        send_loads(store, generator)
        if count == 3:
            stop(store.nodes[-1])
            store.nodes[-1].start(store.nodes[0]).await_ready(300)
        for node in store.nodes:
            stop(node)
        store.end()


def count_copies(tool: str, counts: pathlib.Path) -> collections.Counter[str]:
    """How many object files have each function. The linker keeps one copy, but its counts are reported for each."""
    listing = subprocess.check_output([tool, "show", "--all-functions", next(counts.glob("*.profraw"))], text=True)
    return collections.Counter(line.strip().removesuffix(":") for line in listing.splitlines())


def write_profile(tool: str, counts: pathlib.Path, destination: str) -> None:
    copies = count_copies(tool, counts)
    text = subprocess.check_output([tool, "merge", "--text", "-o", "-", *counts.glob("*.profraw")], text=True)
    kept = [":ir"]
    for record in text.strip().split("\n\n"):
        name, checksum, size, *rest = (line for line in record.splitlines() if not line.startswith(("#", ":")))
        counters, call_targets = [int(count) // copies[name] for count in rest[: int(size)]], rest[int(size) :]
        # A function that is local to its object file is named after the path of that file, which differs between builds.
        if ";" not in name and max(counters) >= COUNT_MIN:
            # `$0` says that no bitmap follows. Without it, the reader takes the `$` of the next Swift symbol for one.
            kept += [name, checksum, size, *map(str, counters), "$0", *call_targets]
    (counts / "kept").write_text("\n".join(kept) + "\n")
    subprocess.run([tool, "merge", "-o", destination, counts / "kept"], check=True)


def main() -> None:
    parser = argparse.ArgumentParser(prog="scripts/train", allow_abbrev=False)
    parser.add_argument("binaries", help="folder of the instrumented torc-node and torc")
    parser.add_argument("tool", help="the toolchain's llvm-profdata")
    parser.add_argument("destination")
    options = parser.parse_args()
    settings.binaries = os.path.abspath(options.binaries)
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, processes.end_by_signal)
    counts = pathlib.Path(processes.folder("torc-counts."))
    train(counts)
    write_profile(options.tool, counts, options.destination)


if __name__ == "__main__":
    main()
