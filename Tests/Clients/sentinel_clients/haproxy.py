"""HAProxy with the two checks that are usual in front of Redis with Sentinel."""
import csv
import os
import shutil
import socket
import sys
from pathlib import Path

from guarded import talk
from processes import HOST, Server, folder, free_ports, until

PROGRAM = shutil.which('haproxy', path=os.environ['PATH'] + ':/usr/sbin') or 'haproxy'
QUICK = 'haproxy-votes-100ms'
# Whether the sentinels vote, the interval of the checks, their timeout, and `retries`.
# A retry goes to the same server a second later, so it holds up a client whose server is dead.
VARIANTS = {
    'haproxy-votes': (True, '1s', '2s', 3),
    QUICK: (True, '100ms', '500ms', 0),
    'haproxy-role': (False, '1s', '2s', 3),
}
DEFAULTS = """
global
    maxconn 100
    noreuseport
    stats socket unix@{socket}
defaults
    mode tcp
    retries {retries}
    timeout connect 4s
    timeout client 6m
    timeout server 6m
    timeout check {timeout}
    default-server check inter {interval}
"""
# A sentinel is up in this backend while it names the server. A deployment expects the host; here only the ports differ.
# Nothing is expected of QUIT, which redis-sentinel 7.0 does not know.
VOTES = r"""
backend votes_for_{port}
    option tcp-check
    tcp-check connect
    tcp-check send PING\r\n
    tcp-check expect string +PONG
    tcp-check send SENTINEL\ get-master-addr-by-name\ mymaster\r\n
    tcp-check expect string {port}
    tcp-check send QUIT\r\n
"""
MASTER = r"""
listen master
    bind {host}:{port}
    option tcp-check
    tcp-check connect
    tcp-check send PING\r\n
    tcp-check expect string +PONG
    tcp-check send info\ replication\r\n
    tcp-check expect string role:master
    tcp-check send QUIT\r\n
    tcp-check expect string +OK
"""


class HAProxy(Server):
    def __init__(self, name, servers, sentinels):
        super().__init__(free_ports(1)[0])
        self.name, self.folder = name, Path(folder('torc-haproxy.'))
        self.counts_votes, interval, timeout, retries = VARIANTS[name]
        lines = [DEFAULTS.format(socket=self.folder / 'stats', interval=interval, timeout=timeout, retries=retries)]
        for server in servers if self.counts_votes else []:
            lines.append(VOTES.format(port=server.port))
            lines += [f'    server s{sentinel.port} {HOST}:{sentinel.port}' for sentinel in sentinels]
        lines.append(MASTER.format(host=HOST, port=self.port))
        for port in (server.port for server in servers):
            if self.counts_votes: lines.append(f'    use-server r{port} if {{ srv_is_up(r{port}) }} {{ nbsrv(votes_for_{port}) ge 2 }}')
            lines.append(f'    server r{port} {HOST}:{port} fall 1 rise 1')
        (self.folder / 'haproxy.cfg').write_text('\n'.join(lines) + '\n')
        self.launch([PROGRAM, '-db', '-f', 'haproxy.cfg'], self.folder)
        # Until it listens, `free_ports` would give its port out again.
        until(self.listens, 60, f'{name} listens')

    def listens(self):
        if not self.is_alive(): raise RuntimeError(f'{self.name} ended: {(self.folder / "log").read_text()}')
        with socket.socket() as probe: return probe.connect_ex(self.address) == 0

    @property
    def client(self):
        """The commands of a `Writer` behind it."""
        return [[sys.executable, 'with_haproxy.py', self.name, str(self.port)]]

    def elected(self):
        """The ports of the servers that have two votes or more."""
        with socket.socket(socket.AF_UNIX) as stats:
            stats.connect(str(self.folder / 'stats'))
            stats.sendall(b'show stat\n')
            with stats.makefile() as file: backends = [row for row in csv.DictReader(file) if row['svname'] == 'BACKEND']
        votes = {row['# pxname'].removeprefix('votes_for_'): int(row['act']) for row in backends}
        return {int(port) for port, count in votes.items() if port.isdigit() and count >= 2}

    def await_route(self, master):
        """Waits until new connections go to the master.

        Without a majority of votes HAProxy takes any server that says `role:master`, as every node does. So a client that writes
        does not prove that the votes are right.
        """
        def is_routed():
            try:
                if self.counts_votes and self.elected() != {master.port}: return False
                return b'tcp_port:%d\r' % master.port in talk(self.address, b'INFO server\r\nQUIT\r\n')
            except OSError: return False
        until(is_routed, 60, f'{self.name} leads to the master')
