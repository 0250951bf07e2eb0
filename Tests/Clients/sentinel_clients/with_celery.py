"""Celery: `work` runs the jobs that `produce` sends."""
import contextlib
import itertools
import os
import sys
import time

import redis
from celery import Celery

PORTS = [int(port) for port in os.environ['SENTINELS'].split()]
DATABASE = int(os.environ['DATABASE'])
app = Celery(broker=';'.join(f'sentinel://127.0.0.1:{port}/{DATABASE}' for port in PORTS))
# Without it a worker ends at an error reply, which a node that is cut off gives to what was under way.
app.conf.broker_channel_error_retry = True
app.conf.broker_transport_options = {
    'master_name': 'mymaster', 'socket_timeout': 2, 'socket_connect_timeout': 2, 'health_check_interval': 1,
    'sentinel_kwargs': {'socket_timeout': 0.5}}
master = redis.Sentinel([('127.0.0.1', port) for port in PORTS], socket_timeout=0.5).master_for('mymaster', db=DATABASE)


@app.task(name='add')
def add(number):
    master.set(f'done:celery:{number}', 1)
    os.write(1, b'%d %f\n' % (number, time.time()))


if sys.argv[1] == 'work': app.worker_main(['worker', '--pool', 'solo', '--without-gossip', '--without-mingle'])
for number in itertools.count():
    with contextlib.suppress(Exception): add.delay(number)
    time.sleep(0.05)
