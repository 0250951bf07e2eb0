"""A ring that is only played, for the page at /: any size, any trouble, at once. The page comes from the sources as they are.

python Tests/Clients/stage.py [PORT] [NODES] serves it, so that one can work on the page without a build.
"""
import bisect
import collections
import http.server
import itertools
import json
import math
import os
import random
import re
import sys
import threading
import time
import urllib.parse

import settings

BOARD = os.path.join(settings.ROOT, 'Sources', 'Board')
SLOTS = 16384


def page(nonce):
    """As the C compiler and the node make it."""
    with open(os.path.join(BOARD, 'board.c'), encoding='utf-8') as file: names = re.findall(r'#embed "(.*?)"', file.read())
    parts = []
    for name in names:
        with open(os.path.join(BOARD, name), encoding='utf-8') as file: parts.append(file.read())
    return ''.join(parts).replace('%NONCE%', nonce)


def policy(nonce):
    """That of the node, from its source."""
    with open(os.path.join(settings.ROOT, 'Sources', 'HTTPServer', 'HTTPBoard.swift'), encoding='utf-8') as file: source = file.read()
    return re.search(r"default-src.*?'none'(?=\n)", source, re.DOTALL)[0].replace('\\(nonce)', nonce).replace('\\\n', '').replace('  ', '')


def played_reports():
    """The answers that come from all nodes, by path."""
    def key(name, **fields): return {'database': 0, 'key': name, 'truncated': False} | fields

    hot = [key(f'product:{rank * 37}', estimated_requests_per_second=1900 / rank, estimated_writes_per_second=40 / rank) for rank in range(1, 7)]
    command = {'time_ms': int(time.time() * 1000), 'duration_us': 84000, 'node': 'server2', 'client': '10.0.0.7:50212', 'database': 0}
    largest = {
        'complete': True, 'keys_scanned': 4100, 'keys_left': 0, 'bytes_scanned': 9_400_000, 'age_ms': 2000,
        'keys': [key('queue:mail', type='list', bytes=3_100_000), key('ranking', type='zset', bytes=820_000)],
        'prefixes': [{'database': 0, 'prefix': prefix, 'estimated_keys': keys, 'estimated_bytes': size}
                     for prefix, keys, size in [('session:', 3280, 4_700_000), ('queue:', 2, 3_200_000), ('', 41, 900_000)]]}
    reports = {'/cluster/hot-keys': {'window_ms': 14000, 'keys': hot}, '/cluster/largest-keys': largest,
               '/cluster/slow-commands': {'commands': [command | {'arguments': ['LRANGE', 'queue:mail', '0', '-1']}]}}
    return {path: report | {'missing_nodes': []} for path, report in reports.items()}


