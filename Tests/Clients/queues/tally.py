"""What became of the jobs of one application."""
import collections
from dataclasses import dataclass

from .library import Delivery, Library


@dataclass
class Tally:
    library: Library
    told: int     # jobs whose call to queue them returned
    lost: list    # numbers of those of them that have not run
    twice: list   # numbers that ran more than once, told or not
    breaks: collections.Counter
    restarts: int  # of workers
    failed: int   # calls to queue a job that raised an error

    @property
    def ran(self): return self.told - len(self.lost)

    def lost_too_many(self):
        """More than the library would on a store that keeps every write, with these broken calls."""
        allowed = {Delivery.POPPED: self.breaks.total(), Delivery.PUBLISHED: self.told - 1}
        return len(self.lost) > allowed.get(self.library.delivery, 0)

    def doubled_without_cause(self):
        """Most libraries send a broken call again, or give out again all that a worker had when it met one."""
        return bool(self.twice) and (not self.breaks or self.library.delivery is Delivery.READ_AT_THE_END)

    def __str__(self):
        return (f'{self.library.name}: {self.told} told, {self.ran} ran, {len(self.lost)} lost, {len(self.twice)} ran twice; '
                f'{self.failed} failed, {self.restarts} restarts'
                + ''.join(f', {count} {kind}' for kind, count in sorted(self.breaks.items())))
