"""Runs rendered pod templates as a kubelet would, each in namespaces of its own, with its user, volumes and a read-only root.

The namespaces have no names and no link to the machine's network. They end with their processes. A hosts file stands in for DNS.
"""
import base64
import contextlib
import ctypes
import itertools
import os
import re
import shlex
import shutil
import signal
import subprocess
from pathlib import Path

import processes
import settings
from processes import Server, until

SECONDS = 180
CLONE_NEWNET = 0x40000000


def shell(script, *prefix):
    code, output, errors = processes.run([*prefix, 'sh', '-ec', script], SECONDS)
    if code: raise RuntimeError(f'{script}: {errors}')
    return output


def selects(selector, resource): return selector.items() <= resource['metadata']['labels'].items()


def image_environment():
    lines = re.findall(r'^ENV (.*)', Path(settings.ROOT, 'Dockerfile').read_text(), re.M)
    return dict(pair.split('=') for line in lines for pair in line.split()) | {'PATH': '/programs:/usr/bin:/bin'}


class Process(Server):
    def __init__(self, command, folder):
        super().__init__(None)
        self.folder = folder
        self.launch(command, folder)

    @property
    def output(self): return (self.folder / 'out').read_text() + (self.folder / 'log').read_text()

    def wait(self): return self.process.wait(SECONDS)


class Sandbox(Process):
    """Holds new namespaces, which `script` sets up."""

    def __init__(self, script, folder):
        super().__init__(['unshare', '--net', '--mount', '--uts', 'sh', '-ec',
                          f'ip link set lo up\n{script}\necho prepared\nexec sleep infinity'], folder)
        until(lambda: 'prepared' in self.output or not self.is_alive(), SECONDS, 'the namespaces are made')
        if not self.is_alive(): raise RuntimeError(self.output)
        self.enter = ['nsenter', '--target', str(self.pid), '--net', '--mount', '--uts']


class Cluster:
    """The network, DNS, Secrets and volumes of the Kubernetes namespace `shop`."""

    def __init__(self):
        self.folder = Path(processes.folder('torc-helm.'))
        self.pods, self.services, self.secrets, self.numbers = {}, [], {}, itertools.count(2)
        self.switch = Sandbox('ip link add pods address 02:00:00:00:00:01 type bridge\n'
                              'ip address add 10.77.0.1/24 dev pods\nip link set pods up', self.folder / 'switch')
        self.etc = self.folder / 'etc'
        self.etc.mkdir()
        shutil.copy('/etc/ld.so.cache', self.etc)
        (self.etc / 'nsswitch.conf').write_text('hosts: files\n')
        (self.etc / 'host.conf').write_text('multi on\n')
        self.image = self._image()

    def _image(self):
        """The sources of the image's files, by their path in it."""
        programs = [Path(settings.binaries, 'torc-node'), Path(settings.binaries, 'torc')]
        libraries = re.findall(r'=> (/\S+)/', shell(shlex.join(['ldd', *map(str, programs)])))
        folders = ['/usr', '/bin', '/lib', '/lib64', '/dev', '/proc', *(path for path in libraries if not path.startswith('/lib'))]
        return {path: Path(path) for path in folders if os.path.exists(path)} | {'/etc': self.etc} | {
            f'/programs/{path.name}': path for path in (*programs, Path(settings.ROOT, 'scripts', 'container'))}

    def apply(self, resources):
        """Keeps a Secret that exists, as the chart does where Helm can look it up."""
        self.services = [item for item in resources if item['kind'] == 'Service']
        for item in resources:
            if item['kind'] == 'Secret':
                data = {key: base64.b64decode(value).decode() for key, value in item['data'].items()}
                self.secrets.setdefault(item['metadata']['name'], data)

    def publish(self):
        lines = ['127.0.0.1 localhost', '10.77.0.1 kubernetes.default.svc.cluster.local']
        for service, pod in itertools.product(self.services, self.pods.values()):
            name, spec = service['metadata']['name'], service['spec']
            if spec.get('publishNotReadyAddresses') and selects(spec['selector'], pod.template):
                lines.append(f'{pod.ip} {name}.shop.svc.cluster.local')
                if pod.subdomain == name: lines.append(f'{pod.ip} {pod.name}.{name}.shop.svc.cluster.local')
        (self.etc / 'hosts.new').write_text('\n'.join(lines) + '\n')
        (self.etc / 'hosts.new').replace(self.etc / 'hosts')

    def claim(self, pod_name): return self.folder / 'claims' / pod_name

    def logs(self): return ''.join(f'\n--- {name}\n{pod.main.output[-2500:]}' for name, pod in self.pods.items())

    def close(self):
        for pod in list(self.pods.values()): pod.kill()
        self.switch.end()
        shutil.rmtree(self.folder, ignore_errors=True)


@contextlib.contextmanager
def network_of(sandbox):
    """Sockets that this thread makes meanwhile belong to that network."""
    def enter(file):
        if ctypes.CDLL(None, use_errno=True).setns(file.fileno(), CLONE_NEWNET): raise OSError(ctypes.get_errno(), 'setns')

    with open('/proc/thread-self/ns/net') as own, open(f'/proc/{sandbox.pid}/ns/net') as other:
        enter(other)
        try: yield
        finally: enter(own)


