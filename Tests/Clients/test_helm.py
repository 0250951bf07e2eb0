"""The Helm chart: its manifests against the schemas of Kubernetes, and its commands, probes and hooks against real nodes."""
import base64
import itertools
import json
import os
import shutil
import socket
import subprocess
import threading
import unittest
from pathlib import Path

import kubernetes_validate
import redis
import yaml

import next_release
import processes
import settings
from certificates import Authority
from pods import SECONDS, Cluster, Pod, network_of, selects
from processes import until

CHART = os.path.join(settings.ROOT, 'packaging', 'helm', 'torc')
HELM = shutil.which('helm', path=os.path.join(settings.ROOT, '.build', 'helm', 'bin')) or shutil.which('helm')
PEERS = 'torc-peers.shop.svc.cluster.local'
PROTECTED = {'auth': {'existingSecret': 'own'}, 'sentinel': {'auth': True}, 'tls': {'existingSecret': 'tls', 'only': True},
             'serviceMonitor': {'enabled': True, 'existingSecret': 'prometheus', 'labels': {'release': 'monitoring'}}}
PLACED = {'spread': {'nodes': 'preferred', 'zones': 'required'}, 'nodeSelector': {'disk': 'ssd'}, 'priorityClassName': 'high',
          'tolerations': [{'operator': 'Exists'}], 'imagePullSecrets': [{'name': 'pull'}], 'podLabels': {'team': 'shop'},
          'podAnnotations': {'owner': 'shop'}, 'persistence': {'storageClass': 'fast'}, 'rbac': {'create': False}}
ARCHIVED = {'archive': {'destination': 's3://vault/shop', 'flags': ['-keep', '3d'], 'envSecret': 's3', 'keySecret': 'key', 'existingClaim': 'disk'}}
QUICK = {'settings': {'transfer-rate': 0}, 'shutdown': {'drainSeconds': 0}}
needs_helm = unittest.skipUnless(HELM, 'no helm: install micromamba, and run scripts/setup')


def helm(*arguments, values):
    done = subprocess.run([HELM, *arguments, '--namespace', 'shop', '--kube-version', '1.29.0', '--values', '-'],
                          input=json.dumps(values), capture_output=True, text=True, timeout=SECONDS)
    if done.returncode: raise ValueError(done.stdout + done.stderr)
    return done.stdout


def render(values, chart=CHART):
    """The resources by 'Kind/name', with the hooks."""
    resources = yaml.safe_load_all(helm('template', 'torc', chart, '--api-versions', 'apps/v1/StatefulSet', values=values))
    return {f'{item["kind"]}/{item["metadata"]["name"]}': item for item in resources if item}


def application(resources):
    """A pod with the gateway's patch."""
    spec = yaml.safe_load(resources['ConfigMap/torc-gateway']['data']['patch'])['spec']['template']['spec']
    return {'apiVersion': 'v1', 'kind': 'Pod', 'metadata': {'name': 'app', 'labels': {}},
            'spec': spec | {'containers': [{'name': 'app', 'image': 'app'}]}}


