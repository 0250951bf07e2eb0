"""What an archive costs the reference ring, and how long a restore from it takes beside Redis's own load."""

import argparse
import random
import re
import shutil
import signal
import statistics
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import processes
import settings
from processes import Redis, Ring, Server, folder, until
from tools import Failed
from wire import Errand, Link, encode, exchange

from .harness import ReferenceRing, positive, processor_seconds, torc, wait_for

SHORT = {"mib": 1, "rounds": 1, "divisor": 100}
CONNECTIONS: int = 50
# A virtual machine returns free pages to its host after two seconds, and they cost more afterwards. An archive takes as long to start,
# so a run without one must wait too.
SETTLE_SECONDS: float = 3
CPU: str = "nodes' µs per write"
# A name, the number of requests, and further arguments of redis-benchmark. The pipelined SETs last for several checkpoints.
LOADS: list[tuple[str, int, list[str]]] = [
    ("SET", 100_000, ["SET", "key:__rand_int__", "v" * 100]),
    ("SET, pipelines of 16", 3_000_000, ["-P", "16", "SET", "key:__rand_int__", "v" * 100]),
    # This shows the cost once the memory for the nodes' backlog has stopped growing.
    ("SET, pipelines of 16, sustained", 12_000_000, ["-P", "16", "SET", "key:__rand_int__", "v" * 100]),
    ("HSET of one hash, pipelines of 16", 400_000, ["-P", "16", "HSET", "hash", "field:__rand_int__", "v" * 100]),
]


def add_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("-mib", type=int, default=1_024, help="size of the restored data; 0 skips the restore")
    parser.add_argument("-value", type=positive, default=1_000, help="bytes of each restored value")
    parser.add_argument("-rounds", type=positive, default=3, help="runs of each load and restore")
    parser.add_argument("-nodes", type=positive, default=3, help="size of the ring")
    parser.add_argument("-spread", action="store_true", help="spreads the clients over all nodes")
    parser.add_argument("-no-loads", action="store_true", help="measures only the restore")
    parser.add_argument("-load", choices=[name for name, _, _ in LOADS], help="runs only this load")
    parser.add_argument("-divisor", type=positive, default=1, help="divides the number of requests")


def finish(command: list[str]) -> str:
    code, output, errors = processes.run(command, 1_800)
    if code:
        raise Failed(f"{command[0]}: {errors}")
    return str(output)


def start_archive(ring: Ring, *flags: str) -> tuple[Server, Path]:
    home: Path = Path(folder("torc-archive."))
    archive: Server = Server(0)
    archive.launch(torc(ring, "archive", str(home / "files"), *flags), str(home))
    until(lambda: "follows" in (home / "out").read_text(), 900, "the archive has its first snapshot")
    return archive, home / "files"


def lag(files: Path) -> float:
    return time.time() - max(int(path.name[-13:]) for path in files.glob("changes-*[0-9]")) / 1_000


