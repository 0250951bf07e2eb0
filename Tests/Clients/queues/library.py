"""The libraries, and what each promises on a store that loses nothing."""
import enum
import importlib.metadata
import os
import sys
from dataclasses import dataclass


class Delivery(enum.Enum):
    KEPT = 'a job stays in the store until it has run'
    POPPED = 'a job is lost, or stranded for minutes, if a call of the worker that takes it breaks'
    PUBLISHED = 'a message reaches those who listen at that moment'
    READ_AT_THE_END = 'nothing is taken out'


@dataclass(frozen=True)
class Library:
    name: str
    module: str
    package: str
    delivery: Delivery
    workers: int = 2  # one, where two would run a job twice on any store
    rate: float | None = None  # jobs a second, where it is not the trial's

    @property
    def own_packages(self):
        """The folder that scripts/setup makes for one that cannot share the others' redis-py."""
        return os.path.join(sys.prefix, self.package)

    @property
    def version(self):
        return next(iter(importlib.metadata.distributions(name=self.package, path=[self.own_packages, *sys.path]))).version


ALL = [
    Library('arq', 'with_arq', 'arq', Delivery.KEPT),
    Library('APScheduler', 'with_apscheduler', 'APScheduler', Delivery.KEPT, workers=1),
    Library('BullMQ', 'with_bullmq', 'bullmq', Delivery.KEPT),
    Library('Dramatiq', 'with_dramatiq', 'dramatiq', Delivery.KEPT),
    Library('stream group', 'with_stream', 'redis', Delivery.KEPT),
    Library('RQ', 'with_rq', 'rq', Delivery.POPPED, rate=2),  # it forks and connects anew for each job
    Library('Celery', 'with_celery', 'celery', Delivery.POPPED),
    Library('Huey', 'with_huey', 'huey', Delivery.POPPED),
    Library('Sidekiq-like list', 'with_list', 'redis', Delivery.POPPED),
    Library('Channels', 'with_channels', 'channels_redis', Delivery.POPPED, workers=1),
    Library('Socket.IO', 'with_socketio', 'python-socketio', Delivery.PUBLISHED, workers=1),
    Library('unread list', 'with_backlog', 'redis', Delivery.READ_AT_THE_END, workers=1),
]
PROBE = Library('probe', 'with_probe', 'redis', Delivery.READ_AT_THE_END, workers=1, rate=50)
