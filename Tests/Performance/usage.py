"""What processes take from the machine: processor time, wake-ups and system calls."""
import os
import shutil
import subprocess
import time
from collections.abc import Callable
from dataclasses import dataclass

import settings


@dataclass(frozen=True)
class Usage:
    """Of all threads. A wake-up is each time that a thread is put on a processor."""

    nanoseconds: int
    wakeups: int

    def __sub__(self, other: 'Usage') -> 'Usage':
        return Usage(self.nanoseconds - other.nanoseconds, self.wakeups - other.wakeups)


def of(pids: list[int]) -> Usage:
    """Processor time includes that of threads and children that have ended, such as Valkey's rewrite of its file."""
    ticks, running, wakeups = 0, 0, 0
    for pid in pids:
        with open(f'/proc/{pid}/stat') as file: ticks += sum(map(int, file.read().rpartition(')')[2].split()[13:15]))
        running += time.clock_gettime_ns((~pid << 3) | 2)  # the clock of clock_getcpuclockid(3)
        for thread in os.listdir(f'/proc/{pid}/task'):
            try:
                with open(f'/proc/{pid}/task/{thread}/schedstat') as file: wakeups += int(file.read().split()[2])
            except (FileNotFoundError, ProcessLookupError): pass  # it has just ended
    return Usage(running + ticks * 10**9 // os.sysconf('SC_CLK_TCK'), wakeups)


def loop_nanoseconds(pid: int) -> int:
    """Processor time of the main thread alone."""
    with open(f'/proc/{pid}/task/{pid}/schedstat') as file: return int(file.read().split()[0])


def await_background(pids: list[int], is_written: Callable[[], bool]) -> None:
    """Waits up to 30 s until the servers have written back what they owe and take less than a fifth of a core."""
    for _ in range(settings.amount(0, 300)):
        was_written, before = is_written(), of(pids)
        time.sleep(0.1)
        if was_written and (of(pids) - before).nanoseconds < 20_000_000: return


def system_calls(pids: list[int], run: Callable[[], int]) -> float | None:
    """For each of the requests that `run` sends. None without perf, or without the right to trace."""
    if not shutil.which('perf'): return None
    # perf counts until `cat` ends, and `cat` echoes only once perf counts.
    counter = subprocess.Popen(['perf', 'stat', '-x', ',', '-e', 'raw_syscalls:sys_enter', '-p', ','.join(map(str, pids)), '--', 'cat'],
                               stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
    try:
        counter.stdin.write('\n')
        counter.stdin.flush()
        requests = run() if counter.stdout.readline() else 0
    except BrokenPipeError:
        requests = 0
    finally:
        _, report = counter.communicate(timeout=20)
    calls = report.strip().partition(',')[0]
    return int(calls) / requests if requests and calls.isdigit() else None
