"""Servers with TLS and passwords. Certificates and secrets are made for the run, in a folder that ends with it."""
import json
import os
import secrets
import subprocess

import processes
import settings
from certificates import Authority
from processes import HOST


class Papers:
    """An authority, a certificate for all nodes, the ring's secret and the default user's password."""

    def __init__(self):
        self.folder = processes.folder('torc-papers.')
        self.authority = Authority(self.folder)
        self.ca, self.pair = self.authority.cert, self.authority.issue()
        self.password = secrets.token_hex(12)
        self.password_file, self.secret_file = self.file('password', self.password), self.file('secret', secrets.token_hex(32))

    def file(self, name, line):
        path = os.path.join(self.folder, name)
        with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), 'w', encoding='utf-8') as file: file.write(line + '\n')
        return path

    def redis_options(self):
        """A port for TLS, and what has a redis-server listen there. Its plain port will be the first that is free."""
        port = processes.free_ports(2)[1]
        return port, ['--tls-port', str(port), '--tls-cert-file', self.pair.cert, '--tls-key-file', self.pair.key, '--tls-auth-clients', 'no']


def torc(port, *words, given='', **variables):
    """Runs torc to its end, without a terminal. `password='…'` sets TORC_PASSWORD, and so on."""
    environment = os.environ | {f'TORC_{name.upper()}': value for name, value in variables.items()}
    return subprocess.run([os.path.join(settings.binaries, 'torc'), '-server', f'{HOST}:{port}', *words], input=given, text=True,
                          capture_output=True, env=environment, timeout=90, start_new_session=True)


class ProtectedRing(processes.Ring):
    """With a secret and a password, for clients with TLS only."""

    def __init__(self, papers, count):
        self.papers = papers
        super().__init__(settings.binaries, count, *papers.pair.flags, '-tls-only', '-secret-file', papers.secret_file,
                         '-password-file', papers.password_file)

    def order(self, *words, given=''):
        """What `torc` prints for the default user."""
        done = torc(self.nodes[0].port, '-tls-ca', self.papers.ca, '-password-file', self.papers.password_file, *words, given=given)
        if done.returncode: raise RuntimeError(f'torc {" ".join(words)}: {done.stderr}')
        return done.stdout

    def await_settled(self, seconds=60):
        self.order('status', '-wait', 'settled', '-nodes', str(len(self.nodes)), '-timeout', f'{seconds}s')

    def led(self):
        there = {node.name for node in self.nodes}
        return sum(node['leads'] or 0 for node in json.loads(self.order('-json', 'status'))['nodes'] if node['id'] in there) == 16384
