"""arq, which gives a job out again ten seconds after its timeout."""
import arq
from arq.connections import RedisSettings

from . import job

SETTINGS = RedisSettings.from_dsn(job.URL)


async def task(context, number): job.run(number)


async def producer():
    pool = await arq.create_pool(SETTINGS)
    return lambda number: pool.enqueue_job('task', number)


def work(): arq.Worker([task], redis_settings=SETTINGS, job_timeout=job.REDELIVERY_SECONDS - 10, max_tries=100).run()
