"""What the run was asked for; main.py sets it before any test begins."""
import os

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), '..', '..'))

short = False   # the sizes that scripts/test uses
seed = 1
binaries = os.path.join(ROOT, '.build', 'tests', 'release')
seconds = None  # of one measurement; None: as long as it should be
runs = None     # of each side where two are compared; None: as many as there should be
target = 'torc'  # or 'redis': the tests themselves are tested, against redis-server


def amount(short_one, long_one): return short_one if short else long_one
