"""Celery, with late acknowledgements and its results in the same database."""
import os

from celery import Celery

from . import job

URL = job.URL or ';'.join(f'sentinel://{host}:{port}/{job.DATABASE}' for host, port in job.SENTINELS)
SENTINEL = {} if job.URL else {'master_name': job.MASTER_NAME, 'sentinel_kwargs': job.SENTINEL_OPTIONS}
TIMEOUT_SECONDS = 5  # redis-py's default, which Celery turns off

app = Celery(broker=URL, backend=URL)
app.conf.update(
    task_acks_late=True, worker_prefetch_multiplier=1, broker_channel_error_retry=True,
    redis_socket_timeout=TIMEOUT_SECONDS, result_backend_transport_options=SENTINEL,
    broker_transport_options={
        **SENTINEL, 'socket_timeout': TIMEOUT_SECONDS, 'visibility_timeout': job.REDELIVERY_SECONDS,
        'unacked_mutex_expire': job.REDELIVERY_SECONDS, 'unacked_restore_interval': 1})
task = app.task(job.run)


def producer(): return task.delay


def work(): app.worker_main(['worker', '--concurrency', '1', '--hostname', f'{os.getpid()}@localhost'])
