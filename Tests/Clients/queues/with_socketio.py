"""python-socketio: one process emits, and a client of a server in another process hears it."""
import json
import threading

import httpx
import socketio
from werkzeug.serving import make_server

from . import job

PING, PONG, CONNECT, EVENT, SEPARATOR = '2', '3', '40', '42', '\x1e'


def producer():
    manager = socketio.RedisManager(job.URL, write_only=True)
    return lambda number: manager.emit('job', number)


def work():
    application = socketio.WSGIApp(socketio.Server(client_manager=socketio.RedisManager(job.URL), async_mode='threading'))
    server = make_server('127.0.0.1', 0, application, threaded=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    client, url = httpx.Client(timeout=None, trust_env=False), f'http://127.0.0.1:{server.port}/socket.io/?EIO=4&transport=polling'
    url += '&sid=' + json.loads(client.get(url).text[1:])['sid']
    client.post(url, content=CONNECT)
    while True:
        for packet in client.get(url).raise_for_status().text.split(SEPARATOR):
            if packet == PING: client.post(url, content=PONG)
            elif packet.startswith(EVENT): job.run(json.loads(packet.removeprefix(EVENT))[1])
