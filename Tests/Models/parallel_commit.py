#!/usr/bin/env python3
"""A model of the parallel commit under random schedules.

    parallel_commit.py [RUNS]

Without a mutant no run may fail, and each mutant must fail one. A shard is one atomic object here; the simulator tests its replication.
Messages are reordered, lost and doubled. Coordinators die between any two steps. A shard may change its leader at any time, and then
keeps only its values, its votes and the answers of the writes that it has logged.
"""
import itertools
import random
import sys

SHARDS, KEYS = 3, 2
MUTANTS = {
    'prepare-when-revoked': 'a part is prepared although it was refused, aborted or reported absent',
    'prepare-in-any-epoch': 'a new leader prepares a part that was meant for the old one',
    'abort-in-doubt': 'a coordinator aborts although every part may be prepared',
    'forget-votes-at-commit': 'a vote is deleted while others are still prepared',
    'forget-voted-locks': 'a new leader does not lock the keys of the prepared votes',
    'lock-only-writes': 'a vote does not lock the keys that it has only read',
    'skip-read-validation': 'a read is answered although it has lost a lock',
}
COMMITTED = 'committed'


class Shard:
    """Each key holds the list of the transactions that have written it."""

    def __init__(self, mutant):
        self.mutant, self.epoch = mutant, 0
        self.values = [() for _ in range(KEYS)]
        self.votes, self.answers = {}, {}  # attempt -> (participants, writes or COMMITTED, keys); attempt -> what it has read
        self.locks, self.revoked = {}, set()  # attempt -> (keys, whether they are shared)

    def change_leader(self):
        self.epoch, self.revoked = self.epoch + 1, set()
        self.locks = {attempt: (keys, False) for attempt, (_, writes, keys) in self.votes.items()
                      if writes != COMMITTED and self.mutant != 'forget-voted-locks'}

    def revoke(self, attempt):
        self.revoked.add(attempt)
        if attempt not in self.votes: self.locks.pop(attempt, None)

    def lock(self, attempt, epoch, keys, is_shared):
        """Unprepared locks may be taken away at any time, so waiting and wounding need no model of their own."""
        is_valid = (epoch == self.epoch or self.mutant == 'prepare-in-any-epoch') and (
            attempt not in self.revoked or self.mutant == 'prepare-when-revoked')
        if not is_valid or any(keys & held and not (is_shared and shared) for held, shared in self.locks.values()): return None
        self.locks[attempt] = (keys, is_shared)
        return {key: self.values[key] for key in keys}

    def validate(self, attempt): return self.locks.pop(attempt, None) is not None or self.mutant == 'skip-read-validation'

    def prepare(self, attempt, epoch, keys, writes, participants):
        if attempt not in self.answers:
            if (reads := self.lock(attempt, epoch, keys, False)) is None: return self.revoke(attempt)
            if self.mutant == 'lock-only-writes': self.locks[attempt] = (keys := writes, False)
            self.votes[attempt], self.answers[attempt] = (participants, writes, keys), reads
        return self.answers[attempt]

    def standing(self, attempt):
        if attempt not in self.votes: return self.revoke(attempt) or 'absent'
        return COMMITTED if self.votes[attempt][1] == COMMITTED else 'prepared'

    def end(self, attempt, commits):
        if self.standing(attempt) != 'prepared': return True
        participants, writes, _ = self.votes.pop(attempt)
        self.locks.pop(attempt, None)
        if not commits: return True
        for key in writes: self.values[key] += (attempt,)
        if self.mutant != 'forget-votes-at-commit': self.votes[attempt] = (participants, COMMITTED, set())
        return True

    def forget(self, attempt):
        if self.standing(attempt) == COMMITTED: del self.votes[attempt]