class Pod:
    """Runs the first container of a template, at an IP that no pod had before."""

    def __init__(self, cluster, name, template, subdomain=None, zone='', variables=None):
        self.cluster, self.name, self.template, self.subdomain, self.zone = cluster, name, template, subdomain, zone
        self.spec, number = template['spec'], next(cluster.numbers)
        self.container = (self.spec.get('initContainers') or self.spec['containers'])[0]
        self.ip, self.folder, self.processes = f'10.77.0.{number}', cluster.folder / f'pod{number}', []
        self.root, self.group = self.folder / 'root', self.spec.get('securityContext', {}).get('fsGroup')
        self.sandbox = Sandbox('\n'.join([
            f'echo {name} >/proc/sys/kernel/hostname',
            f'ip link add eth0 type veth peer name pod{number} netns {cluster.switch.pid}',
            f'ip address add {self.ip}/24 dev eth0', 'ip link set eth0 up', *self._mounts()]), self.folder)
        shell(f'ip link set pod{number} master pods up', *cluster.switch.enter)
        self.environment = (variables or {}) | self._environment()
        cluster.pods[name] = self
        cluster.publish()
        self.start()

    def _mounts(self):
        volumes = {mount['mountPath']: self._volume(mount['name']) for mount in self.container['volumeMounts']}
        for path, source in (self.cluster.image | volumes).items():
            target = self.root / path.lstrip('/')
            target.parent.mkdir(parents=True, exist_ok=True)
            if source.is_dir(): target.mkdir(exist_ok=True)
            else: target.touch()
            yield shlex.join(['mount', '--rbind', str(source), str(target)])

    def _volume(self, name):
        volume = next((item for item in self.spec['volumes'] if item['name'] == name), {})
        folder = self.folder / 'volumes' / name if volume else self.cluster.claim(self.name)
        folder.mkdir(parents=True, exist_ok=True)
        os.chown(folder, 0, self.group or 0)
        secret = volume.get('secret')
        folder.chmod(0o755 if secret else 0o2775)
        if secret and (secret['secretName'] in self.cluster.secrets or not secret.get('optional')):
            data = self.cluster.secrets[secret['secretName']]
            for item in secret.get('items') or [{'key': key, 'path': key} for key in data]:
                file = folder / item['path']
                file.write_text(data[item['key']])
                file.chmod(secret.get('defaultMode', 0o644))
                os.chown(file, 0, self.group or 0)
        return folder

    def _environment(self):
        fields = {'metadata.name': self.name, 'status.podIP': self.ip, 'spec.nodeName': f'machine-of-{self.name}',
                  "metadata.labels['topology.kubernetes.io/zone']": self.zone}
        values = {}
        if self.spec.get('enableServiceLinks', True):
            for service in self.cluster.services:
                prefix = service['metadata']['name'].upper().replace('-', '_')
                values |= {f'{prefix}_SERVICE_HOST': '10.77.0.1', f'{prefix}_PORT': 'tcp://10.77.0.1:6379'}
        for item in self.container['env']:
            match item.get('valueFrom'):
                case {'fieldRef': {'fieldPath': path}}: value = fields[path]
                case {'resourceFieldRef': {'resource': 'limits.memory', 'divisor': '1Mi'}}:
                    value = str(int(self.container['resources']['limits']['memory'].removesuffix('Gi')) << 10)
                case _: value = self._expand(item['value'], values)
            values[item['name']] = value
        return values

    @staticmethod
    def _expand(text, values):
        return re.sub(r'\$\$|\$\((\w+)\)', lambda found: values.get(found[1], found[0]) if found[1] else '$', text)

    def _inside(self, command):
        user = '{runAsUser}:{runAsGroup}'.format(**self.container['securityContext'])
        variables = [f'{name}={value}' for name, value in (image_environment() | self.environment).items()]
        return [*self.sandbox.enter, 'chroot', f'--userspec={user}', f'--groups={self.group or ""}', str(self.root),
                '/usr/bin/env', '-i', *variables, *command]

    def _spawn(self, command):
        self.processes.append(Process(self._inside(command), self.folder / f'process{len(self.processes)}'))
        return self.processes[-1]

    def start(self): self.main = self._spawn([self._expand(word, self.environment) for word in self.container['command']])

    def run(self, *command): return processes.run(self._inside(command), SECONDS + 30)

    def passes(self, probe):
        if not self.main.is_alive(): raise RuntimeError(f'{self.name} ended: {self.main.output[-2500:]}')
        return self.run(*self.container[f'{probe}Probe']['exec']['command'])[0] == 0

    def await_probe(self, probe):
        def passes():
            with contextlib.suppress(subprocess.TimeoutExpired): self.main.process.wait(0.2)  # each try starts four programs
            return self.passes(probe)
        until(passes, SECONDS, lambda: f'{self.cluster.logs()}\n{self.name} passes its {probe} probe')

    def pre_stop(self): return self._spawn(self.container['lifecycle']['preStop']['exec']['command'])

    def terminate(self):
        """Deletes the pod after its preStop hook. Returns the container's exit code."""
        code = self.main.end(signal.SIGTERM, SECONDS)
        self.kill()
        return code

    def kill(self):
        for process in (*self.processes, self.sandbox): processes.kill(process.process)
        del self.cluster.pods[self.name]
        self.cluster.publish()
