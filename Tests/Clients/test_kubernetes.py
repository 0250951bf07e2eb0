"""The Helm chart on a real API server, with Helm and kubectl. The test plays the kubelet."""
import json
import os
import re
import signal
import unittest
from pathlib import Path

from control_plane import PROGRAMS, ControlPlane
from pods import SECONDS
from processes import until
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
        for step in (self.roll_back_after_a_rotation, self.scale_down_without_helm, self.upgrade_at_once, self.stop_without_leaving,
                     self.stop_a_hung_node):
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

    def upgrade_at_once(self):
        def upgrade(at_once):
            values = VALUES | {'auth': {'existingSecret': 'torc'}, 'image': {'tag': 'next'}, 'upgrade': {'atOnce': at_once}}
            notes = self.api.run(HELM, 'upgrade', '--install', 'torc', CHART, '--no-hooks', '--take-ownership', '--force-conflicts',
                                 '--values=-', given=json.dumps(values))

            def is_observed():
                stateful_set = self.api.get('statefulset', 'torc')
                return stateful_set['status']['observedGeneration'] == stateful_set['metadata']['generation']
            until(is_observed, SECONDS, 'the controller has seen the upgrade')
            return notes

        def of_pods(field): return [self.api.get('pod', name)['metadata'].get(field) for name in names]

        names = [f'torc-{ordinal}' for ordinal in range(3)]
        self.api.kubectl('delete', 'pod', 'torc-3', 'torc-4', '--force')
        self.torc('SET', 'before', 'value')
        old = of_pods('uid')
        notes = upgrade(at_once=True)
        self.assertEqual((of_pods('uid'), of_pods('deletionTimestamp')), (old, [None] * 3))
        self.api.kubectl(*re.search(r'kubectl (.* delete pod .*)', notes)[1].split(), '--wait=false')
        self.assertEqual(of_pods('deletionGracePeriodSeconds'), [15] * 3)
        for hook in [self.pod(ordinal).pre_stop() for ordinal in range(3)]: self.assertEqual(hook.wait(), 0)
        for pod in map(self.pod, range(3)): self.assertEqual(pod.terminate(), 0, pod.main.output)
        self.api.kubectl('delete', 'pod', *names, '--force')
        self.use_next_release()
        for pod in [self.api.run_pod(name) for name in names]:
            self.assertEqual(pod.container['image'], 'torc:next')
            pod.await_probe('readiness')
        self.settled(3)
        self.assertEqual(self.torc('GET', 'before'), 'value\n')
        new = of_pods('uid')
        upgrade(at_once=False)
        self.assertEqual((of_pods('uid'), of_pods('deletionTimestamp')), (new, [None] * 3))
        self.assertEqual(self.api.get('statefulset', 'torc')['status']['updatedReplicas'], 3)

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
