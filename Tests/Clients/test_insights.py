"""What the dashboard says about load and data: on a played ring (stage.py), and on real rings in a browser and over HTTP."""
import base64
import http.client
import json
import signal
import threading
import unittest
from typing import Any

import browser
import settings
from browser import Browser
from processes import HOST, Node, Ring, run, until
from stage import Server, Stage
from wire import Link

MARKUP: bytes = b'<img src=x onerror="document.title=1">'
REPORTS: tuple[str, ...] = ('/cluster/hot-keys', '/cluster/slow-commands', '/cluster/largest-keys')


def fetch(node: Node, path: str, user: str = '', method: str = 'GET', **headers: str) -> tuple[int, Any]:
    if user: headers['Authorization'] = 'Basic ' + base64.b64encode(f'{user}:secret'.encode()).decode()
    link = http.client.HTTPConnection(HOST, node.port, timeout=20)
    try:
        link.request(method, path, headers=headers)
        answer = link.getresponse()
        return answer.status, json.loads(answer.read())
    finally: link.close()


def get(node: Node, path: str, user: str = '') -> Any:
    status, body = fetch(node, path, user)
    assert status == 200, (status, body)
    return body


def scanned(node: Node, keys: int, user: str = '') -> Any:
    def whole() -> Any:
        report = get(node, '/cluster/largest-keys', user)
        return report['complete'] and report['keys_scanned'] == keys and report
    return until(whole, 40, lambda: f'{keys} keys are scanned: {get(node, "/cluster/largest-keys", user)}')


def scroll(page: Browser, selector: str) -> None: page.run('document.querySelector(arguments[0]).scrollIntoView()', selector)


def path_of(page: Browser, selector: str) -> str: return str(page.run('return document.querySelector(arguments[0]).getAttribute("d") ?? ""', selector))


class Traffic:
    """Repeats one command at each of some nodes, until it is closed."""

    def __init__(self, *commands: tuple[Node, list[bytes]]) -> None:
        self.links: list[tuple[Link, list[bytes]]] = [(Link(node.address), words) for node, words in commands]
        self.is_over: threading.Event = threading.Event()
        self.thread: threading.Thread = threading.Thread(target=self.run)
        self.thread.start()

    def run(self) -> None:
        while not self.is_over.wait(0.01):
            for link, words in self.links: link.ask(*words)

    def close(self) -> None:
        self.is_over.set()
        self.thread.join()
        for link, _ in self.links: link.close()


