"""Celery, with late acknowledgements and its results in the same database."""
import os

from celery import Celery

from . import job

app = Celery(broker=job.URL, backend=job.URL)
app.conf.update(task_acks_late=True, worker_prefetch_multiplier=1, broker_transport_options={
    'visibility_timeout': job.REDELIVERY_SECONDS, 'unacked_mutex_expire': job.REDELIVERY_SECONDS, 'unacked_restore_interval': 1})
task = app.task(job.run)


def producer(): return task.delay


def work(): app.worker_main(['worker', '--concurrency', '1', '--hostname', f'{os.getpid()}@localhost'])
