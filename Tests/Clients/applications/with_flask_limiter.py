"""Flask-Limiter: an application at each node, and one limit for each user among all of them."""
import flask
from flask_limiter import Limiter

from .promises import Quota, Routine, expect
from .use import use

LIMIT = 5


class Site:
    def __init__(self, url, name, strategy='fixed-window'):
        app = flask.Flask(__name__)
        app.testing = True  # errors are raised, not made into a page
        self.limiter = Limiter(lambda: f'{name}:{flask.request.args["user"]}', app=app, storage_uri=url, strategy=strategy,
                               default_limits=[f'{LIMIT}/hour'])
        app.add_url_rule('/', 'page', lambda: 'welcome')
        self.browser = app.test_client()

    def admits(self, user): return {200: True, 429: False}[self.browser.get(f'/?user={user}').status_code]


def limited(strategy): return lambda urls, name: Quota([Site(url, name, strategy) for url in urls], Site.admits, LIMIT)


for _strategy in ('fixed-window', 'sliding-window-counter', 'moving-window'): use('Flask-Limiter', f'`{_strategy}`')(limited(_strategy))


@use('Flask-Limiter', '`reset`', alone=True)
def reset(urls, name):
    def run(site, user):
        expect([site.admits(user) for _ in range(LIMIT + 1)], [True] * LIMIT + [False])
        site.limiter.reset()
        expect(site.admits(user), True)
    return Routine([Site(url, name) for url in urls], run)
