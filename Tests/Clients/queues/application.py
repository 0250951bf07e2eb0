"""The processes of one library."""
import collections
import os
import pathlib
import sys
import threading
import time

import processes

from .balancer import Balancer
from .library import Delivery
from .tally import Tally

IMPORTED_FROM = str(pathlib.Path(__file__).parents[1])


class Application:
    """A producer and workers. A worker that exits is started again, as a service manager would: several do at any error."""

    def __init__(self, library, store, rate):
        self.library, self.balancer = library, Balancer(store.address)
        self.folder = pathlib.Path(processes.folder(f'torc-queues-{library.module}.'))
        for record in ('told', 'ran'): (self.folder / record).touch()
        self.first, self.restarts, self.closed = 0, 0, threading.Event()
        self.workers = [self._start('work') for _ in range(library.workers)]
        self.producer = self._start('produce', str(rate))
        self.supervisor = threading.Thread(target=self._supervise, daemon=True)
        self.supervisor.start()

    def _start(self, *role):
        program = processes.Server(None)
        program.launch([sys.executable, '-B', '-m', 'queues', self.library.module, *role], self.folder, {
            'QUEUE_URL': self.balancer.url, 'PYTHONPATH': os.pathsep.join([self.library.own_packages, IMPORTED_FROM])})
        return program

    def _supervise(self):
        while not self.closed.wait(1):
            for index, worker in enumerate(self.workers):
                if worker.is_alive(): continue
                self.workers[index] = self._start('work')
                self.restarts += 1

    def numbers(self, record): return [int(line) for line in (self.folder / record).read_text().split('\n')[:-1]]

    def newest(self, record): return max(self.numbers(record), default=-1)

    def is_beyond(self, number):
        return self.newest('told' if self.library.delivery is Delivery.READ_AT_THE_END else 'ran') > number

    def idle_seconds(self): return time.time() - (self.folder / 'ran').stat().st_mtime

    def begin_to_count(self):
        """What was published before anybody listened is no loss."""
        self.first = self.newest('told') + 1

    def stop_producing(self): (self.folder / 'stop').touch()

    def kill_workers(self):
        for worker in self.workers: processes.kill(worker.process)

    def tally(self):
        told = [number for number in self.numbers('told') if number >= self.first]
        runs = collections.Counter(self.numbers('ran'))
        return Tally(self.library, len(told), [number for number in told if number not in runs],
                     [number for number, count in runs.items() if count > 1], self.balancer.breaks.copy(), self.restarts)

    def last_words(self): return f'{self.library.name}: {(self.folder / "log").read_text()[-1500:]}'

    def close(self):
        self.closed.set()
        self.supervisor.join()
        self.kill_workers()
        processes.kill(self.producer.process)
        self.balancer.close()
