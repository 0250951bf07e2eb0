"""Clients with the Sentinel configuration of their own documentation.

Each program takes the ports of the sentinels in SENTINELS and a database in DATABASE. Until it is killed, it sets the keys
done:NAME:0, done:NAME:1 and so on, and prints the number and the time of each write that was acknowledged.
"""
import os
import re
import sys
from pathlib import Path

from processes import Server, folder, until

HERE = os.path.dirname(os.path.abspath(__file__))
PROGRAMS = {
    'redis-py': [[sys.executable, 'with_redis_py.py']],
    'celery': [[sys.executable, 'with_celery.py', role] for role in ('work', 'produce')],
    'redis-rb': [['ruby', 'with_redis_rb.rb']],
    'redis-rb-replica': [['ruby', 'with_redis_rb.rb', 'replica']],
    'sidekiq': [['sidekiq', '-c', '1', '-r', './with_sidekiq.rb'], ['ruby', 'with_sidekiq.rb', 'produce']],
    'predis': [['php', 'with_predis.php']],
    'phpredis': [['php', 'with_phpredis.php']],
}
TRANSCRIPTIONS = {
    name: [['env', '-C', '..', sys.executable, '-m', 'sentinel_clients.transcribed', name]]
    for name in ('ioredis', 'go-redis', 'jedis', 'lettuce', 'lettuce-master-replica', 'stackexchange', 'rueidis', 'node-redis')
}


class Writer:
    """The running processes of one client."""

    def __init__(self, name, commands, sentinels, database):
        self.name, self.processes = name, [Server(0) for _ in commands]
        environment = {'SENTINELS': ' '.join(str(sentinel.port) for sentinel in sentinels), 'DATABASE': str(database),
                       'PYTHONDONTWRITEBYTECODE': '1'}
        for process, command in zip(self.processes, commands):
            process.launch(['env', '-C', HERE, *command], folder(f'torc-{name}.'), environment)

    def acknowledged(self):
        """The number and the time of each acknowledged write, oldest first."""
        if not all(process.is_alive() for process in self.processes): raise RuntimeError(f'{self.name} ended: {self.log()}')
        lines = re.findall(r'^(\d+) ([\d.]+)\n', Path(self.processes[0].out).read_text(), re.MULTILINE)
        return [(int(number), float(time)) for number, time in lines]

    def await_writes(self, since):
        """Waits for more writes after that time than a worker can have fetched ahead."""
        until(lambda: sum(time > since for _, time in self.acknowledged()) >= 8, 90, lambda: f'{self.name} writes: {self.log()}')

    def log(self):
        paths = [path for process in self.processes for path in (Path(process.out), Path(process.out).with_name('log'))]
        return '\n'.join(path.read_text()[-100 if path.name == 'out' else -5000:] for path in paths)

    def end(self):
        for process in self.processes: process.end()
