"""Checks a history of transactions that append unique tokens to strings and read them, in the manner of Elle (Kingsbury and Alvaro, 2020).

The final value of a key gives the order of its appends. The history is strictly serializable, and keeps each connection's order, if
the dependencies between its transactions have no cycle.
"""
import collections
import dataclasses
import enum
import graphlib
import itertools

TOKEN_BYTES = 8


class End(enum.Enum):
    DONE = 'done'
    REFUSED = 'refused'
    UNKNOWN = 'unknown'
    # Its client gave up while the node stood still. It may have taken effect, but only before that moment.
    ABANDONED = 'abandoned'


@dataclasses.dataclass(eq=False)
class Transaction:
    connection: int
    appends: dict[str, bytes]
    reads: list[str]
    began: float = 0.0
    ended: float = 0.0
    end: End = End.UNKNOWN
    values: dict[str, bytes] = dataclasses.field(default_factory=dict)
    lengths: dict[str, int] = dataclasses.field(default_factory=dict)


def tokens(value: bytes) -> list[bytes]:
    return [value[start:start + TOKEN_BYTES] for start in range(0, len(value), TOKEN_BYTES)]


def problem(history: list[Transaction], final: dict[str, bytes]) -> str | None:
    """Why the history is impossible, or None. A connection's transactions must be listed in the order sent."""
    places = {(key, token): index for key, value in final.items() for index, token in enumerate(tokens(value))}
    writers = {append: one for one in history for append in one.appends.items()}
    if len(places) != sum(len(value) // TOKEN_BYTES for value in final.values()): return 'an append took effect twice'
    if places.keys() - writers.keys(): return f'nobody appended {places.keys() - writers.keys()}'
    for one in history:
        if fault := own_problem(one, places, final): return f'{fault}: {one}'
    effective = [one for one in history if one.end is End.DONE or places.keys() & one.appends.items()]
    versions = {key: [writers[key, token] for token in tokens(value)] for key, value in final.items()}
    graph = graphlib.TopologicalSorter()
    for earlier, later in itertools.chain(by_data(effective, versions), by_connection(effective), by_time(effective)):
        if earlier is not later: graph.add(later, earlier)
    try: graph.prepare()
    except graphlib.CycleError as error:
        return 'a cycle:\n' + '\n'.join(str(one)[:400] for one in error.args[1] if isinstance(one, Transaction))
    return None


def own_problem(one: Transaction, places: dict, final: dict[str, bytes]) -> str | None:
    kept = sum(append in places for append in one.appends.items())
    if kept not in {End.DONE: [len(one.appends)], End.REFUSED: [0]}.get(one.end, [0, len(one.appends)]):
        return f'{kept} of its appends took effect'
    if any(length != (places[key, one.appends[key]] + 1) * TOKEN_BYTES for key, length in one.lengths.items()): return 'a wrong length'
    if any(not final.get(key, b'').startswith(value) for key, value in one.values.items()): return 'it read what was not kept'
    return None


def by_data(history: list[Transaction], versions: dict[str, list[Transaction]]):
    for writers in versions.values(): yield from itertools.pairwise(writers)
    for one in history:
        for key, value in one.values.items():
            writers, count = versions.get(key, []), len(value) // TOKEN_BYTES
            if count > 0: yield writers[count - 1], one
            if count < len(writers): yield one, writers[count]


def by_connection(history: list[Transaction]):
    """A transaction whose outcome is unknown orders no later one."""
    latest = collections.defaultdict(lambda: None)
    for one in history:
        if latest[one.connection]: yield latest[one.connection], one
        if one.end is End.DONE: latest[one.connection] = one


def by_time(history: list[Transaction]):
    """The moments form a chain, which keeps the number of edges linear."""
    ended = [one for one in history if one.end in (End.DONE, End.ABANDONED)]
    yield from itertools.pairwise(sorted({one.began for one in history} | {one.ended for one in ended}))
    yield from ((one.began, one) for one in history)
    yield from ((one, one.ended) for one in ended)
