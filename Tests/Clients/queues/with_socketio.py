"""python-socketio: one process emits, and a client of a server in another process hears it."""
import json
import threading

import httpx
import socketio
from werkzeug.serving import make_server

from . import job

PING, PONG, CONNECT, EVENT, SEPARATOR = '2', '3', '40', '42', '\x1e'


def manager(**options):
    if job.URL: return socketio.RedisManager(job.URL, **options)
    sentinels = ','.join(f'{host}:{port}' for host, port in job.SENTINELS)
    return socketio.RedisManager(f'redis+sentinel://{sentinels}/{job.DATABASE}/{job.MASTER_NAME}',
                                 redis_options={'sentinel_kwargs': job.SENTINEL_OPTIONS}, **options)


def producer():
    emitter = manager(write_only=True)
    return lambda number: emitter.emit('job', number)


def work():
    application = socketio.WSGIApp(socketio.Server(client_manager=manager(), async_mode='threading'))
    server = make_server('127.0.0.1', 0, application, threaded=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    client, url = httpx.Client(timeout=None, trust_env=False), f'http://127.0.0.1:{server.port}/socket.io/?EIO=4&transport=polling'
    url += '&sid=' + json.loads(client.get(url).text[1:])['sid']
    client.post(url, content=CONNECT)
    while True:
        for packet in client.get(url).raise_for_status().text.split(SEPARATOR):
            if packet == PING: client.post(url, content=PONG)
            elif packet.startswith(EVENT): job.run(json.loads(packet.removeprefix(EVENT))[1])
