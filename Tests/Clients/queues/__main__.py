"""One process of an application, in the folder of its records: `MODULE work`, or `MODULE produce JOBS_A_SECOND`."""
import asyncio
import importlib
import inspect
import itertools
import os
import random
import sys
import time

from . import job

LOOP = asyncio.new_event_loop()


def finish(result): return LOOP.run_until_complete(result) if inspect.iscoroutine(result) else result


def produce(application, rate):
    """No number is tried twice, so what runs twice was doubled by the library or the store."""
    enqueue, choice = finish(application.producer()), random.Random(application.__name__)
    for number in itertools.count():
        if os.path.exists('stop'): return
        began = time.monotonic()
        try: finish(enqueue(number))
        except Exception as error:
            print(f'job {number}: {error!r}', file=sys.stderr)
            job.note('failed', number)
        else: job.note('told', number, time.monotonic() - began)
        time.sleep(max(0, began + choice.uniform(0, 2 / rate) - time.monotonic()))


if __name__ == '__main__':
    asyncio.set_event_loop(LOOP)
    module = importlib.import_module(f'queues.{sys.argv[1]}')
    if sys.argv[2] == 'work': finish(module.work())
    else: produce(module, float(sys.argv[3]))
