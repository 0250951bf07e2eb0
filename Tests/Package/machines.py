"""Debian machines that run systemd, on a bridge in the network namespace of this process."""
import os
import shutil
import signal
import socket
import subprocess

from processes import folder, until

OPERATOR = '10.0.0.254'


def shell(command, **options):
    """Its output. Fails unless it succeeds."""
    result = subprocess.run(command, shell=isinstance(command, str), capture_output=True, text=True, timeout=300, check=False, **options)
    assert result.returncode == 0, f'{command}: exit code {result.returncode}\n{result.stdout}{result.stderr}'
    return result.stdout


def make_bridge():
    assert [name for _, name in socket.if_nameindex()] == ['lo'], 'run this through scripts/test-package'
    shell(f'ip link set lo up && ip link add ring type bridge && ip address add {OPERATOR}/24 dev ring && ip link set ring up')


class Machine:
    def __init__(self, base, number):
        self.host, self.folder = f'10.0.0.{number}', folder('torc-machine.')
        self.root = os.path.join(self.folder, 'root')
        shell(['cp', '-a', base, self.root])
        # Debian's installer writes this file, and debootstrap does not.
        with open(self.path('/etc/hosts'), 'w') as file: file.write('127.0.0.1 localhost\n')
        with open(os.path.join(self.folder, 'log'), 'w') as log:
            self.process = subprocess.Popen(
                ['systemd-nspawn', '--boot', '--register=no', '--keep-unit', '--console=passive', '--link-journal=no',
                 '--network-bridge=ring', f'--machine=torc{number}', f'--directory={self.root}'], stdout=log, stderr=log, stdin=subprocess.DEVNULL)
        self.init = until(self.find_init, 60, 'systemd runs')
        shell(['nsenter', '-t', self.init, '-n', 'sh', '-c', f'ip address add {self.host}/24 dev host0 && ip link set host0 up'])
        until(lambda: self('systemctl is-system-running || true').strip() in ('running', 'degraded'), 120, 'the machine is up')

    def find_init(self):
        with open(os.path.join(self.folder, 'log')) as log: assert self.process.poll() is None, log.read()
        with open(f'/proc/{self.process.pid}/task/{self.process.pid}/children') as file: children = file.read().split()
        return next((pid for pid in children if os.path.exists(f'/proc/{pid}/root/run/systemd/private')), None)

    def __call__(self, command):
        environment = {'PATH': '/usr/sbin:/usr/bin:/sbin:/bin', 'DEBIAN_FRONTEND': 'noninteractive', 'HOME': '/root'}
        return shell(['nsenter', '-t', self.init, '-a', 'sh', '-ec', f'cd /root; {command}'], env=environment)

    def path(self, path): return self.root + path

    def close(self):
        os.kill(int(self.init), signal.SIGKILL)
        self.process.wait(30)
        shutil.rmtree(self.folder)
