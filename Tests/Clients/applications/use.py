"""A use is one entry of the table in docs/using/libraries.md: a function that sets a library up and gives a Promise."""
import itertools
from collections.abc import Callable
from dataclasses import dataclass

ALL = []
_numbers = itertools.count(1)


@dataclass
class Use:
    library: str
    what: str
    make: Callable  # of the workers' URLs and of a name that no other run has, for keys
    alone: bool     # it would disturb others

    def __str__(self): return f'{self.library}: {self.what}'

    def begin(self, addresses, database):
        return self.make([f'redis://{host}:{port}/{database}' for host, port in addresses], f'use{next(_numbers)}x')


def use(library, what, alone=False):
    return lambda make: ALL.append(Use(library, what, make, alone))
