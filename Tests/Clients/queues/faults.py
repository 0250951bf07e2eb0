"""What is done to a store. Each fault hits one server, for so many seconds."""
import itertools
import random
import signal
import time
from collections.abc import Callable
from dataclasses import dataclass


@dataclass(frozen=True)
class Fault:
    name: str
    apply: Callable  # to the store, the victim and the seconds
    hits_master: bool = True

    def victim(self, store): return store.master() if self.hits_master else store.follower()


def _kill(store, server, seconds):
    server.end()
    time.sleep(seconds)
    store.restart(server)


def _pause(store, server, seconds):
    server.process.send_signal(signal.SIGSTOP)
    time.sleep(seconds)
    server.process.send_signal(signal.SIGCONT)


def _cut_off(store, server, seconds):
    with store.network.isolating(server.machine): time.sleep(seconds)


def _replace(store, server, seconds):
    """The server is lost with its disk, and with the packets that had not yet reached the others."""
    with store.network.isolating(server.machine):
        server.end()
        time.sleep(seconds)
    store.replace(server)


KILL, PAUSE, CUT, REPLACE = Fault('killed', _kill), Fault('paused', _pause), Fault('cut off', _cut_off), Fault('replaced', _replace)
KILL_FOLLOWER = Fault('follower killed', _kill, hits_master=False)


def plan(kinds, count, seed, seconds):
    """So many faults, of these kinds in turn, each with a length from the range `seconds`."""
    choice = random.Random(seed)
    return [(fault, choice.uniform(*seconds)) for fault in itertools.islice(itertools.cycle(kinds), count)]
