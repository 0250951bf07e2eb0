"""Applications side by side on one store."""
import time

from processes import until

from .application import Application
from .library import Delivery

STUCK_SECONDS = 20  # longer than job.REDELIVERY_SECONDS


class Trial:
    """Owns the store. `begin`, then `suffer`, then `finish`."""

    def __init__(self, store, libraries, rate):
        self.store, self.applications = store, [Application(library, store, rate) for library in libraries]

    def __enter__(self): return self

    def __exit__(self, *_):
        for application in self.applications: application.close()
        self.store.close()

    def begin(self):
        self._await_progress()
        for application in self.applications: application.begin_to_count()
        self._await_progress()

    def suffer(self, plan, period=0):
        """One fault at a time: the next comes when the store is whole and all work again, `period` seconds later at the soonest."""
        for fault, seconds in plan:
            end = time.monotonic() + period
            fault(self.store, seconds)
            self.store.await_whole()
            self._await_progress()
            time.sleep(max(0, end - time.monotonic()))

    def finish(self, is_awaited, seconds):
        """The tallies, once none of them `is_awaited`, or after so long."""
        self._await_progress()
        for application in self.applications: application.stop_producing()
        until(lambda: not any(application.producer.is_alive() for application in self.applications), 120, 'the producers end')
        last = {application: application.newest('told') for application in self.applications}
        self._await(lambda application: application.newest('ran') < last[application] or is_awaited(application.tally()), seconds)
        return [application.tally() for application in self.applications]

    def _await_progress(self):
        """Until each has run a job that is not queued yet."""
        marks = {application: application.newest('told') for application in self.applications}
        if idle := self._await(lambda application: not application.is_beyond(marks[application]), 120):
            raise TimeoutError('no job runs\n' + '\n'.join(application.last_words() for application in idle))

    def _await(self, is_behind, seconds):
        """Those that are still behind after so long. Workers that stand still after a broken call are restarted, once."""
        began, restarted = time.monotonic(), set()
        while (behind := list(filter(is_behind, self.applications))) and time.monotonic() < began + seconds:
            for application in set(behind) - restarted:
                if application.library.delivery is Delivery.READ_AT_THE_END or not application.balancer.breaks: continue
                if min(time.monotonic() - began, application.idle_seconds()) > STUCK_SECONDS:
                    application.kill_workers()
                    restarted.add(application)
            time.sleep(0.2)
        return behind
