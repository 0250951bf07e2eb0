"""What the reference ring takes apart from requests: processor time when idle, memory for a key, and the time of a restart."""
import time

import goals
import settings
import usage
from goals import AT_MOST
from row import Row
from stores import Torc

TITLE = 'Memory and restart'


def idle_percent(torc: Torc) -> float:
    """Of one core, for all nodes together."""
    began, before = time.monotonic(), usage.of(torc.pids)
    time.sleep(settings.amount(0.2, 4))
    return (usage.of(torc.pids) - before).nanoseconds / 1e7 / (time.monotonic() - began)


def idle() -> list[Row]:
    torc, rows = Torc(3, '-fsync', 'always', storage='rocksdb'), []
    for count in (0, settings.amount(1_000, 1_000_000)):
        if count: torc.load(count)
        # Checkpoints, and forgetting the load's request ids, take some seconds.
        time.sleep(settings.amount(0, 20 if count else 4))
        samples = [idle_percent(torc) for _ in range(settings.amount(1, 3))]
        rows.append(Row('An idle ring of three', f'with {count:,} keys', '% of a core', AT_MOST, goals.IDLE_PERCENT, samples))
    torc.end()
    return rows


def restart_seconds(torc: Torc) -> float:
    """From kill -9 of all nodes until every slot has a leader again."""
    for node in torc.nodes: node.end()
    began = time.monotonic()
    for node in torc.nodes:
        # The ready line of the last start must not count.
        open(node.out, 'w').close()
        node.start(*torc.nodes)
    for node in torc.nodes: node.await_ready()
    torc.ring.await_led()
    return time.monotonic() - began


def bytes_per_key(count: int) -> float:
    torc = Torc(1, '-replicas', '1', storage='memory')
    before = torc.nodes[0].memory()
    torc.load(count)
    growth = torc.nodes[0].memory() - before
    torc.end()
    return growth / count


def scene() -> list[Row]:
    count = settings.amount(20_000, 2_000_000)
    torc = Torc(3, '-fsync', 'always', storage='rocksdb')
    torc.load(count)
    # Only the first restart replays the log that the load left.
    restart = restart_seconds(torc)
    torc.end()
    return [Row(TITLE, f'kill -9 of all three right after {count:,} SETs, until they serve again', 's', AT_MOST, goals.RESTART_S, [restart]),
            Row(TITLE, f'memory of a key of 16 B with 100 B, one node with {count:,} keys', 'B', AT_MOST, goals.BYTES_A_KEY,
                [bytes_per_key(count)])]