class World:
    TIMEOUT = object()

    def __init__(self, seed, mutant):
        self.random, self.mutant = random.Random(seed), mutant
        self.shards = [Shard(mutant) for _ in range(SHARDS)]
        self.network, self.numbers, self.time = [], itertools.count(1), 0
        self.writes, self.began = {}, {}  # by attempt
        self.answered, self.refused = {}, set()  # attempt -> (when, what it has read)

    def send(self, deliver):
        """A few messages are very late."""
        for _ in range(self.random.choices([0, 1, 2], [1, 95, 4])[0]):
            self.network.append((self.time + self.random.choices([0, 40, 200], [89, 8, 3])[0], deliver))

    def start(self, process, answers=None):
        """A process yields {shard: step}, which run side by side, and gets {shard: answer or TIMEOUT}."""
        try: steps = process.send(answers)
        except StopIteration: return
        heard = {}

        def hear(index, answer):
            if index in heard: return
            heard[index] = answer
            if len(heard) == len(steps) and self.random.random() > 0.05: self.start(process, heard)

        def run(index):
            answer = steps[index](self.shards[index])
            self.send(lambda: hear(index, answer))

        for index in steps:
            self.send(lambda index=index: run(index))
            self.network.append((self.time + 100, lambda index=index: hear(index, self.TIMEOUT)))

    def draw_parts(self, attempt):
        self.began[attempt] = self.time
        indices = self.random.sample(range(SHARDS), self.random.randint(2, SHARDS))
        return {index: (self.shards[index].epoch, set(self.random.sample(range(KEYS), self.random.randint(1, KEYS)))) for index in indices}

    def answer(self, attempt, answers):
        self.answered[attempt] = (self.time, {(index, key): seen for index, reads in answers.items() for key, seen in reads.items()})

    def read(self, attempt):
        parts = self.draw_parts(attempt)
        answers = yield {index: lambda shard, part=part: shard.lock(attempt, *part, True) for index, part in parts.items()}
        validated = yield {index: lambda shard: shard.validate(attempt) for index in parts}
        if all(isinstance(reads, dict) for reads in answers.values()) and all(value is True for value in validated.values()):
            self.answer(attempt, answers)

    def write(self, attempt):
        parts = self.draw_parts(attempt)
        writes = {index: {key for key in keys if self.random.random() < 0.6} for index, (_, keys) in parts.items()}
        self.writes[attempt] = {(index, key) for index, keys in writes.items() for key in keys}
        answers = yield {index: lambda shard, index=index: shard.prepare(attempt, *parts[index], writes[index], list(parts)) for index in parts}
        is_in_doubt = self.TIMEOUT in answers.values()
        if None in answers.values() or is_in_doubt and self.mutant == 'abort-in-doubt':
            self.refused.add(attempt)
            yield {index: lambda shard: shard.end(attempt, False) for index in parts}
        elif not is_in_doubt:
            self.answer(attempt, answers)
            acknowledged = yield {index: lambda shard: shard.end(attempt, True) for index in parts}
            if self.TIMEOUT not in acknowledged.values(): yield {index: lambda shard: shard.forget(attempt) for index in parts}

    def recover(self, own, attempt, participants, is_prepared):
        standings = set((yield {index: lambda shard: shard.standing(attempt) for index in participants}).values())
        if not is_prepared:
            if standings <= {COMMITTED, 'absent'}: yield {own: lambda shard: shard.forget(attempt)}
        elif 'absent' in standings: yield {own: lambda shard: shard.end(attempt, False)}
        elif COMMITTED in standings or standings == {'prepared'}: yield {own: lambda shard: shard.end(attempt, True)}

    def disturb(self, index):
        shard = self.shards[index]
        if self.random.random() < 0.2: shard.change_leader()
        for attempt in list(shard.locks):
            if attempt not in shard.votes and self.random.random() < 0.5: del shard.locks[attempt]
        for attempt, (participants, writes, _) in shard.votes.items(): self.start(self.recover(index, attempt, participants, writes != COMMITTED))

    def play(self):
        """Returns what went wrong, or None."""
        for self.time in range(50_000):
            draw = self.random.random()
            if self.time < 1500 and draw < 0.04: self.start((self.read if draw < 0.02 else self.write)(next(self.numbers)))
            elif draw > 0.97: self.disturb(self.random.randrange(SHARDS))
            due = [index for index, (time, _) in enumerate(self.network) if time <= self.time]
            if due: self.network.pop(self.random.choice(due))[1]()
            elif self.time > 1500 and not self.network and not any(shard.votes for shard in self.shards): return self.check()
        return 'it does not come to rest'

    def check(self):
        lists = {(index, key): values for index, shard in enumerate(self.shards) for key, values in enumerate(shard.values)}
        for attempt, keys in self.writes.items():
            found = [key for key, values in lists.items() for other in values if other == attempt]
            allowed = [[]] if attempt in self.refused else [sorted(keys)] if attempt in self.answered else [[], sorted(keys)]
            if found not in allowed: return 'a transaction is not whole, or its outcome was reported wrongly'
        before = {attempt: {other for other, (time, _) in self.answered.items() if time < began} for attempt, began in self.began.items()}
        for values in lists.values():
            for earlier, later in itertools.pairwise(values): before[later].add(earlier)
        for attempt, (_, reads) in self.answered.items():
            for key, seen in reads.items():
                if lists[key][:len(seen)] != seen: return 'a read has seen a write that is lost'
                before[attempt].update(seen[-1:])
                for later in set(lists[key][len(seen):len(seen) + 1]) - {attempt}: before[later].add(attempt)
        while first := {attempt for attempt, earlier in before.items() if not earlier}:
            before = {attempt: earlier - first for attempt, earlier in before.items() if attempt not in first}
        return 'the transactions have no serial order' if before else None


def main(runs):
    is_right = True
    for mutant in [None, *MUTANTS]:
        found = next((f'seed {seed}: {problem}' for seed in range(runs) if (problem := World(seed, mutant).play())), None)
        print(f'{mutant or "no mutant"}: {found or f"{runs} runs passed"}')
        is_right &= bool(found) == bool(mutant)
    return 0 if is_right else 1


if __name__ == '__main__': sys.exit(main(int(sys.argv[1]) if len(sys.argv) > 1 else 1000))
