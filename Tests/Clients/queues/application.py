"""The processes of one library."""
import collections
import os
import pathlib
import sys
import threading
import time

import processes

from .library import Delivery
from .record import Record
from .tally import Tally

IMPORTED_FROM = str(pathlib.Path(__file__).parents[1])


class Application:
    """A producer and workers. A worker that exits is started again, as a service manager would: several do at any error."""

    def __init__(self, library, route, rate):
        self.library, self.route = library, route
        self.folder = pathlib.Path(processes.folder(f'torc-queues-{library.module}.'))
        self.told, self.failed, self.ran = (Record(self.folder / name) for name in ('told', 'failed', 'ran'))
        self.first, self.restarts, self.closed = 0, 0, threading.Event()
        self.workers = [self._start('work') for _ in range(library.workers)]
        self.producer = self._start('produce', str(library.rate or rate))
        self.supervisor = threading.Thread(target=self._supervise, daemon=True)
        self.supervisor.start()

    def _start(self, role, *arguments):
        program = processes.Server(None)
        program.launch([sys.executable, '-B', '-m', 'queues', self.library.module, role, *arguments], self.folder, {
            **self.route.environment(role), 'PYTHONPATH': os.pathsep.join([self.library.own_packages, IMPORTED_FROM])})
        return program

    def _supervise(self):
        while not self.closed.wait(1):
            for index, worker in enumerate(self.workers):
                if worker.is_alive(): continue
                self.workers[index] = self._start('work')
                self.restarts += 1

    def is_beyond(self, number):
        return (self.told if self.library.delivery is Delivery.READ_AT_THE_END else self.ran).newest() > number

    def done(self):
        """The jobs that ran. Of a list that is read at the end: the acknowledgements of the writes that it kept."""
        if self.library.delivery is not Delivery.READ_AT_THE_END: return self.ran.events()
        kept = {event.number for event in self.ran.events()}
        return [event for event in self.told.events() if event.number in kept]

    def is_caught_up(self): return self.ran.newest() >= self.told.newest()

    def may_need_restart(self):
        """Dramatiq's workers keep jobs to themselves until they end. One of RQ's that is killed for nothing may leave a lock behind."""
        if self.library.delivery is Delivery.READ_AT_THE_END or not self.route.may_have_broken(): return False
        return self.library.delivery is Delivery.KEPT or not self.is_caught_up()

    def idle_seconds(self): return time.time() - self.ran.path.stat().st_mtime

    def begin_to_count(self):
        """What was published before anybody listened is no loss."""
        self.first = self.told.newest() + 1

    def stop_producing(self): (self.folder / 'stop').touch()

    def kill_workers(self):
        for worker in self.workers: processes.kill(worker.process)

    def tally(self):
        told = [event.number for event in self.told.events() if event.number >= self.first]
        runs = collections.Counter(event.number for event in self.ran.events())
        return Tally(self.library, len(told), [number for number in told if number not in runs],
                     [number for number, count in runs.items() if count > 1], self.route.breaks.copy(), self.restarts,
                     len(self.failed.events()))

    def last_words(self): return f'{self.library.name}: {(self.folder / "log").read_text()[-1500:]}'

    def close(self):
        if self.closed.is_set(): return
        self.closed.set()
        self.supervisor.join()
        self.kill_workers()
        processes.kill(self.producer.process)
        self.route.close()