def start_load(nodes: list[Server], count: int, arguments: list[str]) -> list[Server]:
    """The nodes share the requests and the connections."""
    loads: list[Server] = [Server(0) for _ in nodes]
    shares: list[str] = ["-n", str(count // len(nodes)), "-c", str(round(CONNECTIONS / len(nodes)))]
    for load, node in zip(loads, nodes, strict=True):
        load.launch(["redis-benchmark", "-p", str(node.port), *shares, "-r", "100000", "-q", *arguments], folder("torc-load."))
    return loads


def measure_load(options: argparse.Namespace, count: int, arguments: list[str], archives: bool) -> dict[str, float]:
    """Each run gets a new ring, since a ring goes on keeping changes after its follower has gone."""
    ring: Ring = ReferenceRing(options.nodes)
    ready_at: float = time.monotonic() + SETTLE_SECONDS
    archive, files = start_archive(ring) if archives else (None, None)
    time.sleep(max(ready_at - time.monotonic(), 0))
    (before, began), lags = (processor_seconds(ring.nodes), time.monotonic()), [0.0]
    loads: list[Server] = start_load(ring.nodes if options.spread else ring.nodes[:1], count, arguments)
    while any(load.is_alive() for load in loads):
        time.sleep(0.1)
        if files:
            lags.append(lag(files))
    row: dict[str, float] = {CPU: (processor_seconds(ring.nodes) - before) / count * 1e6}
    row["writes per second"] = count / (time.monotonic() - began)
    row["largest node's MiB"] = max(node.memory("VmHWM") for node in ring.nodes) / 2**20
    if archive and files:
        row |= {"archive's µs per write": processor_seconds([archive]) / count * 1e6, "archive's MiB": archive.memory("VmHWM") / 2**20}
        row["longest lag in s"] = max(lags)
        archive.end(signal.SIGINT)
        if len(re.findall(" to ", finish(torc(ring, "verify", str(files))))) != 1:
            raise Failed("the archive has a gap")
    ring.close()
    return row


def measure_round(options: argparse.Namespace, count: int, arguments: list[str], number: int) -> list[dict[str, float]]:
    """Without and with an archive. The two take turns at going first."""
    order: tuple[bool, bool] = (True, False) if number % 2 else (False, True)
    rows: dict[bool, dict[str, float]] = {archives: measure_load(options, count, arguments, archives) for archives in order}
    return [rows[False], rows[True]]


def fill(server: Server, mib: int, size: int) -> None:
    """Strings that do not compress."""
    draw, link = random.Random(1), Link(server.address)
    for start in range(0, mib * 2**20 // size, 1_000):
        requests: list[bytes] = [encode([b"SET", b"key:%d" % key, draw.randbytes(size)]) for key in range(start, start + 1_000)]
        exchange([Errand(link, requests, len(requests))], 300)


def redis_seconds(saved: Redis) -> tuple[float, float]:
    """Seconds until Redis has loaded its file, and until two replicas have its data too."""
    master: Redis = Redis("--dir", saved.folder, "--repl-diskless-sync-max-replicas", "2")
    found: re.Match[str] = until(lambda: re.search(r"DB loaded from disk: ([\d.]+)", Path(master.out).read_text()), 600, "Redis has loaded")
    replicas: list[Redis] = [Redis(), Redis()]
    began: float = time.monotonic()
    for replica in replicas:
        replica.ask("REPLICAOF", processes.HOST, master.port)
    wait_for("the replicas are in sync", lambda: all("Finished with success" in Path(each.out).read_text() for each in replicas), 600, 0.05)
    synced: float = time.monotonic() - began
    for server in master, *replicas:
        server.end()
    for replica in replicas:
        shutil.rmtree(replica.folder)
    return float(found[1]), float(found[1]) + synced


def disk_seconds(files: Path) -> float:
    """How long the disk takes for three copies of the snapshot, the least that three nodes on it have to write."""
    snapshot: Path = max(files.glob("snapshot-*"), key=lambda path: path.stat().st_size)
    home: str = folder("torc-copies.")
    commands: list[list[str]] = [["dd", f"if={snapshot}", f"of={home}/{number}", "bs=4M", "conv=fdatasync"] for number in range(3)]
    began: float = time.monotonic()
    with ThreadPoolExecutor(len(commands)) as pool:
        list(pool.map(finish, commands))
    seconds: float = time.monotonic() - began
    shutil.rmtree(home)
    return seconds


def restore(files: Path, nodes: int) -> tuple[float, float, float]:
    """Seconds: of the restore, of the CPU of all nodes, and of the CPU of the busiest one."""
    with ReferenceRing(nodes) as ring:
        began: float = time.monotonic()
        finish(torc(ring, "restore", str(files), "-at", "latest"))
        return time.monotonic() - began, processor_seconds(ring.nodes), max(processor_seconds([node]) for node in ring.nodes)


def measure_restore(options: argparse.Namespace) -> None:
    peer: Redis = Redis()
    fill(peer, options.mib, options.value)
    peer.ask("SAVE")
    peer.end()
    source: Ring = Ring(settings.binaries, 1)
    fill(source.nodes[0], options.mib, options.value)
    archive, files = start_archive(source, "-rate", "0")
    archive.end(signal.SIGINT)
    source.close()
    runs: list[tuple[float, ...]] = [
        (*redis_seconds(peer), disk_seconds(files), *restore(files, options.nodes), *restore(files, 1)) for _ in range(options.rounds)
    ]
    redis, replicated, disk, *figures = map(statistics.median, zip(*runs, strict=True))
    print(f"{options.mib} MiB in values of {options.value} bytes: Redis loads them in {redis:.1f} s")
    print(f"its two replicas have them after {replicated:.1f} s; the disk writes three copies in {disk:.1f} s")
    for label, (seconds, cpu, busiest) in (f"{options.nodes} nodes", figures[:3]), ("a lone node", figures[3:]):
        print(f"restore to {label}: {seconds:.1f} s, {seconds / max(redis, 0.001):.1f} times that; the nodes' CPU {cpu:.1f} s, the busiest's {busiest:.1f} s")


def describe_added(rounds: list[float]) -> str:
    """The mean and its standard error. Rounds differ by more than the archive costs."""
    error: str = f" ± {statistics.stdev(rounds) / len(rounds) ** 0.5:.0%}" if len(rounds) > 1 else ""
    return f"the archive adds {statistics.mean(rounds):+.0%}{error} (rounds: {' '.join(f'{each:+.0%}' for each in sorted(rounds))})"


def run(options: argparse.Namespace) -> None:
    for name, usual, arguments in [] if options.no_loads else LOADS:
        if options.load not in (None, name):
            continue
        count: int = usual // options.divisor
        runs: list[list[dict[str, float]]] = [measure_round(options, count, arguments, number) for number in range(options.rounds)]
        for index, label in enumerate(("alone", "with an archive")):
            figures: list[str] = [f"{key} {statistics.median(pair[index][key] for pair in runs):.1f}" for key in runs[0][index]]
            print(f"{name}, {label}: {', '.join(figures)}", flush=True)
        print(f"{name}: {describe_added([both[CPU] / max(alone[CPU], 0.001) - 1 for alone, both in runs])}", flush=True)
    if options.mib:
        measure_restore(options)