@unittest.skipUnless(settings.target == 'torc', 'redis-server has no page')
@unittest.skipIf(browser.missing(), 'chromium and chromedriver (Debian package chromium-driver) are not installed')
class InsightPageTests(unittest.TestCase):
    page: Browser

    @classmethod
    def setUpClass(cls) -> None: cls.page = Browser()

    @classmethod
    def tearDownClass(cls) -> None: cls.page.close()

    def test_a_day_is_there_at_once_and_keys_are_asked_for_only_in_view(self) -> None:
        page, stage = self.page, Stage(3)
        server = Server(stage, 0.05)
        self.addCleanup(server.close)
        self.addCleanup(page.open, 'about:blank')
        page.open(server.url)
        page.until_text('24 h ago', '#requests')
        page.until_text('Failover from server2', '#failovers')
        for line in '#requests path.requests', '#latency path.p99', '#round-trip path.roundTrip', '#sync path.sync', '#data path.bytes':
            self.assertGreater(path_of(page, line).count('L'), 280, line)
        self.assertRegex(path_of(page, '#sync .failover'), r'^M65\d\.\d 0V1000$')
        page.run('document.querySelector("#range [value=\'3600\']").click()')
        page.until_text('60 min ago', '#requests')
        page.until_text('No failover', '#failovers')
        page.until_text('No backup has been recorded', '#backup')
        stage.ring = {'backup_age_s': 7200, 'archive_age_s': 3}
        page.until_text('The last backup is 2 h old. The archive is 3 s behind.', '#backup')
        self.assertEqual([stage.asked[path] for path in REPORTS], [0, 0, 0])
        stage.reports['/cluster/largest-keys'] |= {'complete': False, 'keys_left': 12300, 'missing_nodes': ['server3']}
        scroll(page, '#prefixes')
        page.until_text('3,280\t80 %\t4.5 MiB\t50 %', '#prefixes')
        page.until_text('Still scanning: 25 % of the keys', '#largest')
        page.until_text('No answer from server3', '#largest')
        self.assertEqual(page.log(), [])

    def test_reference_ring_shows_all_clients_and_remembers_a_failover(self) -> None:
        page, ring = self.page, Ring(settings.binaries, 3, '-fsync', 'always', storage='rocksdb')
        self.addCleanup(ring.close)
        self.addCleanup(page.open, 'about:blank')
        leader = ring.leader('any')
        near, far = [node for node in ring.nodes if node is not leader]
        far.ask('MSET', *[word for number in range(96) for word in (f'session:{number}', 'x' * 100)])
        far.ask('RPUSH', 'queue:mail', *['y' * 1000] * 200)
        far.ask('SET', MARKUP, 'z' * 5000)
        far.ask('SET', b'\xff\x00bin', 'z' * 4000)
        far.ask('SET', 'a\u202eb'.encode(), 'z' * 3000)
        traffic = Traffic((far, [b'GET', MARKUP]), (leader, [b'SET', b'session:1', b'x' * 100]), (near, [b'LLEN', b'queue:mail']))
        self.addCleanup(traffic.close)
        page.open(f'http://localhost:{near.port}/')
        page.until_text('All 3 nodes are well')
        scroll(page, '#hot')
        for text in MARKUP.decode(), 'session:1', 'queue:mail', 'Estimated': page.until_text(text, '#hot')
        far.ask('EVAL', 'for i = 1, 5e6 do end', '1', MARKUP)
        scroll(page, '#commands')
        page.until_text(f'EVAL for i = 1, 5e6 do end 1 {MARKUP.decode()}', '#commands')
        scroll(page, '#largest')
        for text in MARKUP.decode(), r'\xff\x00bin', r'a\xe2\x80\xaeb', 'a scan of 100 keys': page.until_text(text, '#largest')
        self.assertRegex(page.text('#largest tbody tr'), r'queue:mail\s+list\s+(19|20)\d KiB')
        self.assertRegex(page.text('#prefixes'), r'session:\*\s+96\s+96 %')
        page.run('document.querySelector("#largest tbody tr:nth-child(3) button").click()')
        page.until_text('zzzz', '#found')
        self.assertEqual(page.run('return [document.querySelectorAll("img").length, document.title]'), [0, 'Torc'])
        self.assertEqual(page.log(), [])

        def measured() -> Any:
            points = get(near, '/cluster/timeline/hour')['points']
            return next((point for point in points if point['keys'] == 100 and None not in point.values() and point['requests_per_second']), None)
        point = until(measured, 60, lambda: f'a step has all figures: {get(near, "/cluster/timeline/hour")}')
        traffic.close()
        page.open('about:blank')
        leader.end(signal.SIGKILL)
        until(lambda: get(near, '/cluster/timeline')['failovers'], 30, 'the failover is recorded')
        leader.start(near).await_ready()
        until(lambda: point in get(leader, '/cluster/timeline/hour')['points'], 20, 'the restarted node has the history')
        self.assertEqual([failover['node'] for failover in get(leader, '/cluster/timeline')['failovers']], [leader.name])
        page.open(f'http://localhost:{leader.port}/')
        page.until_text(f'Failover from {leader.name}', '#failovers')
        self.assertNotEqual(path_of(page, '#requests .failover'), '')


