"""Carries IP packets between TUN devices after a delay, as tc's netem does on kernels that have it.

    switch.py SECONDS DEVICE...

The packets for an address that ends in .1 go to the first device, and so on. Each line on stdin is the number of the device that is
cut off from now on, or 0 for none. The reply, and the first line of output, is the mean delay so far in seconds. It ends with its stdin.
"""
import collections
import contextlib
import fcntl
import os
import select
import struct
import sys
import time

TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454ca, 0x0001, 0x1000
LAST_BYTE_OF_DESTINATION = 19
HELD_MAX = 10_000


def open_device(name):
    device = os.open('/dev/net/tun', os.O_RDWR | os.O_NONBLOCK)
    fcntl.ioctl(device, TUNSETIFF, struct.pack('16sH22x', name.encode(), IFF_TUN | IFF_NO_PI))
    return device


class Switch:
    def __init__(self, delay, names):
        self.delay, self.devices = delay, {number: open_device(name) for number, name in enumerate(names, 1)}
        self.held, self.isolated = collections.deque(), None
        self.delivered, self.total_delay = 0, 0

    def run(self):
        self._reply()
        while True:
            wait = max(0, self.held[0][0] + self.delay - time.monotonic()) if self.held else None
            # Unlike poll, select can wait for less than a millisecond.
            for source in select.select([sys.stdin, *self.devices.values()], [], [], wait)[0]:
                if source is not sys.stdin: self._receive(source)
                elif line := sys.stdin.readline():
                    self.isolated = self.devices.get(int(line))
                    self._reply()
                else: return
            self._deliver()

    def _reply(self): print(self.total_delay / max(1, self.delivered), flush=True)

    def _receive(self, source):
        packet = os.read(source, 1 << 16)
        is_ipv4 = packet[0] >> 4 == 4
        if is_ipv4 and len(self.held) < HELD_MAX and (sink := self.devices.get(packet[LAST_BYTE_OF_DESTINATION])):
            self.held.append((time.monotonic(), source, sink, packet))

    def _deliver(self):
        while self.held and (waited := time.monotonic() - self.held[0][0]) >= self.delay:
            _, source, sink, packet = self.held.popleft()
            if self.isolated in (source, sink): continue
            with contextlib.suppress(OSError): os.write(sink, packet)
            self.delivered += 1
            self.total_delay += waited


if __name__ == '__main__': Switch(float(sys.argv[1]), sys.argv[2:]).run()
