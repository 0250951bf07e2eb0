"""Records where the time of a run went."""
import contextlib
import dataclasses
import os
import time
from collections.abc import Iterator

LONGEST = 15


@dataclasses.dataclass(frozen=True)
class Timing:
    name: str
    seconds: float
    cpu_seconds: float

    def __str__(self) -> str:
        return f'{self.seconds:7.1f} s {self.cpu_seconds:7.1f} s CPU  {self.name}'


def cpu_seconds() -> float:
    """The CPU time of this process and of its descendants that have ended."""
    return sum(os.times()[:4])


@contextlib.contextmanager
def timed(name: str, timings: list[Timing]) -> Iterator[None]:
    began, used = time.monotonic(), cpu_seconds()
    yield
    timings.append(Timing(name, time.monotonic() - began, cpu_seconds() - used))


def summary(phases: list[Timing], jobs: list[Timing]) -> str:
    longest = sorted(jobs, key=lambda job: -job.seconds)[:LONGEST]
    return '\n'.join(['', 'The longest jobs:', *map(str, longest), '', 'Where the time went:', *map(str, phases)])
