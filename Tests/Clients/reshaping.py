"""Grows a ring of three to five nodes and shrinks it again, so that it splits and merges under its clients."""

import signal
import threading
from collections.abc import Callable

from processes import Ring, until


def shard_count(ring: Ring) -> int:
    return ring.nodes[0].status()["ring"]["shards"]


def grow(ring: Ring) -> None:
    for _ in range(2):
        ring.add().await_ready(120)
    ring.await_settled(120)
    assert shard_count(ring) > 1


def remove_added(ring: Ring) -> None:
    for node in ring.nodes[3:]:
        assert ring.remove(node, signal.SIGINT) == 0


def split_often(ring: Ring) -> None:
    """Other nodes have other tokens, so each pair splits the shards further."""
    for _ in range(2):
        grow(ring)
        remove_added(ring)
    grow(ring)


def shrink(ring: Ring) -> None:
    """Takes over a minute, since shards merge only after the ring has been stable for that long."""
    remove_added(ring)
    until(lambda: shard_count(ring) == 1, 300, "the ring is one shard")


def keep_reshaping(ring: Ring, say: Callable[[str], None]) -> threading.Thread:
    """The thread goes on until the ring's first node ends, or a step fails."""
    first = ring.nodes[0].process

    def cycle() -> None:
        try:
            while True:
                grow(ring)
                say(f"the ring has split into {shard_count(ring)} shards")
                shrink(ring)
                say("the ring has merged")
        except Exception:
            if first.poll() is None:
                raise

    thread = threading.Thread(target=cycle, daemon=True)
    thread.start()
    return thread
