"""Damages the packets that are routed into a TUN device, and hands them back. It stands in for netem, which some kernels lack.

    python -m half_broken.damage DEVICE

Each line on stdin sets the damage: HOST DELAY_SECONDS LOSS BYTES_MAX. Delay and loss hit what HOST sends, and the size limit holds in both
directions. It answers each line with one, and ends with its stdin.
"""
import collections
import contextlib
import os
import random
import select
import socket
import sys
import time

from queues.switch import HELD_MAX, open_device

SOURCE = slice(12, 16)


def main(name):
    device, held = open_device(name), collections.deque()
    host, delay, loss, bytes_max = b'', 0, 0, 0
    print(flush=True)
    while True:
        ready = select.select([sys.stdin, device], [], [], max(0, held[0][0] - time.monotonic()) if held else None)[0]
        if sys.stdin in ready:
            if not (words := sys.stdin.readline().split()): return
            host, (delay, loss, bytes_max) = socket.inet_aton(words[0]), map(float, words[1:])
            print(flush=True)
        if device in ready and len(packet := os.read(device, 1 << 16)) <= bytes_max:
            if packet[SOURCE] != host: deliver(device, packet)
            elif random.random() >= loss and len(held) < HELD_MAX: held.append((time.monotonic() + delay, packet))
        while held and held[0][0] <= time.monotonic(): deliver(device, held.popleft()[1])


def deliver(device, packet):
    with contextlib.suppress(OSError): os.write(device, packet)


if __name__ == '__main__': main(sys.argv[1])
