"""The reference ring and the floor with 1 ms between their nodes, each way."""

import asyncio
import concurrent.futures
import time

import goals
import loads
import reference
import reference_loads
import settings
from cuts import CuttableRing, NodeBehindDoor
from goals import AT_MOST
from loads import Load
from processes import free_ports
from relay import Relay
from row import Row
from scenes import interleaved
from stores import Floor

TITLE: str = "One connection with 1 ms between the nodes: latency ÷ floor"
DELAY_SECONDS: float = 0.001


class SlowRelay(Relay):
    """Delays streams. A thread does the waiting, since asyncio rounds its timers up to a millisecond."""

    async def pump(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter, _record: bytearray) -> None:
        def deliver(due: float, piece: bytes) -> None:
            time.sleep(max(0.0, due - time.monotonic()))
            self.loop.call_soon_threadsafe(writer.write, piece)

        with concurrent.futures.ThreadPoolExecutor(1) as line:
            try:
                while piece := await reader.read(1 << 16):
                    line.submit(deliver, time.monotonic() + DELAY_SECONDS, piece)
            except OSError:
                pass
        self.loop.call_soon(writer.close)


class DistantRing(CuttableRing):
    def add(self) -> NodeBehindDoor:
        self.made += 1
        node: NodeBehindDoor = NodeBehindDoor(self, self.made, *free_ports(2), kind=lambda node, port: SlowRelay(port, node.port))
        self.nodes.append(node.start(*self.nodes[:1]))
        return node


def scene() -> list[Row]:
    generator: loads.Generator = loads.Generator()
    ring: DistantRing = DistantRing(settings.binaries, 3, "-fsync", "always", storage="rocksdb")
    floor: Floor = Floor(loads.compiled("floor"), between=SlowRelay)
    # The ring names its nodes by their relays.
    leads: dict[str, int] = {node["id"]: node["leads"] or 0 for node in ring.nodes[0].status()["nodes"]}
    entry = next(node for node in ring.nodes if not leads[node.name])
    how: loads.Shape = reference.shape(1, 1, 300)
    reference_loads.prepare(entry, 0, how.keys)

    def row(load: Load) -> Row:
        sides = [lambda server=server: 1e9 / generator.run(load, how, [server], 0)[0] for server in (entry, floor)]
        return Row(TITLE, load.name, "ns a request", AT_MOST, goals.REFERENCE_LATENCY, *interleaved(*sides, times=reference.rounds()))

    rows: list[Row] = [row(load) for load in reference_loads.WRITES]
    ring.close()
    floor.end()
    return rows