class Stage:
    """What `/cluster` and the events say. Tests change `nodes` and the rest as they like; `place` spreads the slots anew."""

    def __init__(self, count, replicas=3, seed=1):
        self.random = random.Random(seed)
        self.replicas, self.waiting, self.warnings, self.error = replicas, [], [], None
        self.silent, self.values, self.watchers, self.summary = False, {}, 0, ''
        self.nodes, self.databases = {}, []
        self.ring, self.affected_keys = {}, None
        self.history_seconds, self.failovers = 86400, [(30000, 'server2')]  # the failovers by their age in seconds
        self.asked = collections.Counter()
        self.reports = played_reports()
        self.add_database(0, leader=None)
        for number in range(1, count + 1): self.add(f'server{number}')
        self.place()

    def add(self, name, **fields):
        # The page asks other nodes whether they live: a name that never leads anywhere.
        self.nodes[name] = {
            'id': name, 'addr': f'{name}.invalid:8081', 'zone': '', 'status': 'active', 'liveness': 'alive',
            'weight': 100, 'version': '2.0', 'keys': 4100, 'bytes': 9_400_000, 'connections': 12, 'load': self.random.uniform(0.6, 1),
            'resident_bytes': 96 << 20, 'disk_bytes': 210 << 20, 'disk_free_bytes': 38 << 30, 'errors_per_second': 0,
        } | fields

    def add_database(self, number, **fields):
        self.databases.append({
            'number': number, 'keys': 4100, 'bytes': 9_600_000, 'maxmemory': 0, 'shares_maxmemory': False, 'maxmemory_policy': 'noeviction',
            'durability': 'quorum', 'hits': 0, 'misses': 0, 'evicted_keys': 0, 'leader': 'server1'} | fields)
        return self.databases[-1]

    def place(self):
        """As nodes do it in principle: each has points on the ring. Who is dead or comes leads nothing."""
        points = sorted((random.Random(f'{name}{index}').randrange(SLOTS), name) for name in self.nodes for index in range(120))
        places = [point for point, _ in points]
        able = {name for name, node in self.nodes.items() if node['liveness'] == 'alive' and node['status'] == 'active'}
        placed = []
        for slot in range(SLOTS):
            found, at = [], bisect.bisect(places, slot)
            for index in range(at, at + len(points)):
                name = points[index % len(points)][1]
                if name not in found: found.append(name)
                if len(found) >= min(self.replicas, len(self.nodes)): break
            placed.append(sorted(found, key=lambda name: name not in able) if able else found)
        # In one step: the server's threads read it meanwhile.
        self.members = placed

    def cluster(self):
        if self.error: return {'error': self.error}
        leads, holds = dict.fromkeys(self.nodes, 0), dict.fromkeys(self.nodes, 0)
        for members in self.members:
            leads[members[0]] += 1
            for name in members: holds[name] += 1
        nodes = []
        for name, node in self.nodes.items():
            is_dead, node = node['liveness'] == 'dead', dict(node)
            load = node.pop('load') * (0.9 + 0.2 * self.random.random())
            told = {
                'targets': holds[name], 'holds': holds[name], 'leads': leads[name], 'requests_per_second': int(1400 * load),
                'keys_led': node['keys'] // min(self.replicas, len(self.nodes)),
                'p50_us': int(180 + 90 * load), 'p99_us': int(900 + 1500 * load * self.random.random()),
            }
            if is_dead: told = dict.fromkeys(told, None) | {'targets': holds[name]}
            if is_dead: node |= {'keys': None, 'bytes': None, 'connections': None}
            nodes.append({**node, **told, **{key: value for key, value in node.items() if key in told}})
        alive = {name for name, node in self.nodes.items() if node['liveness'] != 'dead'}
        copies = [len(alive.intersection(members)) for members in self.members]
        slots = {'under_replicated': sum(count < self.replicas for count in copies), 'copies_min': min(copies),
                 'failures_tolerated': max(min(copies) - self.replicas // 2 - 1, 0),
                 'without_majority': sum(2 * count <= len(members) for count, members in zip(copies, self.members, strict=True))}
        return {'slots': slots, 'ring': {'id': '41972c0c8e169f0d', 'replicas': self.replicas, 'nodes': len(nodes)} | self.ring, 'nodes': nodes,
                **({'affected_keys': self.affected_keys} if self.affected_keys else {}),
                'waiting': self.waiting, 'warnings': self.warnings, 'databases': self.databases, 'summary': self.summary}

    def timeline(self, step, span):
        now, names = int(time.time()), list(self.nodes)

        def point(at):
            load = 1 + 0.6 * math.sin((at - now) / 9000) + 0.1 * random.Random(at).random()
            stall = 30 if any(0 <= at - (now - age) < step for age, _ in self.failovers) else 1
            return {'time_s': at, 'requests_per_second': int(1100 * len(names) * load), 'errors_per_second': 0, 'p50_us': int(250 * load),
                    'p99_us': int(1600 * load * stall), 'round_trip_us': int(300 * load), 'sync_us': int(900 * load * stall),
                    'keys': 4100 - (now - at) // 40, 'bytes': 9_600_000 - (now - at) * 60}

        end = now // step * step
        return {'time_s': now, 'step_s': step, 'points': [point(at) for at in range(end - min(span, self.history_seconds) + step, end + 1, step)],
                'failovers': [{'time_s': now - age, 'node': name, 'slots': SLOTS} for age, name in self.failovers if age <= span],
                'nodes': [{'id': name, 'sync_us': 900, 'round_trips': [{'to': other, 'us': 310} for other in names[:8] if other != name]}
                          for name in names]}

    def leaders(self):
        names = list(self.nodes)
        runs = [(names.index(name), len(list(group))) for name, group in itertools.groupby(self.members, key=lambda item: item[0])]
        return {'nodes': names, 'runs': [number for run in runs for number in run]}

    def explain(self, key):
        value = self.values.get(key)
        slot = sum(key) * 37 % SLOTS
        members = [{'id': name, 'addr': self.nodes[name]['addr'], 'alive': self.nodes[name]['liveness'] == 'alive',
                    'version': None if value is None else '3.17'} for name in self.members[slot]]
        told = {'key': urllib.parse.quote_from_bytes(key), 'slot': slot, 'leader': members[0]['id'], 'members': members,
                'version': None, 'what': None, 'waiting_for': None}
        if value is not None: told |= {'version': '3.17', 'bytes': len(value), 'written': '2026-12-24T13:00:00.000Z', 'expires': None}
        return told


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'

    def log_message(self, *words): pass

    def answer(self, body, kind='application/json', status=200, **fields):
        body = body if isinstance(body, bytes) else (body if isinstance(body, str) else json.dumps(body)).encode()
        self.send_response(status)
        for name, value in ({'Content-Type': kind, 'Content-Length': len(body)} | fields).items(): self.send_header(name.replace('_', '-'), str(value))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        stage, url = self.server.stage, urllib.parse.urlsplit(self.path)
        query = urllib.parse.parse_qs(url.query, keep_blank_values=True, encoding='latin-1')
        key = query.get('key', [''])[0].encode('latin-1')
        stage.asked[url.path] += 1
        if url.path == '/': self.answer(page('feed'), 'text/html; charset=utf-8', Content_Security_Policy=policy('feed'))
        elif url.path == '/cluster/events': self.play(stage)
        elif url.path == '/cluster/timeline': self.answer(stage.timeline(300, 86400))
        elif url.path == '/cluster/timeline/hour': self.answer(stage.timeline(10, 3600))
        elif url.path in stage.reports: self.answer(stage.reports[url.path])
        elif url.path == '/cluster/explain': self.answer(stage.explain(key))
        elif url.path == '/get' and key in stage.values: self.answer(stage.values[key], 'application/octet-stream')
        elif url.path == '/kv': self.answer({'keys': [urllib.parse.quote_from_bytes(item) for item in stage.values], 'cursor': None})
        elif url.path == '/livez': self.answer('ok\n', 'text/plain')
        else: self.answer({'error': 'there is nothing'}, status=404)

    def play(self, stage):
        self.send_response(200)
        self.send_header('Content-Type', 'text/event-stream')
        self.send_header('Connection', 'close')
        self.end_headers()
        stage.watchers += 1
        try:
            self.tell('node', {'id': next(iter(stage.nodes), 'server1'), 'version': '2.0'})
            while not self.server.is_over:
                if not stage.silent:
                    self.tell('cluster', stage.cluster())
                    self.tell('leaders', stage.leaders())
                time.sleep(self.server.interval)
        except OSError: pass
        finally: stage.watchers -= 1
        self.close_connection = True

    def tell(self, name, data):
        self.wfile.write(f'event: {name}\ndata: {json.dumps(data)}\n\n'.encode())


class Server(http.server.ThreadingHTTPServer):
    daemon_threads = True
    request_queue_size = 64

    def __init__(self, stage, interval=1.0, port=0):
        super().__init__(('127.0.0.1', port), Handler)
        self.stage, self.interval, self.is_over = stage, interval, False
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def handle_error(self, request, client_address):
        """A browser that goes away is none."""
        if not isinstance(sys.exception(), ConnectionError): super().handle_error(request, client_address)

    @property
    def url(self): return f'http://127.0.0.1:{self.server_port}/'

    def close(self):
        self.is_over = True
        self.shutdown()
        self.server_close()


if __name__ == '__main__':
    port, count = [int(word) for word in sys.argv[1:]] + [19000, 3][len(sys.argv) - 1:]
    print(Server(Stage(count), port=port).url, flush=True)
    threading.Event().wait()
