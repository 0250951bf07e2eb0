"""What an application relies on, whichever library it has. A call that raises may or may not have taken effect."""
import collections
import itertools
import time


class Broken(AssertionError):
    """What a library was told does not hold."""


def expect(got, wanted):
    if got != wanted: raise Broken(f'{got!r} instead of {wanted!r}')


class Promise:
    """Each client is used by one thread, which takes step after step. Shared records are only appended to."""

    def __init__(self, clients): self.clients, self.numbers = list(clients), itertools.count(1)

    def step(self, worker):
        """False: it came to nothing, as when another one has the lock."""
        raise NotImplementedError

    def check(self):
        """When all have stopped and the servers are well."""


class Routine(Promise):
    """`run(client, number)` checks itself; no number comes twice."""

    def __init__(self, clients, run):
        super().__init__(clients)
        self.run = run

    def step(self, worker): return self.run(self.clients[worker], next(self.numbers))


class Counter(Promise):
    """All is counted, nothing twice. `add(client)` gives the new count, or None where it has done nothing."""

    def __init__(self, clients, add, read):
        super().__init__(clients)
        self.add, self.read, self.told, self.unsure = add, read, [], []

    def step(self, worker):
        try: count = self.add(self.clients[worker])
        except Exception:
            self.unsure.append(worker)
            raise
        if count is not None: self.told.append(count)
        return count is not None

    def check(self):
        if twice := [count for count, times in collections.Counter(self.told).items() if times > 1]:
            raise Broken(f'counts that were told twice: {twice[:10]}')
        total = int(self.read(self.clients[0]) or 0)
        if not max(len(self.told), *self.told) <= total <= len(self.told) + len(self.unsure):
            raise Broken(f'the count is {total} after {len(self.told)} increments and {len(self.unsure)} unsure ones')


class Values(Promise):
    """Values that are written together are all there, and stay; of an unsure write all or none.
    `write(client, dict)`; `read(client, keys)` gives a list, with None for what is missing."""

    def __init__(self, clients, name, write, read, width=3):
        super().__init__(clients)
        self.name, self.write, self.read, self.width, self.tried, self.done = name, write, read, width, [], set()

    def items(self, number): return {f'{self.name}:{number}:{part}': f'{number}.{part}' for part in range(self.width)}

    def step(self, worker):
        client, items = self.clients[worker], self.items(number := next(self.numbers))
        self.tried.append(number)
        self.write(client, items)
        self.done.add(number)
        expect(self.read(client, list(items)), list(items.values()))

    def check(self):
        keys = [key for number in self.tried for key in self.items(number)]
        found = dict(zip(keys, self.read(self.clients[0], keys), strict=True))
        for number in self.tried:
            got = [found[key] for key in self.items(number)]
            if number in self.done or any(got): expect(got, list(self.items(number).values()))


class Quota(Promise):
    """Of all who ask for one thing `limit` get it, and none is refused before: a rate limit, or with 1 an `add`.
    `ask(client, thing)` says whether it was granted. Workers that were cut off ask for old things, after the failover."""

    def __init__(self, clients, ask, limit=1):
        super().__init__(clients)
        self.ask, self.limit, self.at, self.answers = ask, limit, [0] * len(self.clients), []

    def step(self, worker):
        thing, granted = self.at[worker], None
        try: granted = bool(self.ask(self.clients[worker], thing))
        finally: self.answers.append((thing, granted))
        if not granted: self.at[worker] += 1

    def check(self):
        counts = collections.Counter(self.answers)
        for thing in range(max(self.at) + 1):
            granted, refused, unsure = (counts[thing, answer] for answer in (True, False, None))
            if granted > self.limit or refused and granted + unsure < self.limit:
                raise Broken(f'limit {self.limit}: {granted} granted, {refused} refused, {unsure} unsure')


class Lock(Promise):
    """One holds it at a time, and keeps it as long as its lease. `acquire(lock)` does not wait; `release(lock)` raises `lost`
    where it was not the holder."""

    LEASE = 3
    SLACK = 0.1  # libraries and servers round times

    def __init__(self, locks, acquire, release, lost):
        super().__init__(locks)
        self.acquire, self.release, self.lost, self.held = acquire, release, lost, []

    def step(self, worker):
        lock, lease_end = self.clients[worker], time.monotonic() + self.LEASE - self.SLACK
        if not self.acquire(lock): return False
        begun = time.monotonic()
        # The work that the lock guards; now and then it outlasts a failover.
        time.sleep(0.02 if next(self.numbers) % 20 else 1)
        if begun < lease_end: self.held.append((begun, min(time.monotonic(), lease_end)))
        try: self.release(lock)
        except self.lost as error:
            if time.monotonic() < lease_end: raise Broken('the lock was lost before its lease was over') from error

    def check(self):
        for (_, end), (begin, _) in itertools.pairwise(sorted(self.held)):
            if begin < end: raise Broken(f'two held the lock, the second {end - begin:.3f} s too early')
