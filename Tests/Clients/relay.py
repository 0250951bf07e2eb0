"""Stands between the nodes of a test's own ring on loopback, and records all that passes: streams and packets."""
import asyncio
import threading

from processes import HOST


class Packets(asyncio.DatagramProtocol):
    def __init__(self, take): self.datagram_received = take


class Relay:
    """What comes to `port` goes to `target`. `streams` has [sent, answered] of each connection, `packets` what was sent."""

    def __init__(self, port, target):
        self.port, self.target = port, (HOST, target)
        self.streams, self.packets, self.ended, self.ways = [], [], [], {}
        listening = threading.Event()
        self.thread = threading.Thread(target=asyncio.run, args=[self.run(listening)], daemon=True)
        self.thread.start()
        assert listening.wait(10)

    def close(self):
        self.loop.call_soon_threadsafe(self.over.set)
        self.thread.join()

    def recording(self): return b''.join([bytes(half) for stream in self.streams for half in stream] + self.packets)

    async def run(self, listening):
        self.loop, self.over = asyncio.get_running_loop(), asyncio.Event()
        server = await asyncio.start_server(self.carry, HOST, self.port)
        self.door = await self.endpoint(self.port, self.forward)
        listening.set()
        await self.over.wait()
        for item in [server, self.door, *await asyncio.gather(*self.ways.values())]: item.close()

    async def endpoint(self, port, take):
        return (await self.loop.create_datagram_endpoint(lambda: Packets(take), (HOST, port)))[0]

    def forward(self, packet, sender):
        self.packets.append(packet)
        if self.over.is_set(): return
        if sender not in self.ways:
            self.ways[sender] = self.loop.create_task(self.endpoint(0, lambda answer, _: self.door.sendto(answer, sender)))
        self.ways[sender].add_done_callback(lambda way: way.result().sendto(packet, self.target))

    async def carry(self, reader, writer):
        try:
            far_reader, far_writer = await asyncio.open_connection(*self.target)
            stream = [bytearray(), bytearray()]
            self.streams.append(stream)
            await asyncio.gather(self.pump(reader, far_writer, stream[0]), self.pump(far_reader, writer, stream[1]))
            self.ended.append(stream)
        except (OSError, asyncio.CancelledError):
            writer.close()

    async def pump(self, reader, writer, record):
        try:
            while piece := await reader.read(1 << 16):
                record += piece
                writer.write(piece)
        except OSError: pass
        finally: writer.close()