@unittest.skipUnless(settings.target == 'torc', 'redis-server has no such routes')
class InsightRouteTests(unittest.TestCase):
    def test_five_nodes_count_each_key_once_and_obey_acls(self) -> None:
        ring = Ring(settings.binaries, 5)
        self.addCleanup(ring.close)
        until(lambda: ring.nodes[0].status()['ring'].get('shards') != 1 and ring.settled(), 60, 'the ring is sharded')
        first, last = ring.nodes[0], ring.nodes[4]
        first.ask('MSET', *[word for number in range(50) for word in (f'open:{number}', 'x' * (number + 1), f'secret:{number}', 'y' * 500)])
        link = Link(last.address)
        self.addCleanup(link.close)
        link.ask(b'SELECT', b'5')
        link.ask(b'MSET', *[word for number in range(900) for word in (b'open:%d' % number, b'z')])
        report = scanned(first, 1000)
        self.assertEqual([(item['database'], item['prefix'], item['estimated_keys']) for item in report['prefixes']],
                         [(0, 'secret:', 50), (5, 'open:', 900), (0, 'open:', 50)])
        self.assertEqual(report['missing_nodes'], [])

        first.ask('ACL', 'SETUSER', 'some', 'on', '>secret', '~open:*', '+@read', '+cluster|info', '+slowlog|get')
        first.ask('ACL', 'SETUSER', 'none', 'on', '>secret', '~*', '+cluster|info')
        self.assertEqual([fetch(first, path, 'none')[0] for path in (*REPORTS, '/cluster/timeline')], [403, 403, 403, 200])
        self.assertEqual([fetch(first, path, 'nobody')[0] for path in (REPORTS[0], '/cluster/timeline')], [401, 401])
        self.assertEqual(fetch(first, REPORTS[0], method='POST')[0], 405)
        self.assertEqual(fetch(first, REPORTS[0] + '?limit=1')[0], 400)
        self.assertEqual(fetch(first, REPORTS[0], **{'Sec-Fetch-Site': 'cross-site', 'Origin': 'http://elsewhere.invalid'})[0], 403)
        first.ask('CONFIG', 'SET', 'slowlog-log-slower-than', '0')
        traffic = Traffic((ring.nodes[2], [b'GET', b'secret:1']), (last, [b'MGET', b'open:1', b'open:2']), (last, [b'STRLEN', b'secret:2']))
        self.addCleanup(traffic.close)
        until(lambda: {key['key'] for key in get(first, REPORTS[0])['keys']} == {'secret:1', 'secret:2', 'open:1', 'open:2'}, 20, 'hot keys')
        torc = [f'{settings.binaries}/torc', '-server', f'{HOST}:{first.port}']
        self.assertRegex(run([*torc, 'HOTKEYS'], 60)[1], r'\nsecret:1 +0 +[\d.]+ +0\.0\n')
        self.assertIn('open:1', [key['key'] for key in json.loads(run([*torc, '-json', 'HOTKEYS'], 60)[1])['keys']])
        traffic.close()
        for path in REPORTS:
            with self.subTest(path):
                self.assertIn('secret:', json.dumps(get(first, path)))
                shown = json.dumps(get(first, path, 'some'))
                self.assertIn('open:', shown)
                self.assertNotIn('secret', shown)
                self.assertNotIn('"database": 5', shown)

        # Nine of ten keys are in the one slot of database 5.
        holders = [member['id'] for member in get(first, '/cluster/explain?key=any&database=5')['members']]
        victims = [node for node in ring.nodes if node.name in holders[:2]]
        witness = next(node for node in ring.nodes if node.name not in holders)
        for node in victims: node.end(signal.SIGKILL)
        keys = until(lambda: (found := witness.status().get('affected_keys')) and found['without_majority'] >= 900 and found, 30, 'keys are counted')
        self.assertEqual(keys['total'], 1000)
        until(lambda: f'{keys["without_majority"] // 10} % of the keys are unavailable' in witness.status()['summary'], 20, lambda: witness.status()['summary'])


if __name__ == '__main__': unittest.main()
