"""The page at /, in a browser: on a ring that is played (stage.py), and on a real one."""
import signal
import unittest

import browser
import settings
from browser import Browser
from processes import Ring, until
from stage import Server, Stage
from wire import Link

SLOTS = 16384


@unittest.skipUnless(settings.target == 'torc', 'redis-server has no page')
@unittest.skipIf(browser.missing(), 'chromium and chromedriver (Debian package chromium-driver) are not installed')
class Staged(unittest.TestCase):
    @classmethod
    def setUpClass(cls): cls.browser = Browser()

    @classmethod
    def tearDownClass(cls): cls.browser.close()

    def open(self, stage, interval=0.05):
        server = Server(stage, interval)
        # The page is left first: it would go on looking for its node.
        self.addCleanup(server.close)
        self.addCleanup(self.browser.open, 'about:blank')
        self.browser.open(server.url)
        return stage


class BoardTests(Staged):
    def test_each_state_of_the_ring_is_said(self):
        says, stage = self.browser.until_text, self.open(Stage(1))
        says('One node, and it is well, but all keys have fewer than 3 copies')
        says('No warnings', '#waits')
        for name in ('server2', 'server3'): stage.add(name)
        stage.place()
        says('All 3 nodes are well')
        for node in stage.nodes.values(): node['keys'] = 0
        says('ready, and empty')
        says('curl -X PUT', '#found')
        stage.nodes['server2']['degraded'], stage.summary = 2, 'server2 is degraded: its disk does not finish syncs. Check the disk of server2.'
        says('server2 is degraded: its disk does not finish syncs.', '#verdict h1')
        says('Check the disk of server2.', '#verdict p')
        del stage.nodes['server2']['degraded']
        stage.nodes['server2']['liveness'] = 'dead'
        says('server2 is down.')
        says('% of the slots are failing over')
        stage.affected_keys = {'total': 4100, 'leaderless': 3690, 'without_majority': 0}
        says('90 % of the keys are failing over')
        stage.affected_keys = None
        self.assertNotIn('Nothing is stored', self.browser.text())
        stage.place()
        says('server2 is down. All keys are served')
        says('One more failure stops writes')
        says('dead', '#nodes tbody tr:first-child')
        stage.nodes['server3']['liveness'] = 'dead'
        stage.waiting = [{'node': 'server1', 'what': 'takeover of 9 slots', 'waiting_for': 'server2'}]
        says('server2 and server3 are down. All keys are unavailable')
        says('What the nodes are waiting for', '#waits')
        self.assertNotIn('server2', self.browser.run('return document.querySelector("#waits").innerText'))
        self.browser.run('document.querySelector("#waits summary").click()')
        says('waiting for server2', '#waits')
        stage.error = 'this node is in no ring yet'
        says('not in a ring yet')
        stage.error, stage.silent = None, True
        says('No word from server1')
        stage.silent = False
        says('server2 and server3 are down. All keys are unavailable')

    def test_databases_and_what_nodes_take(self):
        says, stage = self.browser.until_text, self.open(Stage(3))
        cache = stage.add_database(7, maxmemory=100 << 20, maxmemory_policy='allkeys-lru', hits=900, misses=100, leader='server2')
        says('db7\n\t4,100\t9.2 MiB\t100 MiB\t90 %\t0\tallkeys-lru\tquorum\tserver2', '#databases')
        cache |= {'hits': 925, 'misses': 175, 'shares_maxmemory': True}
        says('100 MiB, shared\t25 %', '#databases')
        says('96 MiB\t210 MiB\t38 GiB', '#nodes')
        stage.nodes['server3']['errors_per_second'] = 7777
        says('7,777', '#nodes')
        self.assertEqual(self.browser.log(), [])

    def test_what_is_stored_is_text(self):
        def is_shown(fact, beginning):
            facts, value = self.browser.run('return [".facts", "#found pre"].map(part => document.querySelector(part)?.textContent ?? "")')
            return fact in facts and value.startswith(beginning)

        script = '<img src=x onerror="document.title=1"><script>document.title=1</script>'
        values = {
            script: script.encode(), 'שלום': 'שלום \u202e עולם'.encode(), 'long': b'lo ng ' * 200_000,
            'cut': 'é'.encode() * 40_000 + b'e', 'bytes': bytes(range(256)), 'a+b/../c?&#%': b'odd', 'empty': b'',
        }
        stage = self.open(Stage(3))
        stage.values = {key.encode(): value for key, value in values.items()} | {b'\xff\x00': b'no text'}
        self.browser.until_text('All 3')
        self.browser.run('document.querySelector("#find .quiet").click()')
        until(lambda: len(self.browser.run('return [...document.querySelectorAll(".keys button")].map(key => key.textContent)')) == 8, 10, 'keys')
        listed = self.browser.run('return [...document.querySelectorAll(".keys button")].map(key => key.textContent)')
        self.assertEqual(listed, [*values, '%FF%00'])
        for key, shown in [(script, script), ('שלום', values['שלום'].decode()), ('long', 'lo ng lo ng'), ('cut', 'éé'), ('empty', ''),
                           ('bytes', '000000  00 01 02'), ('a+b/../c?&#%', 'odd')]:
            with self.subTest(key):
                self.browser.run('document.querySelector("#find input").value = arguments[0]; document.querySelector("#find form").requestSubmit()', key)
                size = len(values[key])
                says = f'{size} B' if size < 1024 else 'of which the first 64 KiB are shown'
                # The previous key stays on the page until this one is fetched, and may have the same facts.
                until(lambda: is_shown(says, shown), 10, lambda: self.browser.text('#found')[:400])
        self.assertEqual(self.browser.run('return document.querySelectorAll("img, script:not([nonce])").length'), 0)
        self.assertEqual(self.browser.run('return document.title'), 'Torc')
        self.assertEqual(self.browser.log(), [])
        # The address leads to the key again, whatever its bytes are.
        self.browser.run('location.hash = "#key=%FF%00"; location.reload()')
        self.browser.until_text('no text', '#found pre')

    def test_a_failure_among_a_hundred_nodes_is_said(self):
        stage = self.open(Stage(100), interval=1)
        self.browser.until_text('All 100')
        stage.nodes['server7']['liveness'] = 'dead'
        stage.place()
        self.browser.until_text('server7 is down. All keys are served')


