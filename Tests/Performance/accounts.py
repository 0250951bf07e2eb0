"""Where the processor time of a load goes: in the reference ring, in the floor and in Valkey."""

import collections
import pathlib

import usage
from goals import AT_MOST
from row import Row


def loop_ticks(pid: int) -> tuple[int, int]:
    """The clock ticks of the main thread, in user space and in the kernel."""
    user, kernel = pathlib.Path(f"/proc/{pid}/task/{pid}/stat").read_text().rpartition(")")[2].split()[11:13]
    return int(user), int(kernel)


class Account:
    """Counts from its creation until `rows`. The ticks only divide a loop's time; its sum comes from the scheduler's clock."""

    def __init__(self, loops: dict[str, int], others: dict[str, list[int]]) -> None:
        """`loops` has the pid of each of Torc's nodes by its role, and `others` the pids of each other side."""
        self._loops, self._sides = loops, {"Torc": list(loops.values())} | others
        self._requests: collections.Counter[str] = collections.Counter()
        self._totals: dict[str, int] = {name: usage.of(pids).nanoseconds for name, pids in self._sides.items()}
        self._began: dict[int, tuple[int, int, int]] = {pid: (usage.loop_nanoseconds(pid), *loop_ticks(pid)) for pid in loops.values()}

    def add(self, pids: list[int], requests: int) -> None:
        for name, own in self._sides.items():
            self._requests[name] += requests if set(own) == set(pids) else 0

    def rows(self, table: str, load: str) -> list[Row]:
        totals: dict[str, float] = {name: usage.of(pids).nanoseconds - self._totals[name] for name, pids in self._sides.items()}
        parts: dict[str, float] = {"loops in the kernel": 0}
        for role, pid in self._loops.items():
            now: tuple[int, int, int] = (usage.loop_nanoseconds(pid), *loop_ticks(pid))
            nanoseconds, user, kernel = (end - start for start, end in zip(self._began[pid], now, strict=True))
            parts[role] = nanoseconds * user / max(1, user + kernel)
            parts["loops in the kernel"] += nanoseconds - parts[role]
        parts["other threads"] = totals["Torc"] - sum(parts.values())
        figures: dict[str, float] = {name: value / self._requests["Torc"] for name, value in parts.items()}
        figures |= {name: value / self._requests[name] for name, value in totals.items() if self._requests[name]}
        return [Row(table, load, "µs", AT_MOST, None, [value / 1e3], column=name) for name, value in figures.items()]
