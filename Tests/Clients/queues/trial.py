"""Applications side by side on one store."""
import time
from dataclasses import dataclass

from processes import until

from .application import Application
from .routes import ThroughBalancer

STUCK_SECONDS = 20  # longer than job.REDELIVERY_SECONDS


@dataclass(frozen=True)
class Incident:
    """One fault as it went. The times are by time.monotonic."""
    name: str
    seconds: float
    began: float
    whole: float      # the store had all its servers in their roles again
    recovered: float  # every application had run a job that was queued after that


class Trial:
    """Owns the store. `begin`, then `suffer`, then `stop_producing`, then `drain`."""

    def __init__(self, store, libraries, rate, route=ThroughBalancer):
        self.store, self.applications = store, [Application(library, route(store), rate) for library in libraries]
        self.incidents = []

    def __enter__(self): return self

    def __exit__(self, *_): self.close()

    def close(self):
        for application in self.applications: application.close()
        self.store.close()

    def begin(self):
        self._await_progress()
        for application in self.applications: application.begin_to_count()
        self._await_progress()

    def suffer(self, plan, period=0):
        """One fault at a time: the next comes when the store is whole and all work again, `period` seconds later at the soonest."""
        for fault, seconds in plan:
            if self.incidents: time.sleep(max(0, self.incidents[-1].began + period - time.monotonic()))
            victim = fault.victim(self.store)
            began = time.monotonic()
            fault.apply(self.store, victim, seconds)
            self.store.await_whole()
            whole = time.monotonic()
            self._await_progress()
            self.incidents.append(Incident(fault.name, seconds, began, whole, time.monotonic()))

    def stop_producing(self):
        for application in self.applications: application.stop_producing()
        until(lambda: not any(application.producer.is_alive() for application in self.applications), 120, 'the producers end')

    def drain(self, is_awaited, seconds):
        """The tallies, once none of them `is_awaited`, or after so long. Each application is closed as soon as it is done."""
        def is_behind(application):
            if application.closed.is_set(): return False
            if not application.is_caught_up() or is_awaited(application.tally()): return True
            tallies[application] = application.tally()
            application.close()
            return False

        tallies = {}
        self._await(is_behind, seconds)
        return [tallies.get(application) or application.tally() for application in self.applications]

    def _await_progress(self):
        """Until each has run a job that is not queued yet."""
        marks = {application: application.told.newest() for application in self.applications}
        if idle := self._await(lambda application: not application.is_beyond(marks[application]), 120):
            raise TimeoutError('no job runs\n' + '\n'.join(application.last_words() for application in idle))

    def _await(self, is_behind, seconds):
        """Those that are still behind after so long. Workers that stand still after a broken call are restarted, once."""
        began, restarted = time.monotonic(), set()
        while (behind := list(filter(is_behind, self.applications))) and time.monotonic() < began + seconds:
            for application in set(behind) - restarted:
                if min(time.monotonic() - began, application.idle_seconds()) > STUCK_SECONDS and application.may_need_restart():
                    application.kill_workers()
                    restarted.add(application)
            time.sleep(0.2)
        return behind
