"""APScheduler: a paused scheduler adds jobs to the store, and another one runs them."""
import redis
from apscheduler.jobstores.redis import RedisJobStore
from apscheduler.schedulers.background import BackgroundScheduler
from apscheduler.schedulers.blocking import BlockingScheduler
from redis.connection import parse_url

from . import job


def made(kind):
    options = parse_url(job.URL) if job.URL else {'connection_pool': job.client(redis).connection_pool}
    return kind(jobstores={'jobs': RedisJobStore(**options)}, timezone='UTC')


def producer():
    scheduler = made(BackgroundScheduler)
    scheduler.start(paused=True)
    return lambda number: scheduler.add_job(job.run, args=[number], jobstore='jobs', misfire_grace_time=None)


def work():
    scheduler = made(BlockingScheduler)
    # It looks into its stores only when it knows of something that is due.
    scheduler.add_job(lambda: None, 'interval', seconds=0.5, misfire_grace_time=None)
    scheduler.start()
