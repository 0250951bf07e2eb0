"""The reference ring under steady overwrites, through its checkpoints, beside Valkey and Redis through the rewrites of their files."""

import concurrent.futures
import pathlib
import re

import goals
import settings
import tools
import usage
from goals import AT_MOST
from row import Row
from scenes import interleaved
from stores import Redis8, Torc, Valkey

TITLE: str = "Steady overwrites of 12 MB ÷ a peer with `always`"
KEYS: int = 100_000
SAMPLE_SECONDS: float = 0.1


def written_bytes(pid: int) -> int:
    """What the process and its ended children have sent to the device."""
    fields: dict[str, str] = dict(re.findall(r"(\w+): (\d+)", pathlib.Path(f"/proc/{pid}/io").read_text()))
    return int(fields["write_bytes"]) - int(fields["cancelled_write_bytes"])


def overwrite(address: str, seconds: int, **flags: int) -> dict:
    duration: str = f"{settings.amount(1, seconds)}s"
    return tools.torc_bench(address, mix="set:1", keys=settings.amount(1_000, KEYS), duration=duration, load="no", **flags)


def peak_memory(torc: Torc, run: concurrent.futures.Future) -> float:
    """The most that any node has resident before `run` ends, in MiB."""
    most: int = 0
    while concurrent.futures.wait([run], SAMPLE_SECONDS).not_done:
        most = max(most, *(node.memory() for node in torc.nodes))
    return most / 2**20


def scene() -> list[Row]:
    torc: Torc = Torc(3, "-fsync", "always", storage="rocksdb")
    valkey, redis = (
        peer("--appendonly", "yes", "--appendfsync", "always", "--repl-diskless-sync-delay", "0", replicas=2) for peer in (Valkey, Redis8)
    )
    entry: int = next(node.port for node in torc.nodes if node is not torc.ring.leader("key"))
    addresses: dict[object, str] = {torc: f"127.0.0.1:{entry}", valkey: valkey.address, redis: redis.address}
    for store in addresses:
        store.load(settings.amount(1_000, KEYS))
    # All get the same rate: half of what the slowest reaches.
    rate: int = int(min(overwrite(address, 3)["rate"] for address in addresses.values()) / 2)
    peaks: list[float] = []

    def run(store: Torc | Valkey | Redis8) -> tuple[float, float]:
        usage.await_background(torc.pids + valkey.pids + redis.pids, lambda: True)
        before: int = sum(map(written_bytes, store.pids))
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            running = pool.submit(overwrite, addresses[store], 30, rate=rate)
            if store is torc:
                peaks.append(peak_memory(torc, running))
        report: dict = running.result()
        usage.await_background(store.pids, lambda: True)
        return report["latency_us"]["p99.9"] / 1e3, (sum(map(written_bytes, store.pids)) - before) / len(store.pids) / report[
            "operations"
        ]

    sides = interleaved(lambda: run(torc), lambda: run(valkey), lambda: run(redis), times=settings.runs or settings.amount(1, 3))
    tails, written = zip(*(zip(*runs, strict=True) for runs in sides), strict=True)
    for store in addresses:
        store.end()
    return [
        Row(TITLE, f"p99.9 at {rate:,} SETs a second, ÷ Valkey", "ms", AT_MOST, goals.CHURN_TAIL, *tails[:2]),
        Row(TITLE, "bytes that a node writes to its device for a SET, ÷ Redis", "B", AT_MOST, goals.CHURN_WRITTEN, *written[::2]),
        Row("Memory under steady overwrites", "the most that a node has resident", "MiB", AT_MOST, goals.CHURN_MEMORY_MIB, peaks),
    ]
