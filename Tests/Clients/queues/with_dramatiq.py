"""Dramatiq. What it has given to a worker it gives out again only when that worker is gone."""
import signal

import dramatiq
import redis
from dramatiq.brokers.redis import RedisBroker

from . import job

# One call in ten looks for workers that are gone.
broker = RedisBroker(client=job.client(redis), heartbeat_timeout=1000 * job.REDELIVERY_SECONDS, maintenance_chance=100_000)
task = dramatiq.actor(job.run, broker=broker)


def producer(): return task.send


def work():
    broker.emit_after('process_boot')
    dramatiq.Worker(broker, worker_threads=2).start()
    signal.pause()
