"""The Helm chart on a real API server, with Helm and kubectl. The test plays the kubelet."""
import json
import os
import signal
import unittest
from pathlib import Path

from control_plane import PROGRAMS, ControlPlane
from test_helm import CHART, HELM, QUICK, PodCase

VALUES = QUICK | {'shutdown': {'drainSeconds': 0, 'stopSeconds': 1}}


def last_descendant(pid):
    children = Path(f'/proc/{pid}/task/{pid}/children').read_text().split()
    return last_descendant(int(children[-1])) if children else pid


@unittest.skipUnless((PROGRAMS / 'kube-apiserver').exists(), 'no kube-apiserver: install micromamba, and run scripts/setup')
class Kubernetes(PodCase):
    def test_chart_onAnAPIServer_keepsSecretsAndKeys(self):
        self.api = ControlPlane(self.cluster)
        self.addCleanup(self.api.close)
        for step in self.roll_back_after_a_rotation, self.scale_down_without_helm, self.stop_without_leaving, self.stop_a_hung_node:
            with self.subTest(step.__name__): step()

    def roll_back_after_a_rotation(self):
        self.api.run(HELM, 'install', 'torc-b', CHART)
        self.assertIn('torc-b-pre-rollback', self.api.run(HELM, 'get', 'hooks', 'torc-b'))
        rotated = dict.fromkeys(self.api.secret('torc-b'), 'rotated')
        self.api.kubectl('patch', 'secret', 'torc-b', '--patch', json.dumps({'stringData': rotated}))
        # No Job runs in this cluster.
        for words in (['upgrade', 'torc-b', CHART, '--no-hooks'], ['rollback', 'torc-b', '1', '--no-hooks'], ['uninstall', 'torc-b'],
                      ['install', 'torc-b', CHART]):
            self.api.run(HELM, *words)
            self.assertEqual(self.api.secret('torc-b'), rotated, words)

    def apply(self, **values):
        manifests = self.api.run(HELM, 'template', 'torc', CHART, '--values=-', given=json.dumps(VALUES | values))
        self.api.kubectl('apply', '--filename=-', given=manifests)

    def scale_down_without_helm(self):
        self.apply(replicaCount=5)
        self.cluster.apply(self.api.get('services,secrets')['items'])
        for pod in [self.api.run_pod(f'torc-{ordinal}') for ordinal in range(5)]: pod.await_probe('readiness')
        self.settled(5)
        keys = [f'key{number}' for number in range(200)]
        self.torc('MSET', *(word for key in keys for word in (key, 'value')))
        self.apply(replicaCount=3, auth={'existingSecret': 'torc'})
        for ordinal in 3, 4: self.api.await_deletion(f'torc-{ordinal}')
        for hook in [self.pod(ordinal).pre_stop() for ordinal in (3, 4)]: hook.wait()
        for pod in self.pod(3), self.pod(4):
            self.assertIn('leaves the ring', pod.main.output)
            self.assertEqual(pod.main.wait(), 0, pod.main.output)
            pod.kill()
        self.assertEqual(self.settled(3)['slots']['under_replicated'], 0)
        self.assertEqual(self.torc('MGET', *keys).count('value'), len(keys))
        with self.assertRaisesRegex(RuntimeError, 'Secret.*immutable'): self.apply()
        self.assertEqual(self.api.secret('torc'), self.cluster.secrets['torc'])

    def stop_without_leaving(self):
        for words in 'delete pod torc-2 --wait=false', 'scale statefulset torc --replicas=0', 'delete statefulset torc':
            self.api.kubectl(*words.split())
            self.assertEqual(self.pod(2).pre_stop().wait(), 0)
            self.assertNotIn('leaves the ring', self.pod(2).main.output)

    def stop_a_hung_node(self):
        pod = self.pod(2)
        node = last_descendant(pod.main.pid)
        self.assertEqual(Path(f'/proc/{node}/comm').read_text(), 'torc-node\n')
        os.kill(node, signal.SIGSTOP)
        self.assertEqual(pod.pre_stop().wait(), 0)
        self.assertEqual(pod.terminate(), 128 + signal.SIGKILL)
