"""A headless Chromium, steered through chromedriver: WebDriver (https://www.w3.org/TR/webdriver2/) over http.client."""
import base64
import http.client
import json
import shutil

import processes
from processes import HOST, Server, free_ports, until


def missing():
    """What is not there of what it needs; None: nothing."""
    return next((tool for tool in ('chromium', 'chromedriver') if not shutil.which(tool)), None)


class Browser(Server):
    def __init__(self, width=1280, height=800, flags=()):
        super().__init__(free_ports(1)[0])
        self.session = None
        folder = processes.folder('torc-browser.')
        # It keeps to its folder, and all that it starts ends with it.
        self.launch([shutil.which('chromedriver'), f'--port={self.port}', '--allowed-ips=127.0.0.1'], folder, {'HOME': folder, 'TMPDIR': folder})
        until(self.is_ready, 20, 'chromedriver answers')
        options = {'args': ['--headless=new', f'--window-size={width},{height}', '--no-sandbox', '--disable-gpu', '--hide-scrollbars',
                            '--disable-dev-shm-usage', '--no-first-run', '--disable-background-networking', '--disable-component-update',
                            '--disable-sync', '--no-proxy-server', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost',
                            f'--user-data-dir={folder}/profile', *flags],
                   'binary': shutil.which('chromium')}
        capabilities = {'alwaysMatch': {'browserName': 'chrome', 'goog:chromeOptions': options, 'goog:loggingPrefs': {'browser': 'ALL'}}}
        self.session = self.call('POST', '/session', {'capabilities': capabilities})['sessionId']

    def is_ready(self):
        try: return self.call('GET', '/status')['ready']
        except OSError: return False

    def call(self, method, path, body=None):
        link = http.client.HTTPConnection(HOST, self.port, timeout=60)
        link.request(method, path, None if method == 'GET' else json.dumps(body or {}), {'Content-Type': 'application/json'})
        value = json.loads(link.getresponse().read())['value']
        link.close()
        if isinstance(value, dict) and 'error' in value: raise RuntimeError(f"{value['error']}: {value['message']}")
        return value

    def ask(self, method, path, body=None): return self.call(method, f'/session/{self.session}{path}', body)
    def open(self, url): self.ask('POST', '/url', {'url': url})
    def url(self): return self.ask('GET', '/url')
    def run(self, script, *arguments): return self.ask('POST', '/execute/sync', {'script': script, 'args': list(arguments)})

    def devtools(self, command, **parameters):
        """What WebDriver has no word for: https://chromedevtools.github.io/devtools-protocol/"""
        return self.ask('POST', '/goog/cdp/execute', {'cmd': command, 'params': parameters})

    def text(self, selector='body'): return self.run('return document.querySelector(arguments[0])?.innerText ?? ""', selector)

    def until_text(self, words, selector='body', seconds=20):
        """Until the words stand there."""
        return until(lambda: words in self.text(selector), seconds, lambda: f'{words!r} in {selector}, which says {self.text(selector)[:400]!r}')

    def log(self): return [entry['message'] for entry in self.ask('POST', '/se/log', {'type': 'browser'})]

    def picture(self, path):
        with open(path, 'wb') as file: file.write(base64.b64decode(self.ask('GET', '/screenshot')))

    def close(self):
        if self.session: self.call('DELETE', f'/session/{self.session}')
        self.end()
