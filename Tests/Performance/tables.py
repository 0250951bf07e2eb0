"""The whole report as Markdown, with the goals. manual_page.py chooses what the manual shows."""


def number(value, unit='', is_ratio=False):
    if value is None: return '–'
    if is_ratio: return f'{value:.2f}'
    if unit in ('requests/s', 'ns a request', 'B'): return f'{value:,.0f}'
    return f'{value:.2f}'


def median(values):
    values = sorted(values)
    middle = len(values) // 2
    return values[middle] if len(values) % 2 else (values[middle - 1] + values[middle]) / 2


def absolute(row, values):
    return number(median(values), row['unit']) if values else '–'


def line(row):
    goal = '–' if row['goal'] is None else f'{row["sign"]} {number(row["goal"], row["unit"], row["is_ratio"])}'
    value = number(row['value'], row['unit'], row['is_ratio'])
    spread = '–' if row['value'] is None else ' … '.join(
        number(row[end], row['unit'], row['is_ratio']) for end in ('least', 'greatest'))
    verdict = {True: 'reached', False: '**not reached**', None: '–'}[row['reached']]
    if row['value'] is None: verdict = f'not measured: {row["note"]}'
    elif row['note']: verdict += f' ({row["note"]})'
    cells = [row['what'], value, spread, goal, verdict]
    if row['is_ratio']: cells[1:1] = [f'{absolute(row, row["ours"])} ÷ {absolute(row, row["theirs"])} {row["unit"]}']
    else: cells[1] += f' {row["unit"]}'
    return '| ' + ' | '.join(cells) + ' |'


def head(rows):
    names = ['', 'median', 'spread', 'goal', '']
    if rows[0]['is_ratio']: names = ['', 'medians', 'ratio', 'spread', 'goal', '']
    return ['| ' + ' | '.join(names) + ' |', '|' + '---|' * len(names)]


def figure(row: dict | None) -> str:
    if not row or row['value'] is None: return '–'
    text = f'{row["value"]:.2f}' if row['is_ratio'] else f'{row["value"]:.{int(row["unit"] == "µs")}f}'
    return text + f' ({median(row["ours"]) / 1000:,.0f}k/s)' if row.get('column', '').startswith('pipeline') else text


def cell(row: dict | None) -> str: return f'**{figure(row)}**' if row and row['reached'] else figure(row)


def matrix(rows: list[dict]) -> list[str]:
    """A line for each load. Figures that reach their goal are bold."""
    names = list(dict.fromkeys(row['what'] for row in rows))
    # The last load has every column.
    columns = [row for row in rows if row['what'] == names[-1]]
    cells = {(row['what'], row['column']): row for row in rows}
    table = [['', *(row['column'] for row in columns)], ['---'] * (len(columns) + 1),
             *[['goal', *(f'{row["sign"]} {row["goal"]}' if row['goal'] else '–' for row in columns)]] * any(row['goal'] for row in columns),
             *([name, *(cell(cells.get((name, row['column']))) for row in columns)] for name in names)]
    return ['| ' + ' | '.join(line) + ' |' for line in table]


def drift(row: dict) -> float:
    """How far the medians of the two halves of its rounds are apart, as a part of the lower one."""
    ratios = [ours / theirs for ours, theirs in zip(row['ours'], row['theirs'])]
    low, high = sorted((median(ratios[:len(ratios) // 2]), median(ratios[len(ratios) // 2:])))
    return high / low - 1


def about(report):
    machine, versions = report['machine'], report['versions']
    peers = {'Valkey': versions['valkey'], 'Redis': versions['redis8']}
    # Only the scenes that are not on the page use these.
    if set(report['scenes']) - {'reference', 'distance', 'async', 'churn', 'upkeep', 'alone'}:
        peers |= {"Debian's Redis": versions['redis'], 'etcd': versions['etcd']}
    lines = [f'Measured on {machine["date"]} on {machine["cpu"]}, {machine["cores"]} cores, Linux {machine["kernel"]}, with '
             f'{versions["torc"]}, ' + ', '.join(f'{name} {version}' for name, version in peers.items() if version) + '.']
    if report['short']:
        lines += ['', '**This was a short run** (`scripts/bench -short`): it shows that the script works. Its numbers are no '
                  'measurement: run `scripts/bench` on a machine that does nothing else.']
    if report['failures']: lines += ['', '**Not measured**, since it failed: ' + '; '.join(report['failures']) + '.']
    return lines


def verdict(report: dict) -> list[str]:
    done = [row for row in report['rows'] if row['reached'] is not None]
    lines = ['', f'{sum(row["reached"] for row in done)} of {len(done)} goals are reached.']
    if drifts := [drift(row) for row in done if row['is_ratio'] and len(row['ours']) >= 6]:
        lines[-1] += (f' Of {len(drifts)} ratios with six rounds or more, {sum(value <= 0.1 for value in drifts)} repeat within 10 % from the first '
                      f'half of their rounds to the second; the worst differs by {max(drifts) * 100:.0f} %.')
    return lines


def lines(report):
    result, names = about(report) + verdict(report), []
    for row in report['rows']:
        if row['table'] not in names: names.append(row['table'])
    for name in names:
        rows = [row for row in report['rows'] if row['table'] == name]
        result += ['', f'## {name}', '']
        result += matrix(rows) if 'column' in rows[0] else [*head(rows), *map(line, rows)]
    return result
