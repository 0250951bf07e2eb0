"""What a node tells Prometheus, on a ring that keeps its data on disk and is under load; and who reads it: alerts, a board."""
import json
import os
import re
import shutil
import subprocess
import unittest
import urllib.request

import yaml

import processes
import settings
from processes import HOST, Ring, until

DOCS = os.path.join(os.path.dirname(__file__), '..', '..', 'docs')
ALERTS, BOARD = os.path.join(DOCS, 'alerts.yml'), os.path.join(DOCS, 'grafana.json')
PROTOCOLS = ('resp', 'json', 'http')
HISTOGRAMS = ('torc_request', 'torc_forward', 'torc_replication', 'torc_log_sync', 'torc_gossip_probe', 'torc_http_request')


def expressions():
    """Of the alerts and of the board, as Grafana asks them of all nodes."""
    with open(ALERTS, encoding='utf-8') as file: found = [rule['expr'] for rule in yaml.safe_load(file)['groups'][0]['rules']]
    with open(BOARD, encoding='utf-8') as file: board = json.load(file)
    for panel in board['panels']: found += [target['expr'] for target in panel.get('targets', [])]
    return [text.replace('$__rate_interval', '1m').replace('$node', '.*') for text in found]


class RunbookTests(unittest.TestCase):
    def test_each_alert_links_to_its_runbook_entry(self):
        with open(ALERTS, encoding='utf-8') as file: rules = file.read().split('- alert: ')[1:]
        with open(os.path.join(DOCS, 'operating', 'runbook.md'), encoding='utf-8') as file:
            entries = re.findall('^## (Torc.+)$', file.read(), re.MULTILINE)
        names = [rule.split()[0] for rule in rules]
        self.assertTrue(names)
        self.assertCountEqual(entries, names)
        for name, rule in zip(names, rules):
            self.assertIn(f' runbook: /usr/share/doc/torc/docs/operating/runbook.md#{name.lower()}\n', rule)


@unittest.skipUnless(settings.target == 'torc', 'redis-server has no metrics')
@unittest.skipUnless(shutil.which('promtool'), 'promtool (Debian package prometheus) is not installed')
class MetricsTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.ring = Ring(settings.binaries, 3, storage='rocksdb')
        for protocol, node in zip(PROTOCOLS, cls.ring.nodes): cls.load(node, protocol)
        cls.texts = [cls.read(node, '/metrics') for node in cls.ring.nodes]

    @classmethod
    def tearDownClass(cls): cls.ring.close()

    @classmethod
    def load(cls, node, protocol):
        code, said, errors = processes.run(
            [os.path.join(settings.binaries, 'torc'), 'bench', '-server', f'{HOST}:{node.port}', '-protocol', protocol,
             '-mix', 'get:1,set:1', '-keys', '1000', '-clients', '8', '-pipeline', '1', '-duration', '1s'], 60)
        if code: raise AssertionError(said + errors)

    @classmethod
    def read(cls, node, path):
        with urllib.request.urlopen(f'http://{HOST}:{node.port}{path}', timeout=60) as answer: return answer.read().decode()

    def test_prometheus_finds_nothing_to_object_to(self):
        for text in self.texts:
            said = subprocess.run(['promtool', 'check', 'metrics'], input=text, capture_output=True, text=True, timeout=60, check=False)
            self.assertEqual((said.returncode, said.stdout + said.stderr), (0, ''))
            self.assertEqual(len(re.findall('^# HELP ', text, re.MULTILINE)), len(re.findall('^# TYPE ', text, re.MULTILINE)))

    def test_load_leaves_its_times_in_every_histogram(self):
        counts = {}
        for name, count in re.findall(r'^(\w+)_duration_seconds_count\S* (\d+)$', '\n'.join(self.texts), re.MULTILINE):
            counts[name] = counts.get(name, 0) + int(count)
        for name in HISTOGRAMS: self.assertGreater(counts.get(name, 0), 0, name)
        for text, protocol in zip(self.texts, ('redis', 'json', 'http')):
            for kind in ('read', 'write'):
                found = re.search(rf'^torc_request_duration_seconds_count{{protocol="{protocol}",kind="{kind}"}} (\d+)', text, re.MULTILINE)
                self.assertGreater(int(found[1]), 0, (protocol, kind))

    def test_a_ring_of_three_lacks_no_copies(self):
        for line in ('torc_ring_replicas 3', 'torc_slots_under_replicated 0', 'torc_slots_without_majority 0'):
            self.assertIn(f'\n{line}\n', self.texts[0])

    def test_the_ring_tells_the_load_of_each_node(self):
        def busy_row(node):
            rows = json.loads(self.read(self.ring.nodes[1], '/cluster'))['nodes']
            return next((row for row in rows if row['id'] == node.name and row['requests_per_second']), None)

        # The figures cover the last ten seconds, which the other tests may have used up. Requests are counted once a second.
        for protocol, node in zip(PROTOCOLS, self.ring.nodes):
            self.load(node, protocol)
            row = until(lambda: busy_row(node), 10, f'{node.name} reports requests')
            self.assertGreater(row['p50_us'], 0)
            self.assertGreaterEqual(row['p99_us'], row['p50_us'])
            self.assertEqual((row['weight'], bool(row['version'])), (1, True))

    def test_alerts_and_board_ask_for_what_there_is(self):
        code, said, errors = processes.run(['promtool', 'check', 'rules', ALERTS], 60)
        self.assertEqual(code, 0, said + errors)
        asked = expressions()
        path = os.path.join(self.ring.folder, 'rules.yml')
        rules = [{'record': f'expression{number}', 'expr': text} for number, text in enumerate(asked)]
        with open(path, 'w', encoding='utf-8') as file: json.dump({'groups': [{'name': 'all', 'rules': rules}]}, file)
        code, said, errors = processes.run(['promtool', 'check', 'rules', path], 60)
        self.assertEqual(code, 0, said + errors)
        there = set(re.findall(r'^# TYPE (\w+) ', self.texts[0], re.MULTILINE))
        for text in asked:
            names = re.findall(r'\b(?:torc|process)_\w+', text)
            self.assertTrue(names, text)
            for name in names:
                self.assertIn(name if name in there else re.sub('_(bucket|count|sum)$', '', name), there, text)
