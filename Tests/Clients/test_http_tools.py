"""HTTP among the tools that operators put around a node: nginx, Prometheus, health checks, PowerShell and a browser."""
import http.client
import json
import os
import re
import shutil
import socket
import unittest
from pathlib import Path

import browser
import processes
import settings
from guarded import GuardedCase, talk
from processes import HOST, Ring, Server, free_ports, run, until
from protected import Papers, ProtectedRing

TORC_ONLY = unittest.skipUnless(settings.target == 'torc', 'redis-server speaks no HTTP')
NGINX = shutil.which('nginx') or shutil.which('nginx', path='/usr/sbin')
METRICS_PAGE = Path(__file__).parents[2] / 'docs' / 'reference' / 'metrics.md'


def ask(port, method, path, body=None, **fields):
    """The status and the body of the response."""
    link = http.client.HTTPConnection(HOST, port, timeout=60)
    try:
        link.request(method, path, body, {name.replace('_', '-'): value for name, value in fields.items()})
        answer = link.getresponse()
        return answer.status, answer.read()
    finally:
        link.close()


class Listener(Server):
    def await_listening(self):
        def listens():
            if not self.is_alive(): raise RuntimeError(Path(self.out).with_name('log').read_text())
            with socket.socket() as probe: return probe.connect_ex(self.address) == 0
        until(listens, 60, 'the port is open')


class Nginx(Listener):
    """A bare `proxy_pass`: it speaks HTTP/1.0 to the node, rewrites Host and buffers responses. /blank is an empty page."""

    def __init__(self, node):
        super().__init__(free_ports(1)[0])
        folder = processes.folder('torc-nginx.')
        paths = ' '.join(f'{kind}_temp_path {folder}/{kind};' for kind in ('client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'))
        Path(folder, 'nginx.conf').write_text(f'''
            daemon off; master_process off; pid {folder}/pid; events {{}}
            http {{
                access_log off; {paths}
                server {{
                    listen {HOST}:{self.port};
                    location / {{ proxy_pass http://{HOST}:{node.port}; }}
                    location = /blank {{ default_type text/html; return 200 "<!doctype html>"; }}
                }}
            }}''')
        self.launch([NGINX, '-p', folder, '-c', f'{folder}/nginx.conf', '-e', 'stderr'], folder)
        self.await_listening()


@TORC_ONLY
class OpenNodeTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.ring = Ring(settings.binaries, 1)
        cls.addClassCleanup(cls.ring.close)
        cls.node, cls.port = cls.ring.nodes[0], cls.ring.nodes[0].port

    def test_monitoring_works_under_an_unknown_name_and_nothing_else_does(self):
        for path, status in (('/metrics', 200), ('/healthz', 200), ('/livez', 200), ('/cluster', 421), ('/kv/a', 421)):
            self.assertEqual(ask(self.port, 'GET', path, Host='n1.torc.test:8081', User_Agent='Prometheus/2.42.0')[0], status, path)

    def test_powershell_may_write(self):
        agent = 'Mozilla/5.0 (Windows NT 10.0; Microsoft Windows 10.0.22631; en-US) PowerShell/7.4.6'
        self.assertEqual(ask(self.port, 'PUT', '/kv/shell', 'x', User_Agent=agent)[0], 201)

    def test_ambiguous_requests_are_not_carried_out(self):
        for coding, body in ((b' chunked', b'1\r\naXY0\r\n\r\n'), (b' chunked', b'1;a\nb\r\na\r\n0\r\n\r\n'),
                             (b'\r\n chunked', b'1\r\na\r\n0\r\n\r\n'), (b' gzip, chunked', b'1\r\na\r\n0\r\n\r\n')):
            with self.subTest(coding=coding, body=body):
                head = b'PUT /kv/ambiguous HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nTransfer-Encoding:%s\r\n\r\n' % coding
                self.assertEqual(talk(self.node.address, head + body)[:12], b'HTTP/1.1 400')
        self.assertEqual(ask(self.port, 'GET', '/kv/ambiguous')[0], 404)

    @unittest.skipUnless(NGINX, 'nginx (Debian package nginx-light) is not installed')
    def test_events_pass_nginx_at_once(self):
        proxy = Nginx(self.node)
        self.addCleanup(proxy.end)
        link = http.client.HTTPConnection(HOST, proxy.port, timeout=20)
        self.addCleanup(link.close)
        link.request('GET', '/cluster/events')
        events = link.getresponse()
        # Buffered events arrive 4 kB at a time, cut anywhere.
        first = events.read1(1 << 16)
        self.assertTrue(first.startswith(b'event: node\n') and first.endswith(b'\n\n'), first)

    @unittest.skipUnless(NGINX, 'nginx (Debian package nginx-light) is not installed')
    @unittest.skipIf(browser.missing(), 'chromium and chromedriver (Debian package chromium-driver) are not installed')
    def test_the_page_works_behind_nginx_and_foreign_pages_do_not(self):
        proxy = Nginx(self.node)
        self.addCleanup(proxy.end)
        page = browser.Browser(flags=[f'--host-resolver-rules=MAP *.test {HOST}, MAP * ~NOTFOUND, EXCLUDE {HOST}'])
        self.addCleanup(page.close)

        def fetch(url, **options):
            """The status; 0 if the browser hides it, None if the browser refuses the request."""
            return page.run('return fetch(...arguments).then(answer => answer.status, () => null)', url, options)

        marked = {'X-Requested-With': 'torc'}
        page.open(f'http://other.test:{proxy.port}/blank')
        for site in (f'http://torc.test:{proxy.port}', f'http://{HOST}:{self.port}'):
            self.assertIsNone(fetch(f'{site}/login', method='POST', headers=marked))
            self.assertIsNone(fetch(f'{site}/kv/foreign', method='PUT', body='x'))
            fetch(f'{site}/kv/foreign?op=append', method='POST', body='x', mode='no-cors')
            fetch(f'{site}/set?key=foreign&value=x', mode='no-cors', referrerPolicy='no-referrer', headers={'User-Agent': 'PowerShell/7'})
        # After DNS rebinding, a foreign page has the origin of the proxy, or of the node.
        self.assertEqual(fetch('/kv/foreign', method='PUT', body='x', headers=marked), 403)
        page.devtools('Page.setBypassCSP', enabled=True)
        page.open(f'http://other.test:{self.port}/livez')
        disguise = {'User-Agent': 'Prometheus/2.42.0', 'Accept-Language': ''}
        for path in ('/metrics', '/cluster', '/kv/a', '/set?key=foreign&value=x'):
            self.assertEqual(fetch(path, headers=disguise, referrerPolicy='no-referrer'), 421, path)
        # Firefox lets a page replace User-Agent, as this does.
        agent = page.run('return navigator.userAgent')
        page.devtools('Emulation.setUserAgentOverride', userAgent=disguise['User-Agent'])
        for headers in ({}, disguise): self.assertEqual(fetch('/metrics', headers=headers, referrerPolicy='no-referrer'), 421)
        page.devtools('Emulation.setUserAgentOverride', userAgent=agent)
        page.devtools('Page.setBypassCSP', enabled=False)
        self.assertEqual(ask(self.port, 'GET', '/kv/foreign')[0], 404)

        self.node.ask('ACL', 'SETUSER', 'ada', 'on', '>secret', '~*', '+@all')
        self.node.ask('ACL', 'SETUSER', 'default', 'resetpass', '>other')
        self.addCleanup(talk, self.node.address, b'AUTH ada secret\r\nACL SETUSER default nopass\r\nQUIT\r\n')
        # Browsers send Sec-Fetch-Site to the second address only.
        for name in ('torc.test', HOST):
            page.open(f'http://{name}:{proxy.port}/')
            page.until_text('Password')
            page.run('const form = document.querySelector("#login form"); [form.user.value, form.password.value] = arguments;'
                     'form.requestSubmit()', 'ada', 'secret')
            page.until_text('One node, and it is well')
        page.open('about:blank')


