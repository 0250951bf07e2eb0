"""Runs docs/alerts.yml and the queries of docs/grafana.json in promtool, on metrics scraped from a ring while it is broken."""
import json
import shutil
import unittest
import urllib.request
from pathlib import Path

import processes
import settings
from processes import HOST, Gateway, Ring, until

ALERTS, BOARD = (Path(settings.ROOT, 'docs', name) for name in ('alerts.yml', 'grafana.json'))
DOWN = {'up': '0'}


def scrape(node):
    if not node.is_alive(): return DOWN
    with urllib.request.urlopen(f'http://{HOST}:{node.port}/metrics', timeout=60) as answer: lines = answer.read().decode().splitlines()
    return dict(line.rsplit(' ', 1) for line in lines if not line.startswith('#')) | {'up': '1'}


def scrape_when(nodes, condition, what):
    """The metrics of each node by its name, once those of all running nodes meet the condition."""
    def attempt():
        try: scrapes = {node.name: scrape(node) for node in nodes}
        except OSError: return None
        return all(metrics is DOWN or condition(metrics) for metrics in scrapes.values()) and scrapes
    return until(attempt, 120, what)


def series(before, after, labels='job="torc"', prefix=''):
    """Two minutes of one set of scrapes, then twelve of another."""
    for node in before | after:
        first, then = before.get(node, {}), after.get(node, {})
        for key in first | then:
            name, _, own = key.rstrip('}').partition('{')
            values = [f'{first[key]}+0x1' if key in first else '_ _', f'{then[key]}+0x12' if key in then else 'stale']
            yield {'series': f'{name}{{instance="{prefix}{node}",{labels},{own}}}', 'values': ' '.join(values)}


def expect(query, samples, time='13m'):
    return {'expr': query, 'eval_time': time, 'exp_samples': [{'labels': labels, 'value': value} for labels, value in samples.items()]}


def firing(selector, time='13m', **counts):
    return expect(f'count by (alertname) (ALERTS{{alertstate="firing",{selector}}})',
                  {f'{{alertname="Torc{name}"}}': count for name, count in counts.items()}, time)


def critical(time='3m', **counts): return firing('severity="critical"', time, **counts)