@unittest.skipUnless(settings.target == 'torc', 'redis-server has no page')
@unittest.skipIf(browser.missing(), 'chromium and chromedriver (Debian package chromium-driver) are not installed')
class BoardOfARingTests(unittest.TestCase):
    def test_keys_of_every_database_count_in_both_layouts(self):
        page = Browser()
        self.addCleanup(page.close)
        for layout in 'single', 'sharded':
            ring = Ring(settings.binaries, 3, '-db0', layout, storage='rocksdb')
            self.addCleanup(ring.close)
            page.open(f'http://localhost:{ring.nodes[0].port}/')
            page.until_text('Nothing is stored yet', '#found')
            link = Link(ring.nodes[1].address)
            self.addCleanup(link.close)
            for line in b'MSET a 1 b 2 c 3', b'HSET d x 1 y 2', b'SELECT 5', b'MSET a 1 b 2 c 3': link.ask(*line.split())
            page.until_text('7 keys', '#ring figcaption')
            self.assertNotRegex(page.text(), 'Nothing is stored|and empty')
            self.assertEqual(sum(node['keys_led'] for node in ring.nodes[2].status()['nodes']), 7)
            page.open('about:blank')
            ring.close()

    def test_nodes_come_die_and_return_and_the_page_outlives_its_own(self):
        ring, page = Ring(settings.binaries, 3, storage='rocksdb'), Browser()
        self.addCleanup(ring.close)
        self.addCleanup(page.close)
        first, second, _ = ring.nodes
        first.ask('SET', 'greeting', 'hello ring')
        page.open(f'http://localhost:{first.port}/#key=greeting')
        page.until_text('All 3 nodes are well')
        page.until_text('hello ring', '#found')
        ring.add().await_ready()
        page.until_text('All 4 nodes are well', seconds=60)
        second.end(signal.SIGKILL)
        page.until_text('n2 is down. All keys are served', seconds=60)
        second.start(first).await_ready()
        page.until_text('All 4 nodes are well', seconds=60)
        first.end(signal.SIGKILL)
        page.until_text('n1 does not answer any more')
        page.until_text('n1 is down. All keys are served', seconds=60)
        self.assertNotIn(f':{first.port}/', page.url())
        page.until_text('hello ring', '#found')
        self.assertTrue(page.url().endswith('/#key=greeting'))
        second.ask('HSET', 'user', 'name', b'<b>\xff')
        page.run('document.querySelector("#find input").value = "user"; document.querySelector("#find form").requestSubmit()')
        page.until_text(r'name  <b>\xff', '#found')
        page.until_text('in a hash of 1', '#found')
        link = Link(second.address)
        link.ask(b'SELECT', b'5')
        link.ask(b'SET', b'user', b'in five')
        page.until_text('db5\n\t1\t79 B', '#databases')
        page.run('const list = document.querySelector("#find select"); list.value = 5; list.dispatchEvent(new Event("change"))')
        page.until_text('in five', '#found')
        self.assertTrue(page.url().endswith('/#db=5&key=user'))


if __name__ == '__main__': unittest.main()