@TORC_ONLY
@unittest.skipUnless(shutil.which('prometheus'), 'prometheus is not installed')
class PrometheusTests(unittest.TestCase):
    def test_the_documented_configuration_scrapes_a_protected_ring(self):
        papers = Papers()
        ring = ProtectedRing(papers, 1)
        self.addCleanup(ring.close)
        text = METRICS_PAGE.read_text()
        ring.order(given=re.search(r'ACL SETUSER prometheus [^`]*', text)[0].replace('PASSWORD', 'secret') + '\n')
        papers.file('torc-password', 'secret')
        shutil.copy(papers.ca, os.path.join(papers.folder, 'torc-ca.crt'))
        shutil.copy(METRICS_PAGE.parents[1] / 'alerts.yml', papers.folder)
        configuration = re.sub(r'targets: \[.*\]', f'targets: ["{HOST}:{ring.nodes[0].port}"]', re.search('```yaml\n(.*?)```', text, re.DOTALL)[1])
        path = papers.file('prometheus.yml', configuration + 'global: {scrape_interval: 2s}')
        server = Listener(free_ports(1)[0])
        server.launch(['prometheus', f'--config.file={path}', f'--web.listen-address={HOST}:{server.port}', '--storage.tsdb.path=data'],
                      os.path.join(papers.folder, 'prometheus'))
        self.addCleanup(server.end)
        server.await_listening()

        def has_scraped():
            status, body = ask(server.port, 'GET', '/api/v1/query?query=torc_ready')
            return status == 200 and json.loads(body)['data']['result']
        until(has_scraped, 60, lambda: f'a scrape: {ask(server.port, "GET", "/api/v1/targets")}')


class PlainHealthCheckTests(GuardedCase):
    def test_with_tls_only_the_machine_itself_may_check_a_routable_address(self):
        """The node has its own network namespace. A local route lets a client there pose as another machine."""
        network = 'ip link set lo up && ip addr add 192.0.2.1/32 dev lo && ip route add local 198.51.100.1 dev lo'
        alone = ['unshare', '-n', 'sh', '-c', f'{network} && exec "$@"', 'sh']
        if run([*alone, 'true'], 20)[0]: self.skipTest('needs the right to make network namespaces')
        papers, node = Papers(), self.node(8081)
        node.host = '192.0.2.1'
        node.start('-storage', 'memory', *papers.pair.flags, '-tls-only', '-secret-file', papers.secret_file, starter=alone).await_ready()

        def status(path, *flags):
            curl = ['curl', '-s', '--noproxy', '*', '-o', os.devnull, '-w', '%{http_code}', *flags, f'http://192.0.2.1:8081{path}']
            return run(['nsenter', '-n', '-t', str(node.pid), *curl], 30)[1]
        for flags in ([], ['--head'], ['--http1.0']):
            for path in ('/healthz', '/livez'): self.assertEqual(status(path, *flags), '200', (path, flags))
        self.assertEqual(status('/metrics'), '400')
        self.assertEqual(status('/healthz', '--interface', '198.51.100.1'), '400')
