"""A real etcd, kube-apiserver and StatefulSet controller, inside the network namespace of a pods.Cluster."""
import base64
import json
import os
import subprocess
from pathlib import Path

import settings
from pods import SECONDS, Pod, Process, shell
from processes import until

PROGRAMS = Path(settings.ROOT, '.build', 'kubernetes', 'bin')
HOST, PORT = '10.77.0.1', '6443'


class ControlPlane:
    def __init__(self, cluster):
        self.cluster, self.folder, self.servers = cluster, cluster.folder / 'control', []
        self.folder.mkdir()
        token, key, tokens, configuration = os.urandom(16).hex(), *(self.folder / name for name in ('key', 'tokens', 'kubeconfig'))
        self.certificate = self.folder / 'apiserver.crt'
        self.environment = {'KUBECONFIG': str(configuration), 'HOME': str(self.folder), 'PATH': os.environ['PATH']}
        shell(f'openssl ecparam -name prime256v1 -genkey -noout -out {key}')
        tokens.write_text(f'{token},admin,admin,system:masters\n')
        configuration.write_text(json.dumps({
            'apiVersion': 'v1', 'kind': 'Config', 'current-context': 'test', 'users': [{'name': 'admin', 'user': {'token': token}}],
            'clusters': [{'name': 'test', 'cluster': {'server': f'https://{HOST}:{PORT}', 'certificate-authority': str(self.certificate)}}],
            'contexts': [{'name': 'test', 'context': {'cluster': 'test', 'user': 'admin', 'namespace': 'shop'}}]}))
        self._start('etcd', f'--data-dir={self.folder}/data', '--unsafe-no-fsync')
        api = self._start(
            'kube-apiserver', '--etcd-servers=http://127.0.0.1:2379', f'--bind-address={HOST}', f'--advertise-address={HOST}',
            f'--secure-port={PORT}', f'--cert-dir={self.folder}', f'--token-auth-file={tokens}', '--authorization-mode=RBAC',
            f'--service-account-key-file={key}', f'--service-account-signing-key-file={key}', '--service-account-issuer=test',
            '--service-cluster-ip-range=10.78.0.0/24')
        ready = ['curl', '--fail', '--cacert', self.certificate, f'https://{HOST}:{PORT}/readyz']
        until(lambda: self.attempt(*ready).returncode == 0, SECONDS, lambda: f'{api.output[-2500:]}\nthe API server is ready')
        self._start('kube-controller-manager', f'--kubeconfig={configuration}', '--controllers=statefulset,serviceaccount',
                    '--leader-elect=false', '--secure-port=0')
        self.kubectl('create', 'namespace', 'shop')
        self.kubectl('label', 'namespace', 'shop', 'pod-security.kubernetes.io/enforce=restricted')

    def _start(self, name, *flags):
        self.servers.append(Process([*self.cluster.switch.enter, 'env', '-i', PROGRAMS / name, *flags], self.folder / name))
        return self.servers[-1]

    def attempt(self, *command, given=''):
        return subprocess.run([*self.cluster.switch.enter, *command], input=given, env=self.environment, capture_output=True, text=True,
                              timeout=SECONDS, check=False)

    def run(self, *command, given=''):
        done = self.attempt(*command, given=given)
        if done.returncode: raise RuntimeError(f'{command}: {done.stderr}')
        return done.stdout

    def kubectl(self, *words, given=''): return self.run(PROGRAMS / 'kubectl', *words, given=given)

    def get(self, *words): return json.loads(self.kubectl('get', *words, '--ignore-not-found', '--output=json') or 'null')

    def secret(self, name): return {key: base64.b64decode(value).decode() for key, value in self.get('secret', name)['data'].items()}

    def run_pod(self, name):
        """Does the work of the scheduler and the kubelet for a pod that the controller makes."""
        pod = until(lambda: self.get('pod', name), SECONDS, f'{name} is created')
        self.kubectl('create', '--raw', f'/api/v1/namespaces/shop/pods/{name}/binding', '--filename=-', given=json.dumps(
            {'apiVersion': 'v1', 'kind': 'Binding', 'metadata': {'name': name}, 'target': {'name': f'machine-of-{name}'}}))
        spec = pod['spec']
        spec['volumes'] = [volume for volume in spec['volumes'] if 'persistentVolumeClaim' not in volume]
        for volume in spec['volumes']:
            if 'projected' not in volume: continue
            token = self.kubectl('create', 'token', spec['serviceAccountName'], '--bound-object-kind=Pod', f'--bound-object-name={name}')
            self.cluster.secrets[volume['name']] = {'token': token, 'namespace': 'shop', 'ca.crt': self.certificate.read_text()}
            volume['secret'] = {'secretName': volume['name']}
        return Pod(self.cluster, name, pod, spec['subdomain'], variables={'KUBERNETES_SERVICE_HOST': HOST, 'KUBERNETES_SERVICE_PORT': PORT})

    def await_deletion(self, name):
        until(lambda: 'deletionTimestamp' in self.get('pod', name)['metadata'], SECONDS, f'{name} is being deleted')

    def close(self):
        for server in reversed(self.servers): server.end()