@needs_helm
class Manifests(unittest.TestCase):
    def test_chart_withAndWithoutOptions_passesLintAndSchemas(self):
        for values, version in (({}, '1.29'), (PROTECTED | PLACED | ARCHIVED, '1.37')):
            helm('lint', '--strict', CHART, values=values)
            resources = render(values)
            for item in (*resources.values(), application(resources)):
                if item['kind'] != 'ServiceMonitor': kubernetes_validate.validate(item, version, strict=True)

    def test_values_unsafeOrMisspelled_areRefusedByName(self):
        for values, name in (({'replicaCount': 2}, 'replicaCount'), ({'replicas': 5}, 'replicas'),
                             ({'settings': {'on-term': 'leave'}}, 'on-term'), ({'tls': {'only': True}}, 'tls.existingSecret'),
                             ({'archive': {'destination': '/archive/shop'}}, 'archive.existingClaim'),
                             ({'serviceMonitor': {'enabled': True}}, 'serviceMonitor.existingSecret')):
            with self.subTest(name), self.assertRaisesRegex(ValueError, name): render(values)

    def test_settings_largeNumber_keepsItsDigits(self):
        spec = render({'settings': {'maxmemory': 10 ** 9}})['StatefulSet/torc']['spec']['template']['spec']
        self.assertIn({'name': 'TORC_MAXMEMORY', 'value': '1000000000'}, spec['containers'][0]['env'])

    def test_clusterCommands_byDefault_areRefused(self):
        for given, value in ({}, 'no'), ({'cluster-commands': 'yes'}, 'yes'):
            spec = render({'settings': given})['StatefulSet/torc']['spec']['template']['spec']
            self.assertIn({'name': 'TORC_CLUSTER_COMMANDS', 'value': value}, spec['containers'][0]['env'])

    def test_scaling_restartsNoPod(self):
        self.assertEqual(*(render({'replicaCount': count})['StatefulSet/torc']['spec']['template'] for count in (3, 7)))

    def test_selectors_matchNodesAndNoHook(self):
        resources = render(PROTECTED | ARCHIVED)
        services = [item for item in resources.values() if item['kind'] == 'Service']
        budget, monitor = (resources[f'{kind}/torc']['spec']['selector']['matchLabels']
                           for kind in ('PodDisruptionBudget', 'ServiceMonitor'))
        for selector in (budget, *(item['spec']['selector'] for item in services)):
            self.assertTrue(selects(selector, resources['StatefulSet/torc']['spec']['template']))
            self.assertFalse(selects(selector, resources['Job/torc-pre-upgrade']['spec']['template']))
            self.assertFalse(selects(selector, resources['Deployment/torc-archive']['spec']['template']))
        self.assertEqual([item['metadata']['name'] for item in services if selects(monitor, item)], ['torc-peers'])

    def test_gateway_inParentChart_equalsThePatch(self):
        parent = Path(processes.folder('torc-helm.'))
        shutil.copytree(CHART, parent / 'charts' / 'torc')
        (parent / 'Chart.yaml').write_text('{apiVersion: v2, name: app, version: 1.0.0}')
        (parent / 'templates').mkdir()
        example = Path(settings.ROOT, 'docs/getting-started/containers.md').read_text().split('```yaml\n')[1].split('```')[0]
        (parent / 'templates' / 'app.yaml').write_text('apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: app}\n' + example)
        resources = render({}, parent)
        self.assertEqual(resources['Deployment/app']['spec'],
                         yaml.safe_load(resources['ConfigMap/torc-gateway']['data']['patch'])['spec'])


class Writer(threading.Thread):
    """An application that writes new keys through the gateway in its pod."""

    def __init__(self, pod, password):
        super().__init__(daemon=True)
        self.pod, self.acknowledged, self.stopped = pod, [], threading.Event()
        self.client = redis.Redis('127.0.0.1', 6379, password=password, socket_timeout=30)
        self.start()

    def run(self):
        with network_of(self.pod.sandbox):
            for number in itertools.count():
                if self.stopped.wait(0.02): return
                try: self.client.set(f'key{number}', number)
                except redis.RedisError: continue
                self.acknowledged.append(number)

    def await_progress(self):
        goal = len(self.acknowledged) + 20
        until(lambda: len(self.acknowledged) >= goal, SECONDS, lambda: f'{self.pod.cluster.logs()}\nthe gateway takes writes')

    def stop(self):
        self.stopped.set()
        self.join(SECONDS)

    def lost(self):
        with network_of(self.pod.sandbox):
            return [number for number in self.acknowledged if self.client.get(f'key{number}') != b'%d' % number]


@needs_helm
class PodCase(unittest.TestCase):
    def setUp(self):
        if settings.target != 'torc': self.skipTest('the chart runs Torc only')
        if os.geteuid() or processes.run(['unshare', '--net', '--mount', '--uts', 'ip', 'link', 'add', 'type', 'bridge'], 60)[0]:
            self.skipTest('pods need root, iproute2 and the right to make namespaces')
        self.addCleanup(os.umask, os.umask(0o022))
        self.cluster = Cluster()
        self.addCleanup(self.cluster.close)

    def pod(self, ordinal): return self.cluster.pods[f'torc-{ordinal}']

    def use_next_release(self):
        """Pods that start from now on speak another peer protocol."""
        image, folder = self.cluster.image, self.cluster.folder
        next_release.write_secret(folder / 'next-secret')
        next_release.write_program(folder / 'next-node', '/next/torc-node', '/next/secret')
        image |= {'/next/torc-node': image['/programs/torc-node'], '/next/secret': folder / 'next-secret',
                  '/programs/torc-node': folder / 'next-node'}

    def torc(self, *arguments):
        code, output, errors = self.pod(1).run('torc', '-server', 'localhost:6379', '-timeout', f'{SECONDS}s', *arguments)
        self.assertEqual(code, 0, errors + self.cluster.logs())
        return output

    def settled(self, count):
        status = json.loads(self.torc('-json', 'STATUS', '-wait', 'settled', '-nodes', str(count), '-timeout', f'{SECONDS}s'))
        self.assertEqual({node['id']: node['addr'] for node in status['nodes']},
                         {pod.name: f'{pod.ip}:6379' for pod in map(self.pod, range(count))})
        return status


