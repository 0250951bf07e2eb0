"""Nodes of two peer protocols refuse each other by name, and keep running."""
import contextlib
import signal
import socket
import struct
import threading

from guarded import GuardedCase, talk
from processes import HOST, free_ports, until

ADVICE = "upgrade all nodes and gateways to one release, at once with torc restart -all -exec COMMAND"
# The answer of release 0.3.0, which calls it final.
REFUSAL = b'this node speaks version 7 of the protocol, but: invalid("protocol version 8")'


def framed(body: bytes) -> bytes:
    return struct.pack("<I", len(body)) + body


class OtherNode:
    """Refuses every hello as a node of protocol 7 does."""

    def __init__(self, port: int) -> None:
        self.listener = socket.create_server((HOST, port))
        self.refusals = 0
        self.thread = threading.Thread(target=self.serve, daemon=True)
        self.thread.start()

    def serve(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                with self.listener.accept()[0] as link, contextlib.suppress(OSError):
                    link.recv(4096)
                    link.sendall(framed(b"\x02" + framed(REFUSAL) + b"\x01"))
                    self.refusals += 1

    def close(self) -> None:
        with contextlib.suppress(OSError):
            self.listener.shutdown(socket.SHUT_RDWR)
        self.thread.join()
        self.listener.close()


class OtherProtocolTests(GuardedCase):
    def other_node(self, port: int) -> OtherNode:
        return self.enterContext(contextlib.closing(OtherNode(port)))

    def test_a_hello_of_another_protocol_gets_advice_that_is_not_final_and_is_logged_once(self) -> None:
        node = self.node().start().await_ready()
        for _ in range(3):
            answer = talk(node.address, b"\xf5" + framed(struct.pack("<H", 7) + bytes(60)))
            self.assertIn(f"of the peer protocol, and yours version 7: {ADVICE}".encode(), answer)
            self.assertEqual(answer[-1], 0)
        node.await_log("that node speaks version 7 of the peer protocol")
        self.assertEqual(node.log.count(ADVICE), 1)

    def test_an_upgraded_member_keeps_dialling_and_serves_once_its_peer_is_upgraded(self) -> None:
        first = self.node().start("-replicas", 2).await_ready()
        second = self.node().start("-replicas", 2, *first.seed)
        self.settle([first, second])
        self.torc(first, "SET", "color", "blue")
        for node in first, second:
            node.end(signal.SIGKILL)
        other = self.other_node(first.port)
        second.start(*first.seed)
        warning = f"{first.name} speaks version 7 of the peer protocol"
        second.await_log(warning)
        until(lambda: other.refusals > 16, 60, "the node keeps dialling")
        self.assertIn(warning, self.torc(second, "STATUS"))
        self.assertEqual(second.log.count(warning), 1)
        self.assertIn(b" 503 ", talk(second.address, b"GET /healthz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"))
        other.close()
        first.start()
        self.settle([first, second])
        self.assertIn("blue", self.torc(second, "GET", "color"))
        self.assertNotIn("peer protocol", self.torc(second, "STATUS"))

    def test_new_nodes_found_no_ring_beside_a_node_of_another_protocol(self) -> None:
        ports = free_ports(3)
        self.other_node(ports[0])
        nodes = [self.node(port).start("-join", ",".join(f"{HOST}:{each}" for each in ports)) for port in ports[1:]]
        for node in nodes:
            node.await_log(f"{HOST}:{ports[0]} speaks version 7 of the peer protocol")
            node.await_log(f"these do not answer yet: {HOST}:{ports[0]}")
            self.assertIsNone(node.process.poll())
