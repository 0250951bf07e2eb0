"""Makes the Markdown tables of docs/using/queues.md from the runs in docs/using/queues.json."""
import math
import statistics

from . import library
from .library import Delivery

TITLES = {'redis': 'Redis with Sentinel', 'strict': 'the same, strict', 'torc': 'Torc as Sentinel', 'gateways': 'Torc with gateways'}
QUEUES = [item.name for item in library.ALL if item.delivery in (Delivery.KEPT, Delivery.POPPED)]
LISTS = [item.name for item in (*library.ALL, library.PROBE) if item.delivery is Delivery.READ_AT_THE_END]
PROBE = library.PROBE.name


def sign_test(fewer, more):
    """The chance of a split at least this uneven, to either side, if both outcomes are equally likely."""
    count = fewer + more
    return min(1, 2 * sum(math.comb(count, k) for k in range(min(fewer, more) + 1)) / 2 ** count)


def lost_in(fault, names): return sum(fault['lost'].get(name, 0) for name in names)


class Column:
    """The finished runs of one side."""

    def __init__(self, side, runs):
        self.side, self.title = side, TITLES[side]
        self.runs = [run for run in runs if run['side'] == side and 'error' not in run]
        # Every side gets the same faults in a round, so that this key pairs them.
        self.faults = {(run['round'], index): fault for run in self.runs for index, fault in enumerate(run['faults'])}

    def total(self, field, names): return sum(run['libraries'][name][field] for run in self.runs for name in names)

    def counts(self, names, fields=('lost', 'twice', 'acknowledged')):
        return ' / '.join(f'{self.total(field, names):,}' for field in fields)

    def lossy_faults(self, names): return f'{sum(lost_in(fault, names) > 0 for fault in self.faults.values())} of {len(self.faults)}'

    def of_kind(self, kind): return [fault for fault in self.faults.values() if fault['kind'] == kind]

    def gaps(self, field, names):
        gaps = [fault[field][name] for fault in self.faults.values() for name in names]
        return f'{statistics.median(gaps):.2f} / {max(gaps):.2f}' if gaps else ''

    def call_ms(self): return f'{statistics.median(run["libraries"][PROBE]["median_call_ms"] for run in self.runs):.1f} ms'

    def against(self, other, cost):
        pairs = [(cost(fault), cost(other.faults[key])) for key, fault in self.faults.items() if key in other.faults]
        less, more = sum(own < others for own, others in pairs), sum(own > others for own, others in pairs)
        return f'{less} : {more}, p = {sign_test(less, more):.2g}'


def table(corner, titles, rows):
    lines = [[corner, *titles], *rows]
    lines = ['| ' + ' | '.join(cells) + ' |' for cells in lines]
    return '\n'.join([lines[0], '|---' * (1 + len(titles)) + '|', *lines[1:]])


class Report:
    def __init__(self, results):
        self.setup, self.failures = results['setup'], [run for run in results['runs'] if 'error' in run]
        self.columns = [column for side in TITLES if (column := Column(side, results['runs'])).runs]
        self.runs = [run for column in self.columns for run in column.runs]
        self.names = list(self.runs[0]['libraries']) if self.runs else []
        self.kinds = list(dict.fromkeys(fault['kind'] for run in self.runs for fault in run['faults']))
        self.queues, self.lists = ([name for name in self.names if name in group] for group in (QUEUES, LISTS))

    def _table(self, corner, rows):
        return table(corner, [column.title for column in self.columns], [[name, *map(cell, self.columns)] for name, cell in rows])

    def conditions(self):
        setup, delays = self.setup, [run['mean_delay_ms'] for run in self.runs]
        return (f'Measured on {setup["date"]} on {setup["cores"]} cores ({setup["processor"]}, load average {setup["load"]:.1f} '
                f'before the start), with {setup["torc"]} and Redis {setup["redis"]}. '
                f'Packets between servers took {min(delays):.1f} to {max(delays):.1f} ms each way (means of the runs). Runs and faults: '
                + '; '.join(f'{column.title}, {len(column.runs)} and {len(column.faults)}' for column in self.columns) + '.')

    def losses(self):
        groups = [(name, [name]) for name in self.queues] + [('**all these queues**', self.queues)]
        groups += [(name, [name]) for name in self.names if name not in self.queues]
        return self._table('lost / ran twice / acknowledged', [
            *((title, lambda column, names=names: column.counts(names)) for title, names in groups),
            ('calls to queue a job that failed', lambda column: column.counts(self.queues, ['failed_calls'])),
            ('restarts of workers', lambda column: column.counts(self.names, ['restarts'])),
            ("median time of the probe's write", Column.call_ms)])

    def losses_by_fault(self):
        def cell(column, kind, names):
            lost = [lost_in(fault, names) for fault in column.of_kind(kind)]
            return f'{sum(lost):,} ({sum(map(bool, lost))} of {len(lost)})'
        return self._table('lost (faults with a loss)', [
            (f'{title}, master {kind}', lambda column, kind=kind, names=names: cell(column, kind, names))
            for title, names in (('queues', self.queues), ('unread list and probe', self.lists)) for kind in self.kinds])

    def significance(self):
        pairs = [(torc, redis) for torc in self.columns if torc.side in ('torc', 'gateways')
                 for redis in self.columns if redis.side in ('redis', 'strict')]
        costs = [('jobs lost by the queues', lambda fault: lost_in(fault, self.queues)),
                 ('writes lost from the unread list and probe', lambda fault: lost_in(fault, self.lists))]
        titles = [f'{torc.title} against {"strict" if redis.side == "strict" else "usual"} Redis' for torc, redis in pairs]
        return table('faults in which Torc did better : worse', titles,
                     [[name, *(torc.against(redis, cost) for torc, redis in pairs)] for name, cost in costs])

    def headline(self):
        lost = ('lost', 'acknowledged')
        return self._table('', [
            ('writes to a list: lost / acknowledged', lambda column: column.counts(self.lists, lost)),
            (f'jobs of {len(self.queues)} queues: lost / ran twice / acknowledged', lambda column: column.counts(self.queues)),
            ('faults that lost a write or a job', lambda column: column.lossy_faults(self.queues + self.lists)),
            ('seconds without an acknowledged write: median / longest', lambda column: column.gaps('acknowledged_gap', [PROBE])),
            ('seconds without a write that was kept', lambda column: column.gaps('done_gap', [PROBE])),
            ('seconds without a finished job', lambda column: column.gaps('done_gap', self.queues)),
            ('median time of a write', Column.call_ms)])

    def __str__(self):
        parts = [f'**Left out: run {run["round"]} of {TITLES[run["side"]]} failed.** {run["error"].splitlines()[0]}'
                 for run in self.failures]
        if self.runs: parts += ['For docs/using/queues.md:', self.headline(), self.conditions(), self.losses(), self.losses_by_fault(),
                                'The p-values that its text quotes:', self.significance()]
        return '\n\n'.join(parts)
