"""Runs test jobs side by side, each in a process of its own, and reports them as they end."""
import collections
import contextlib
import dataclasses
import enum
import os
import shlex
import signal
import subprocess
import tempfile
import threading
import time
from collections.abc import Sequence

from outcome import CLOSE_CALL, Outcome
from timing import Timing

# Each worker's servers get ports that no other worker uses, so nobody takes the port of a node while it restarts.
FIRST_PORT, PORTS, WORKERS_MAX = 10_000, 1_250, 8
# A job that runs when the processor is idle may wait for most of the others.
IDLE_SECONDS_MAX = 3600


class Tier(enum.Enum):
    """The smallest run that includes a job."""
    QUICK = enum.auto()
    GATE = enum.auto()
    ALL = enum.auto()


class Lane(enum.Enum):
    """What a job may run beside."""
    ALONE = enum.auto()   # It runs first, beside nothing.
    SERIAL = enum.auto()  # It sends one command at a time and mostly waits, so it runs beside everything.
    BUSY = enum.auto()    # It keeps more than one core busy, so it runs beside no other busy or shared job.
    SHARED = enum.auto()
    IDLE = enum.auto()    # It does not look at the clock, so it gets only the CPU time that the others leave.


@dataclasses.dataclass
class Job:
    name: str
    command: list[str]
    tier: Tier = Tier.QUICK
    lane: Lane = Lane.SHARED
    # The arguments of scripts/setup that install what it needs.
    setup: tuple[str, ...] = ()
    needs_debug_build: bool = False
    # A job that hangs is ended and named.
    seconds_max: int = 900
    # True for a script whose exit code is its whole result. Any other job must name the tests that it ran.
    is_one_test: bool = False


def run_when_idle() -> None:
    """Leaves this process only the processor time that others do not want."""
    os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))
    # Where the kernel shares time among sessions first, the session needs the lowest weight too.
    with contextlib.suppress(OSError), open('/proc/self/autogroup', 'w') as group: group.write('19')


def signal_group(process: subprocess.Popen, number: int) -> None:
    with contextlib.suppress(ProcessLookupError): os.killpg(process.pid, number)


class Runner:
    def __init__(self) -> None:
        self.passed, self.failed, self.skipped = 0, 0, 0
        self.reasons: list[str] = []
        self.timings: list[Timing] = []
        self.workers: list[threading.Thread] = []
        self.running: set[subprocess.Popen] = set()
        self.lock = threading.Lock()

    def start(self, jobs: list[Job], workers: int, after: Sequence[list[threading.Thread]] = ()) -> list[threading.Thread]:
        """Starts workers that take these jobs in order, and returns them. Worker n first waits for those in `after[n]`, if given."""
        queue = collections.deque(jobs)

        def work(number: int, awaited: Sequence[threading.Thread]) -> None:
            for worker in awaited: worker.join()
            self.work(queue, number)
        first = len(self.workers)
        assert first + workers <= WORKERS_MAX
        for index in range(workers):
            self.workers.append(threading.Thread(target=work, args=(first + index, after[index] if after else []), daemon=True))
            self.workers[-1].start()
        return self.workers[first:]

    def run_alone(self, jobs: list[Job]) -> None:
        """Runs these one after the other, before any worker is started."""
        self.work(collections.deque(jobs), 0)

    def wait(self) -> None:
        for worker in self.workers: worker.join()

    def stop(self) -> None:
        """Ends the running jobs, and lets no other one start."""
        self.lock.acquire()
        for process in self.running: signal_group(process, signal.SIGTERM)

    def fail(self, reason: str) -> None:
        with self.lock:
            self.failed += 1
            self.reasons.append(reason)

    def conclude(self) -> int:
        """Repeats what failed, and returns the exit code."""
        if self.reasons: print('\nFailed:', *self.reasons, sep='\n')
        print(f'\n{self.passed} passed, {self.failed} failed, {self.skipped} skipped', flush=True)
        return 1 if self.failed or not self.passed else 0

    def work(self, queue: collections.deque, number: int) -> None:
        while True:
            try: job = queue.popleft()
            except IndexError: return
            try: self.report(job, *self.run(job, number))
            except OSError as error: self.report(job, 127, f'error: {error}', Timing(job.name, 0, 0))

    def run(self, job: Job, worker: int) -> tuple[int, str, Timing]:
        """Returns the job's exit code, its output, and the time that it took."""
        began, first, when_idle = time.monotonic(), FIRST_PORT + worker * PORTS, job.lane is Lane.IDLE
        environment = os.environ | {'TORC_TEST_PORTS': f'{first}-{first + PORTS - 1}'}
        with tempfile.TemporaryFile() as output:
            with self.lock:
                process = subprocess.Popen(job.command, stdin=subprocess.DEVNULL, stdout=output, stderr=output, env=environment,
                                           start_new_session=True, preexec_fn=run_when_idle if when_idle else None)
                self.running.add(process)
            seconds_max = IDLE_SECONDS_MAX if when_idle else job.seconds_max
            limit = threading.Timer(seconds_max, signal_group, (process, signal.SIGTERM))
            limit.daemon = True
            limit.start()
            _, status, usage = os.wait4(process.pid, 0)
            limit.cancel()
            process.returncode = os.waitstatus_to_exitcode(status)
            signal_group(process, signal.SIGKILL)
            with self.lock: self.running.remove(process)
            output.seek(0)
            text = output.read().decode(errors='replace')
        seconds = time.monotonic() - began
        if seconds >= seconds_max: text += f'\nerror: it did not end within {seconds_max} s\n'
        return process.returncode, text, Timing(job.name, seconds, usage.ru_utime + usage.ru_stime)

    def report(self, job: Job, code: int, output: str, timing: Timing) -> None:
        outcome = Outcome.of(code, output, is_one_test=job.is_one_test, is_strict=bool(os.environ.get('CI')))
        with self.lock:
            if outcome.failed:
                print(output.rstrip())
                self.reasons += [f'{job.name} (exit code {code})', *(f'    {line[:400]}' for line in outcome.reasons[:10]),
                                 f'    again: {shlex.join(job.command)}']
            self.passed += outcome.passed
            self.failed += outcome.failed
            self.skipped += len(outcome.skips)
            self.timings.append(timing)
            print(f'{outcome.verdict:7}{timing}',
                  *(f'        skipped {name}: {reason}' for name, reason in outcome.skips),
                  *(f'        {line}' for line in CLOSE_CALL.findall(output)[:5]), sep='\n', flush=True)