@unittest.skipUnless(settings.target == 'torc', 'redis-server has no metrics')
@unittest.skipUnless(shutil.which('promtool'), 'promtool (Debian package prometheus) is not installed')
class AlertTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        def is_well(metrics):
            has_links = not any(key.startswith('torc_link_broken') for key in metrics)
            return has_links and metrics['torc_ready'] == '1' and metrics['torc_slots_under_replicated'] == '0'

        def await_deaths(ring, symptom):
            state = {'torc_ring_nodes_alive': str(sum(node.is_alive() for node in ring.nodes)), 'torc_cut_off': '0'}
            return scrape_when(ring.nodes, lambda metrics: state.items() <= metrics.items() and metrics[symptom] != '0', symptom)

        three = Ring(settings.binaries, 3, storage='rocksdb')
        cls.addClassCleanup(three.close)
        cls.three_id, cls.three = three.nodes[0].status()['ring']['id'], scrape_when(three.nodes, is_well, 'the ring is well')
        three.nodes[2].end()
        cls.three_less_one = await_deaths(three, 'torc_slots_under_replicated')
        three.nodes[1].end()
        cls.three_less_two = scrape_when(three.nodes, lambda metrics: metrics['torc_cut_off'] == '1', 'the last node is cut off')
        for node in three.nodes[1:]:
            shutil.rmtree(node.folder)
            node.start(three.nodes[0])
        cls.three_wiped = scrape_when(three.nodes, lambda metrics: metrics['torc_slots_lost'] != '0', 'the slots are lost')
        three.close()

        five = Ring(settings.binaries, 5, storage='rocksdb')
        cls.addClassCleanup(five.close)
        gateway = Gateway(five.program, five.folder, '-join', f'{HOST}:{five.nodes[0].port}').await_ready()
        cls.gateway = scrape_when([gateway], is_well, 'the gateway is well')
        gateway.end()
        cls.five_id, cls.five = five.nodes[0].status()['ring']['id'], scrape_when(five.nodes, is_well, 'the ring is well')
        for node in five.nodes[3:]: node.end()
        cls.five_less_two = await_deaths(five, 'torc_slots_without_majority')
        five.close()

    def check(self, inputs, *expectations):
        path = Path(processes.folder('torc-alerts.'), 'test.yml')
        path.write_text(json.dumps({'rule_files': [str(ALERTS)], 'tests': [
            {'interval': '1m', 'input_series': list(inputs), 'promql_expr_test': expectations}]}))
        code, output, errors = processes.run(['promtool', 'test', 'rules', path], 120)
        self.assertEqual(code, 0, output + errors)

    def beside_a_healthy_ring(self, after, **options):
        return [*series(self.five | self.gateway, after | self.gateway, **options), *series(self.three, self.three, prefix='other-')]

    def test_healthy_rings_and_other_programs_raise_nothing(self):
        self.check([*self.beside_a_healthy_ring(self.five), *series({}, {'model': DOWN}, 'job="torchserve"')], firing(''))

    def test_two_dead_of_five_are_critical_whatever_the_job_is_called(self):
        for labels in 'job="torc"', 'job="cache",team="shop"':
            self.check(self.beside_a_healthy_ring(self.five_less_two, labels=labels), critical(SlotsUnavailable=1),
                       firing(f'{labels},ring_id="{self.five_id}"', SlotsUnavailable=1, UnderReplicated=1, NodesMissing=1),
                       firing('alertname="TorcNodeDown"', NodeDown=2), firing(f'ring_id="{self.three_id}"'))

    def test_nodes_that_do_not_name_their_ring_still_alert(self):
        inputs = [item for item in series(self.five, self.five_less_two) if 'ring_id' not in item['series']]
        self.check(inputs, critical(SlotsUnavailable=1))

    def test_a_ring_of_three_is_critical_from_the_second_death(self):
        self.check(series(self.three, self.three_less_one), critical('13m'))
        self.check(series(self.three, self.three_less_two), critical(NodeCutOff=1))

    def test_two_broken_rings_in_one_job_alert_separately(self):
        self.check([*series(self.five, self.five_less_two), *series(self.three, self.three_wiped, prefix='other-')],
                   firing('alertname="TorcUnderReplicated"', UnderReplicated=2),
                   firing(f'alertname="TorcSlotsLost",ring_id="{self.three_id}"', SlotsLost=1))

    def test_a_degraded_node_is_a_warning(self):
        self.assertEqual(self.three['n1']['torc_degraded'], '0')
        after = self.three | {'n1': self.three['n1'] | {'torc_degraded': '2'}}
        self.check(series(self.three, after), firing('severity="warning"', NodeDegraded=1), critical('13m'))

    def test_an_old_backup_and_followers_that_are_behind_warn_once_for_the_ring(self):
        def aged(backup, others):
            ages = {'torc_backup_age_seconds': backup, 'torc_archive_age_seconds': others, 'torc_standby_lag_seconds': others}
            return {name: metrics | ages for name, metrics in self.three.items()}

        self.check(series(aged('90000', '9'), aged('90000', '9')), firing(''))
        self.check(series(aged('9', '9'), aged('100000', '90')), firing('', BackupOld=1, ArchiveBehind=1, StandbyBehind=1))

    def test_a_new_gap_of_the_archive_is_reported_and_an_old_one_is_not(self):
        def with_gaps(count): return {name: metrics | {'torc_archive_gaps': count} for name, metrics in self.three.items()}

        self.check(series(with_gaps('1'), with_gaps('1')), firing(''))
        self.check(series(with_gaps('1'), with_gaps('2')), firing('', ArchiveGap=1))

    def test_a_drained_node_is_not_reported_as_unready(self):
        unready = self.three['n1'] | {'torc_ready': '0'}
        for metrics, counts in (unready, {'NodeNotReady': 1}), (unready | {'torc_drained': '1'}, {}):
            inputs = [item | {'values': f'{item["values"]} {item["values"]}'} for item in series({'n1': metrics}, {'n1': metrics})]
            self.check(inputs, firing('alertname="TorcNodeNotReady"', '20m', **counts))

    def test_one_vanished_target_is_a_warning(self):
        rest = {name: metrics for name, metrics in self.five.items() if name != 'n5'}
        self.check(self.beside_a_healthy_ring(rest), firing('', NodesMissing=1))

    def test_a_ring_that_is_dead_or_has_vanished_is_critical(self):
        dead = dict.fromkeys(self.five, DOWN)
        for after in dead, {}:
            self.check(self.beside_a_healthy_ring(after), critical(RingDown=1), firing(f'ring_id="{self.five_id}"', RingDown=1))
        for before in self.five, dead: self.check(series(before, dead), critical(RingDown=1))
        self.check([], critical('5m', NoMetrics=1))

    def test_the_dashboard_shows_only_the_chosen_ring(self):
        def queries(ring):
            return {panel['title']: [target['expr'].replace('$__rate_interval', '5m').replace('$node', '.*').replace('$ring', ring)
                                     for target in panel.get('targets', [])] for panel in json.loads(BOARD.read_text())['panels']}
        self.check(self.beside_a_healthy_ring(self.five),
                   expect(queries(self.three_id)['Nodes ready'][0], {'{}': 3}), expect(queries(self.five_id)['Nodes missing'][0], {'{}': 0}),
                   *(expect(query, {}) for panel in queries('another').values() for query in panel))
