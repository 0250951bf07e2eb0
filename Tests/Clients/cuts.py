"""A ring whose nodes reach each other through proxies on loopback, so that a test can cut the way from one node to another."""
import asyncio
import os
import re

from processes import HOST, Node, Ring, free_ports
from relay import Relay


class Door(Relay):
    """The address that a node advertises. It holds back streams and drops packets on the ways that are cut."""

    def __init__(self, node, port):
        self.node = node
        super().__init__(port, node.port)

    def forward(self, packet, sender):
        source = next((node.name for node in self.node.ring.nodes if node.port == sender[1]), None)
        if not {(source, self.node.name), (self.node.name, source)} & self.node.ring.cuts: super().forward(packet, sender)

    async def carry(self, reader, writer):
        try:
            first = await reader.read(1 << 16)
            # In a node's handshake its own id follows 18 bytes of other fields. Clients are never cut off.
            found = re.search(rb'n\d', first[18:]) if first.startswith(b'\xf5') else None
            source = found[0].decode() if found else None
            far_reader, far_writer = await asyncio.open_connection(*self.target)
            await asyncio.gather(self.pass_on(first, reader, far_writer, (source, self.node.name)),
                                 self.pass_on(b'', far_reader, writer, (self.node.name, source)))
        except (OSError, asyncio.CancelledError):
            writer.close()

    async def pass_on(self, first, reader, writer, way):
        try:
            piece = first or await reader.read(1 << 16)
            while True:
                while way in self.node.ring.cuts: await asyncio.sleep(0.02)
                if not piece: return
                writer.write(piece)
                piece = await reader.read(1 << 16)
        except OSError: pass
        finally: writer.close()


class NodeBehindDoor(Node):
    def __init__(self, ring, number, port, door, kind=Door):
        super().__init__(ring, number, port)
        self.door = kind(self, door)

    def advertised_port(self): return self.door.port

    def start(self, *seeds):
        join = ['-join', ','.join(f'{HOST}:{seed.door.port}' for seed in seeds)] if seeds else []
        self.launch([self.ring.program, '-id', self.name, '-addr', f'{HOST}:{self.port}', '-advertise', f'{HOST}:{self.door.port}',
                     '-data', os.path.join(self.folder, 'data'), *self.ring.flags, *join], self.folder, self.ring.environment(self))
        return self


class CuttableRing(Ring):
    """`cuts` has the ways on which nothing passes, as pairs of node names."""

    def __init__(self, *args, **options):
        self.cuts = set()
        super().__init__(*args, **options)

    def found(self, count):
        for _ in range(count): self.add().await_ready()

    def add(self):
        self.made += 1
        port, door = free_ports(2)
        node = NodeBehindDoor(self, self.made, port, door)
        self.nodes.append(node.start(*self.nodes[:1]))
        return node

    def cut(self, one, other): self.cuts = self.cuts | {(one.name, other.name), (other.name, one.name)}

    def heal(self): self.cuts = set()

    def close(self):
        doors = [node.door for node in self.nodes]
        super().close()
        for door in doors: door.close()
