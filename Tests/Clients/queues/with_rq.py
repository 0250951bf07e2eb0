"""RQ. A job that was stranded on its way to a worker counts as failed after a minute, and `Retry` queues it again."""
import redis
from rq import Queue, Retry, Worker

from . import job


def producer():
    queue = Queue(connection=job.client(redis))
    return lambda number: queue.enqueue(job.run, number, retry=Retry(10), job_timeout=job.REDELIVERY_SECONDS)


def work():
    # An idle worker looks for stranded jobs only between two waits, which take `worker_ttl` less 15 seconds.
    Worker('default', connection=job.client(redis), maintenance_interval=5, worker_ttl=20).work(logging_level='WARNING')