class Pods(PodCase):
    """The test plays Helm and the StatefulSet controller."""

    def install(self, values):
        self.values, self.resources = values, render(values)
        self.cluster.apply(self.resources.values())

    def create(self, ordinal, zone=''):
        spec = self.resources['StatefulSet/torc']['spec']
        return Pod(self.cluster, f'torc-{ordinal}', spec['template'], spec['serviceName'], zone)

    def start(self, *ordinals):
        for pod in [self.create(ordinal) for ordinal in ordinals]: pod.await_probe('readiness')

    def delete(self, *ordinals):
        for hook in [self.pod(ordinal).pre_stop() for ordinal in ordinals]: self.assertEqual(hook.wait(), 0)
        for pod in map(self.pod, ordinals):
            self.assertEqual(pod.terminate(), 0, pod.main.output)
            self.assertNotIn('leaves the ring', pod.main.output)

    def hook(self, event, code=0, **values):
        [job] = [item for item in render(self.values | values).values()
                 if item['metadata'].get('annotations', {}).get('helm.sh/hook') == event]
        pod = Pod(self.cluster, event, job['spec']['template'])
        self.assertEqual(pod.main.wait(), code, self.cluster.logs())
        pod.kill()
        return pod.main.output

    def port(self, service):
        [port] = self.resources[f'Service/{service}']['spec']['ports']
        return next(item['containerPort'] for item in self.pod(1).container['ports'] if item['name'] == port['targetPort'])

    def await_one_master(self, hosts, *flags):
        def agreed():
            question = ('-p', str(self.port('torc-sentinel')), *flags, 'SENTINEL', 'GET-MASTER-ADDR-BY-NAME', 'mymaster')
            answers = {self.pod(1).run('redis-cli', '-h', host, *question)[1] for host in hosts}
            return any(answers == {f'{host}\n{self.port("torc")}\n'} for host in hosts)
        until(agreed, SECONDS, 'all Sentinel ports name the same pod')

    def test_ring_throughItsLife_losesNoWrite(self):
        self.install(QUICK)
        self.found()
        ring = self.settled(3)['ring']
        gateway = Pod(self.cluster, 'app', application(self.resources))
        for probe in ('startup', 'liveness'): gateway.await_probe(probe)
        until(lambda: 'NOAUTH' in gateway.run('redis-cli', 'GET', 'key')[1], SECONDS, 'the gateway asks for the password')
        writer = Writer(gateway, self.cluster.secrets['torc']['password'])
        self.addCleanup(writer.stop)
        writer.await_progress()
        for step, count in ((self.update_while_a_pod_is_down, 3), (self.lose_a_volume, 3), (self.scale_up, 4),
                            (self.scale_down, 3), (self.reinstall, 3), (self.scale_up, 4)):
            if settings.short and step in (self.lose_a_volume, self.reinstall): continue
            step()
            self.assertEqual(self.settled(count)['ring']['id'], ring['id'], step.__name__)
            self.await_one_master([self.pod(ordinal).ip for ordinal in range(count)])
            writer.await_progress()
        writer.stop()
        self.assertEqual(writer.lost(), [])

    def found(self):
        self.assertIn('no pods yet', self.hook('pre-upgrade'))
        for pod in [self.create(1), self.create(2)]:
            for probe in ('startup', 'liveness'): pod.await_probe(probe)
            until(lambda: f'torc-0.{PEERS}' in pod.main.output, SECONDS, 'the node says that it misses torc-0')
            self.assertFalse(pod.passes('readiness'))
        self.start(0)

    def update_while_a_pod_is_down(self):
        self.delete(0)
        self.pod(2).await_probe('readiness')
        hold = self.pod(2).pre_stop()
        self.assertIn('not settled', self.hook('pre-upgrade', code=1, upgrade={'settleSeconds': 1}))
        self.hook('pre-rollback')
        until(lambda: 'torc-0' in hold.output or not hold.is_alive(), SECONDS, 'the preStop hook misses torc-0')
        self.assertTrue(hold.is_alive(), hold.output)
        self.start(0)
        self.assertEqual(hold.wait(), 0)
        self.assertEqual(self.pod(2).terminate(), 0)
        self.start(2)

    def lose_a_volume(self):
        self.pod(0).kill()
        shutil.rmtree(self.cluster.claim('torc-0'))
        self.start(0)

    def scale_up(self):
        self.hook('pre-upgrade', replicaCount=4)
        self.start(3)

    def scale_down(self):
        self.assertIn('torc-3 has left', self.hook('pre-upgrade', replicaCount=3))
        pod = self.pod(3)
        self.assertEqual(pod.main.wait(), 0)
        # The kubelet restarts the container until Helm has changed the StatefulSet.
        pod.start()
        self.assertEqual(pod.main.wait(), 1)
        self.assertIn('delete this pod', pod.main.output)
        pod.kill()

    def reinstall(self):
        self.delete(0, 1, 2)
        self.start(0, 1, 2)

    def test_upgrade_toAnotherProtocol_needsAtOnceAndLosesNoWrite(self):
        self.install(QUICK)
        self.start(0, 1, 2)
        writer = Writer(Pod(self.cluster, 'app', application(self.resources)), self.cluster.secrets['torc']['password'])
        self.addCleanup(writer.stop)
        writer.await_progress()
        self.use_next_release()
        self.assertIn('upgrade.atOnce=true', self.hook('pre-upgrade', code=1))
        self.hook('pre-upgrade', upgrade={'atOnce': True})
        # Without the hook, a rolling update gets this far.
        self.delete(2)
        self.create(2).await_probe('liveness')
        writer.await_progress()
        self.assertFalse(self.pod(2).passes('readiness'))
        self.hook('pre-upgrade', upgrade={'atOnce': True, 'requireSettled': False})
        # The grace period ends the preStop hooks, which wait for torc-2.
        for pod in map(self.pod, range(3)): self.assertEqual(pod.terminate(), 0, pod.main.output)
        self.start(0, 1, 2)
        self.settled(3)
        writer.stop()
        writer.client.connection_pool.disconnect()
        writer.pod = Pod(self.cluster, 'next-app', application(self.resources))
        writer.pod.await_probe('startup')
        self.assertEqual(writer.lost(), [])

    def test_ring_withOwnSecretsAndOnlyTLS_servesProbesHooksAndMetrics(self):
        authority = Authority(self.cluster.folder)
        pair = authority.issue(hosts=('torc.shop.svc.cluster.local', f'*.{PEERS}'))
        files = {'tls.crt': pair.cert, 'tls.key': pair.key, 'ca.crt': authority.cert}
        self.cluster.secrets = {'tls': {key: Path(path).read_text() for key, path in files.items()},
                                'own': {'ring-secret': os.urandom(24).hex(), 'password': 'plums', 'sentinel-password': 'pears'}}
        self.install(QUICK | PROTECTED)
        self.assertNotIn('Secret/torc', self.resources)
        for pod in [self.create(ordinal, zone) for ordinal, zone in enumerate('abc')]:
            for probe in ('liveness', 'readiness'): pod.await_probe(probe)
        self.assertEqual([node['zone'] for node in self.settled(3)['nodes']], list('abc'))
        self.hook('pre-upgrade')
        Pod(self.cluster, 'app', application(self.resources)).await_probe('startup')
        tls = ('--tls', '--cacert', self.pod(1).environment['TORC_CLIENT_TLS_CA'])
        self.await_one_master([f'torc-{ordinal}.{PEERS}' for ordinal in range(3)], *tls, '-a', 'pears')
        for port in ('6379', '26379'):
            self.assertIn('TLSONLY', self.pod(1).run('redis-cli', '-p', port, 'PING')[1])
            self.assertIn('NOAUTH', self.pod(1).run('redis-cli', '-p', port, *tls, 'PING')[1])
        self.torc('ACL', 'SETUSER', 'prometheus', 'on', '>figs', '+info')
        self.assertIn(b'\ntorc_ready ', self.scrape(authority, b'prometheus:figs'))
        self.delete(2)

    def scrape(self, authority, login):
        [endpoint] = self.resources['ServiceMonitor/torc']['spec']['endpoints']
        with network_of(self.cluster.switch): plain = socket.create_connection((self.pod(1).ip, self.port('torc')), SECONDS)
        with authority.client_context().wrap_socket(plain, server_hostname=endpoint['tlsConfig']['serverName']) as link:
            link.sendall(f'GET {endpoint["path"]} HTTP/1.1\r\nHost: {self.pod(1).ip}\r\nConnection: close\r\n'
                         f'Authorization: Basic {base64.b64encode(login).decode()}\r\n\r\n'.encode())
            return link.makefile('rb').read()
