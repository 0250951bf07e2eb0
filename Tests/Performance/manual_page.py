"""The part of docs/reference/performance.md between two marks: every load of a whole run, without goals and without the breakdowns."""
from pathlib import Path

import tables

BEGIN, END = '<!-- begin of what scripts/bench wrote -->', '<!-- end of what scripts/bench wrote -->'
RING = 'Three nodes with default flags, database 0'
WAITAOF = f'{RING} ÷ Valkey with WAITAOF'
CPU = 'Microseconds of processor time for a request: '
DISTANCE = 'One connection with 1 ms between the nodes: latency ÷ floor'
ALONE = 'One node in memory ÷ the faster of Valkey and Redis'
# A heading, an introduction, and for each column its label and the table and column of the report's rows.
MATRICES: list[tuple[str, str, list[tuple[str, str, str | None]]]] = [
    ('Throughput', 'Requests a second, Torc ÷ Valkey: higher is better. Valkey uses `appendfsync everysec` unless the column says otherwise.', [
        ('pipeline 16', RING, 'pipeline 16 ÷ everysec'), ('no pipeline', RING, '50 connections ÷ everysec'),
        ('no pipeline, `always`', RING, '50 connections ÷ always')]),
    ('With equal durability', 'Here Valkey also waits for two syncs, with `appendfsync always` and WAITAOF. '
     'One of its pauses can decide a run, so ratios above 5 mean little.', [
        ('pipeline 16', WAITAOF, 'pipeline 16'), ('no pipeline', WAITAOF, '50 connections'), ('one connection', WAITAOF, 'one connection')]),
    ('CPU and latency', 'Lower is better. CPU is the time per request of all servers, including background work. The leader\'s event loop '
     'limits a ring on three machines. Write latency on one connection is divided by that of the *floor*, a program that only forwards, '
     'syncs and replies.', [
        ('CPU ÷ Valkey, pipeline 16', RING, 'its CPU ÷ everysec'), ("leader's loop only", RING, "its leader's loop ÷ everysec"),
        ('µs, no pipeline: Torc', CPU + '50 connections', 'Torc'), ('Valkey', CPU + '50 connections', 'Valkey'),
        ('latency ÷ floor', RING, 'one connection, latency ÷ floor'), ('with nodes 1 ms apart', DISTANCE, None)]),
    ('A lone node', 'Requests a second at pipeline 16, without a disk, ÷ the faster of Valkey and Redis. '
     'A lone node writes through its log, as a ring does.', [
        ('database 0', ALONE, 'pipeline 16, database 0'), ('database 1', ALONE, 'pipeline 16, database 1')]),
]


def markdown(head: list[str], rows: list[list[str]]) -> list[str]:
    return ['| ' + ' | '.join(head) + ' |', '|---' * len(head) + '|', *('| ' + ' | '.join(row) + ' |' for row in rows)]


def matrix(rows: list[dict], columns: list[tuple[str, str, str | None]]) -> list[str]:
    cells = [{row['what']: row for row in rows if (row['table'], row.get('column')) == (table, column)} for _, table, column in columns]
    return markdown(['', *(label for label, _, _ in columns)], [[load, *(tables.figure(cell.get(load)) for cell in cells)] for load in cells[0]])


def single(row: dict) -> list[str]:
    name = f'{row["table"]}: {row["what"]}'
    if row['value'] is None: return [name, f'not measured: {row["note"]}']
    if not row['is_ratio']: return [name, f'{tables.number(row["value"], row["unit"])} {row["unit"]}']
    return [name, f'{row["value"]:.2f} ({tables.absolute(row, row["ours"])} ÷ {tables.absolute(row, row["theirs"])} {row["unit"]})']


def lines(report: dict) -> list[str]:
    rows, result = report['rows'], tables.about(report)
    for heading, introduction, columns in MATRICES: result += ['', f'## {heading}', '', introduction, '', *matrix(rows, columns)]
    others = [single(row) for row in rows if 'column' not in row and row['table'] != DISTANCE]
    return [*result, '', '## Other figures', '', *markdown(['', 'median'], others)]


def write(path: Path, generated: list[str]) -> None:
    before, rest = (path.read_text() if path.exists() else f'# Performance\n\n{BEGIN}\n{END}\n').split(BEGIN, 1)
    path.write_text('\n'.join([before + BEGIN, *generated, END + rest.split(END, 1)[1]]))
