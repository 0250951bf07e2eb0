#!/usr/bin/env python3
"""A model checker for splitting and merging shards. shape_rules.py has the protocol.

    shapes.py          as scripts/test -all runs it
    shapes.py -long    more scopes and walks, for about two minutes

It visits every state of some small scopes, then takes seeded random walks through larger ones. Without a mutant nothing may fail,
and each mutant must fail in its scope. A member that sleeps, or whose messages are lost, is one that a step leaves out.

Invariants:
- Each slot has one chain of configurations, with rising epochs. REPAIR may branch off, above all that the lost members decide.
- No two shards serve a slot at once.
- A complete replica has all writes that its epoch began with, and none that its leader lacks.
- If any minority stops, the others can serve every slot again, with every acknowledged write.
- If any majority is lost, REPAIR can do the same, with every acknowledged write that a remaining node has.

A counterexample names slots by letters and nodes by numbers: ab@2 is the shard of slots a and b in epoch 2.
"""
import gc
import random
import sys
from collections import deque
from functools import cache
from itertools import combinations
from typing import NamedTuple

import shape_rules as shape
from shape_rules import Replica, Rules, configuration, configurations, replica_of, replicas

A, B, C = 1, 2, 4
PROPOSALS = ('split', 'retire', 'merge', 'move')
WALK_STEPS = 120


class Scope(NamedTuple):
    shards: tuple  # The slots and the epoch of each shard at the start.
    plan: tuple | None  # What leaders propose, in order. None allows any proposal at any time.
    writes: int = 0
    failovers: int = 0
    members: int = 3
    nodes: int = 3
    empty: tuple = ()  # The nodes that start without any configuration.
    losses: tuple = ()  # The majorities that may be lost and then keep running among themselves.


ONE, TWO, THREE = ((A | B, 1),), ((A, 1), (B, 1)), ((A, 1), (B, 1), (C, 1))
FAR_APART = ((A, 1), (B, 2 * shape.REPAIR_GAP))
SCOPES = {
    'split': Scope(ONE, ('split',), writes=1, failovers=1),
    'split with a new node': Scope(ONE, ('split',), failovers=1, empty=(2,)),
    'split, then move': Scope(ONE, ('split', 'move'), writes=1),
    'merge with a write': Scope(TWO, ('retire', 'merge'), writes=1, nodes=4),
    'merge with a failover': Scope(TWO, ('retire', 'merge'), failovers=1),
    'merge, then split': Scope(TWO, ('retire', 'merge', 'split'), writes=1),
    'merge and repair': Scope(FAR_APART, ('retire', 'merge'), nodes=4, losses=((0, 1),)),
}
LONG_SCOPES = {
    'merge of three': Scope(THREE, ('retire', 'retire', 'merge')),
    'merge with a write and a failover': Scope(TWO, ('retire', 'merge'), writes=1, failovers=1),
    'merge, then split, with a failover': Scope(TWO, ('retire', 'merge', 'split'), failovers=1),
    'split, merge, split': Scope(ONE, ('split', 'retire', 'merge', 'split')),
    'split and repair': Scope(ONE, ('split',), writes=1, nodes=4, losses=((0, 1), (0, 2), (1, 2))),
}
WALKS = [
    Scope(((A | B | C, 1),), None, shape.WRITES_MAX, WALK_STEPS),
    Scope(THREE, None, shape.WRITES_MAX, WALK_STEPS, nodes=4, empty=(3,), losses=tuple(combinations(range(4), 2))),
    Scope(ONE, None, shape.WRITES_MAX, WALK_STEPS, nodes=4, empty=(3,)),
    Scope(FAR_APART, None, shape.WRITES_MAX, WALK_STEPS, members=5, nodes=5, losses=tuple(combinations(range(5), 3))),
]
# Each mutant has the scope in which it fails.
MUTANTS = {
    'adopt-one-descendant': 'split',  # A node adopts one child, and forgets the parent's other slots.
    'ignore-accepted-split': 'split',  # A failover proposes its own value instead.
    'drop-despite-base': 'split',  # A change of shape drops uncommitted entries although the base is known.
    'drop-without-base': 'merge with a write',  # It drops them if the base is unknown, so REPAIR cannot keep them.
    'adopt-into-empty-slots': 'split with a new node',  # A new node adopts one child without the rest of the table.
    'ignore-shape-epoch': 'merge, then split',  # A node adopts a configuration alone because it has the same slots.
    'adopt-one-component': 'merge, then split',  # A node adopts only a part of what a peer's table offers.
    'find-base-by-epoch': 'merge with a write',  # Whatever has epoch e + 1 supplies the base of e, even a union for its donor.
    'accept-without-donor': 'merge with a write',  # A member accepts a union although it is not complete in a donor.
    'thaw-on-timeout': 'merge with a failover',  # A retired donor votes whatever became of its receiver.
    'union-above-receiver': 'merge with a write',  # The union's epoch is only the receiver's plus one.
    'repair-above-own-epoch': 'merge and repair',  # REPAIR ignores the epochs of other shards.
    'learn-from-lost': 'merge and repair',  # A remaining node adopts what the lost members have decided.
}


class State(NamedTuple):
    nodes: tuple
    plan: tuple | None
    failovers_left: int
    write_count: int = 0
    acknowledged: int = 0
    decided: frozenset = frozenset()  # (configuration, whether lost members decided it)
    lost: tuple = ()
    ordered: tuple = ()  # The configurations that the operator has told REPAIR to end.


def subsets(items): return [chosen for count in range(len(items) + 1) for chosen in combinations(items, count)]


def joiners(config): return [node for node in config.members if node not in config.parents[0].members]


@cache
def check_chains(decided):
    successors = {}
    for config, is_by_lost in decided:
        for parent in config.parents:
            if config.epoch <= parent.epoch: return 'an epoch does not rise'
            if is_by_lost: continue
            for slot in shape.indices(parent.slots & config.slots):
                if successors.setdefault((parent, slot, config.is_forced), config) is not config: return 'a chain forks'
    overtaken = any(repaired.is_forced and repaired.slots & other.slots and other.epoch >= repaired.epoch
                    for other, is_by_lost in decided if is_by_lost for repaired, _ in decided)
    return 'lost members overtake a repair' if overtaken else None


def check_replicas(nodes):
    served = 0
    for config in configurations(nodes):
        if not shape.has_majority(nodes, config): continue
        copies = [shape.complete_replica(nodes[node], config) for node in config.members]
        for replica in filter(None, copies):
            if config.initial_writes & ~replica.log: return 'a complete replica lacks a write'
            if copies[0] and replica.log & ~copies[0].log: return 'a complete replica has a write that its leader lacks'
        if shape.serves(nodes, config):
            if served & config.slots: return 'two shards serve one slot'
            served |= config.slots
    return None


class Model:
    """A step is a method and its arguments after the state. Each generator of steps sees only the nodes of one side."""

    def __init__(self, scope, mutant):
        self.scope, self.rules = scope, Rules(mutant)
        majority = scope.members // 2 + 1
        self.outages = [down for count in (majority - 1, majority) for down in combinations(range(scope.nodes), count)]
        # How often a walk takes each kind of step.
        self.weights = {self.writes: 3, self.proposals: 6, self.failovers: 1, self.news: 3, self.fetches: 8, self.copies: 6,
                        self.losses: 0.1, self.repairs: 3}

    def start(self):
        scope = self.scope
        empty = (None,) * len(shape.indices(shape.union(slots for slots, _ in scope.shards)))
        table = empty
        for slots, epoch in scope.shards:
            table = shape.with_replica(table, Replica(configuration(slots, epoch, tuple(range(scope.members)))))
        return State(tuple(empty if node in scope.empty else table for node in range(scope.nodes)), scope.plan, scope.failovers)

    def sides(self, state):
        """Returns the nodes as the remaining ones see them and, after a loss, as the lost ones do."""
        if not state.lost: return [state.nodes]
        others = [node for node in range(self.scope.nodes) if node not in state.lost]
        return [shape.without(state.nodes, state.lost), shape.without(state.nodes, others)]

    def check(self, state, outages):
        """Returns what is wrong, or None."""
        if problem := check_chains(state.decided) or check_replicas(self.sides(state)[0]): return problem
        for down in [state.lost] if state.lost else outages:
            nodes = shape.without(state.nodes, down)
            if not configurations(nodes): continue
            served = self.rules.recover(nodes)
            if served is None: return f'without nodes {down}, a slot is never served again'
            is_minority = not state.lost and len(down) <= self.scope.members // 2
            expected = state.acknowledged & (-1 if is_minority or state.lost else shape.held_writes(nodes))
            if expected & ~served: return f'without nodes {down}, an acknowledged write is lost'
        return None

    # The steps that are possible

    def leaders(self, nodes):
        for node, table in enumerate(nodes):
            for replica in replicas(table):
                config = replica.config
                if config.members[0] == node and not replica.is_sealed and self.rules.may_vote(table, config): yield node, replica

    def writes(self, state, nodes):
        if state.write_count == self.scope.writes: return
        for leader, replica in self.leaders(nodes):
            if replica.config.retired_into or leader in state.lost: continue
            for followers in subsets(shape.active_members(nodes, replica.config)[1:]):
                for slot in shape.indices(replica.config.slots): yield self.write, replica.config, slot, (leader, *followers)

    def values(self, kind, table, replica):
        config = replica.config
        others = [other.config for other in replicas(table) if other is not replica]

        def successor(slots=config.slots, members=config.members, retired_into=None):
            return configuration(slots, config.epoch + 1, members, replica.log, (config,), retired_into)

        if kind == 'move':
            choices = [shape.led_by(config.members[1 % len(config.members)], config.members)]
            if self.scope.plan is None:
                spares = [node for node in range(self.scope.nodes) if node not in config.members]
                choices += [other.members for other in others if other.members != config.members]
                choices += [shape.led_by(spare, config.members[1:]) for spare in spares]
            return [(successor(members=members),) for members in choices]
        if config.retired_into: return []
        if kind == 'split':
            parts = [part for part in range(1, config.slots) if part & config.slots == part and part < config.slots - part]
            values = [(successor(part), successor(config.slots - part)) for part in parts]
            return values + [(successor(A), successor(B), successor(C))] if config.slots == A | B | C else values
        if kind == 'retire':
            return [(successor(retired_into=other),) for other in others
                    if other.members == config.members and not other.retired_into]
        donors = [other for other in others if other.retired_into is config]
        return [self.rules.union_of(replica, donors)] if donors else []

    def proposals(self, state, nodes, kinds=PROPOSALS):
        for leader, replica in self.leaders(nodes):
            followers = [node for node in self.rules.voters(nodes, replica.config)[1:]
                         if not replica_of(nodes[node], replica.config).is_sealed]
            for kind in kinds if state.plan is None else state.plan[:1]:
                for value in self.values(kind, nodes[leader], replica):
                    if not all(replica_of(nodes[node], replica.config) for node in joiners(value[0])): continue
                    for chosen in subsets(followers):
                        yield self.propose, kind, value, (leader, *chosen), None
                        if len(chosen) + 1 >= replica.config.majority: yield self.propose, kind, value, (leader, *chosen), leader

    def rounds(self, step, config, promisers, voters):
        for acceptors in subsets(voters):
            yield step, config, promisers, acceptors, None
            if len(acceptors) >= len(promisers): yield step, config, promisers, acceptors, promisers[0]

    def failovers(self, state, nodes):
        for config in configurations(nodes) if state.failovers_left else ():
            voters = self.rules.voters(nodes, config)
            for quorum in combinations(voters, config.majority):
                for proposer in quorum: yield from self.rounds(self.fail_over, config, shape.led_by(proposer, quorum), voters)

    def links(self, state, nodes):
        """Yields each node with the peers that it learns from. A remaining node ignores the lost ones."""
        for node, table in enumerate(nodes):
            hears_all = state.lost and (node in state.lost or self.rules.mutant == 'learn-from-lost')
            for peer, other in enumerate(state.nodes if hears_all else nodes):
                if table and other and table != other: yield node, peer

    def news(self, state, nodes):
        for node, peer in self.links(state, nodes):
            for replica in replicas(state.nodes[peer]):
                if self.rules.hear(nodes[node], replica.config) != nodes[node]: yield self.hear, node, replica.config

    def fetches(self, state, nodes):
        for node, peer in self.links(state, nodes):
            if self.rules.fetch(nodes[node], state.nodes[peer]) != nodes[node]: yield self.fetch, node, peer

    def copies(self, state, nodes):
        for node, table in enumerate(nodes):
            for replica in replicas(table):
                if replica.is_complete or node not in replica.config.members: continue
                for source, other in enumerate(nodes):
                    if shape.complete_replica(other, replica.config): yield self.copy, node, replica.config, source

    def losses(self, state, nodes):
        return [] if state.lost else [(self.lose, lost) for lost in self.scope.losses]

    def repairs(self, state, nodes):
        if not state.lost or nodes != self.sides(state)[0]: return
        stuck = tuple(config for config in configurations(nodes) if not shape.has_majority(nodes, config))
        if shape.tables_agree(nodes) and not set(stuck) <= set(state.ordered): yield self.order_repair, stuck
        for config in state.ordered:
            if self.rules.may_repair(nodes, config):
                members = shape.remaining(nodes, config)
                if state.failovers_left: yield from self.rounds(self.repair, config, members, members)
                else: yield self.repair, config, members, members, members[0]

    # What the steps do

    def write(self, state, config, slot, holders):
        nodes, bit = state.nodes, shape.write_bit(state.write_count, slot)
        leader = replica_of(nodes[holders[0]], config)
        replica = leader._replace(log=leader.log | bit, uncommitted=leader.uncommitted | bit)
        for node in holders: nodes = shape.store(nodes, node, replica)
        state = state._replace(nodes=nodes, write_count=state.write_count + 1)
        if len(holders) < config.majority: return state
        # The followers hear of the commit only with the next write.
        nodes = shape.store(nodes, holders[0], replica._replace(uncommitted=0))
        return state._replace(nodes=nodes, acknowledged=state.acknowledged | replica.log)

    def accept(self, state, nodes, ballot, value, acceptors, learner):
        nodes, is_decided = self.rules.accept(nodes, ballot, value, acceptors, learner)
        decided = {(config, acceptors[0] in state.lost) for config in value if is_decided}
        return state._replace(nodes=nodes, decided=state.decided | decided if decided else state.decided)

    def propose(self, state, kind, value, acceptors, learner):
        leader = replica_of(state.nodes[acceptors[0]], value[0].parents[0])
        nodes = shape.store(state.nodes, acceptors[0], leader._replace(is_sealed=True))
        # As in `Planner.mayFollow`, a new member has the whole log before the leader proposes it.
        for node in joiners(value[0]): nodes = shape.copy(nodes, node, leader)
        return self.accept(state._replace(plan=state.plan and state.plan[1:]), nodes, 0, value, acceptors, learner)

    def fail_over(self, state, config, promisers, acceptors, learner):
        state = state._replace(failovers_left=state.failovers_left - 1)
        return self.accept(state, *self.rules.prepare(state.nodes, config, promisers), acceptors, learner)

    def repair(self, state, config, promisers, acceptors, learner):
        salvaged = self.rules.salvage(self.sides(state)[0], config)
        nodes = tuple(new or old for new, old in zip(salvaged, state.nodes))
        return self.accept(state, *self.rules.prepare(nodes, config, promisers), acceptors, learner)

    def hear(self, state, node, config):
        return state._replace(nodes=shape.with_table(state.nodes, node, self.rules.hear(state.nodes[node], config)))

    def fetch(self, state, node, peer):
        return state._replace(nodes=shape.with_table(state.nodes, node, self.rules.fetch(state.nodes[node], state.nodes[peer])))

    def copy(self, state, node, config, source):
        return state._replace(nodes=shape.copy(state.nodes, node, replica_of(state.nodes[source], config)))

    def lose(self, state, lost):
        return state._replace(lost=lost, acknowledged=state.acknowledged & shape.held_writes(shape.without(state.nodes, lost)))

    def order_repair(self, state, stuck): return state._replace(ordered=stuck)


def describe(problem, steps):
    return '\n    '.join([problem, *(' '.join([step.__name__, *map(str, arguments)]) for step, *arguments in steps)])


def search(scope, mutant):
    """Searches breadth first. Returns the number of states, and a shortest counterexample or None."""
    model = Model(scope, mutant)
    paths = {model.start(): ()}
    queue = deque(paths)
    while queue:
        state = queue.popleft()
        for step in (step for nodes in model.sides(state) for steps in model.weights for step in steps(state, nodes)):
            following = step[0](state, *step[1:])
            if following in paths: continue
            paths[following] = (*paths[state], step)
            if problem := model.check(following, model.outages): return len(paths), describe(problem, paths[following])
            queue.append(following)
    return len(paths), None


def walk(seed):
    """Returns a counterexample or None."""
    model, chance = Model(WALKS[seed % len(WALKS)], None), random.Random(seed)
    state, path, asleep = model.start(), [], ()
    for _ in range(WALK_STEPS * 10):
        if chance.random() < 0.02: asleep = chance.sample(range(model.scope.nodes), chance.randrange(2))
        nodes = shape.without(chance.choice(model.sides(state)), asleep)
        steps, = chance.choices(list(model.weights), model.weights.values())
        options = list(steps(state, nodes, [chance.choice(PROPOSALS)]) if steps == model.proposals else steps(state, nodes))
        # Most rounds succeed, or a walk would not get far.
        if steps in (model.proposals, model.failovers, model.repairs) and chance.random() < 0.8:
            options = [step for step in options if step[-1] is not None]
        if not options: continue
        path.append(step := chance.choice(options))
        state = step[0](state, *step[1:])
        if problem := model.check(state, [chance.choice(model.outages)]): return describe(problem, path)
        if len(path) == WALK_STEPS: break
    return None


def main(scopes, walks):
    gc.set_threshold(200_000)  # Nearly all objects stay alive, so frequent collections only cost time.
    is_right = True
    for name, scope in scopes.items():
        count, found = search(scope, None)
        print(f'no mutant, {name}: {found or f"{count} states passed"}')
        is_right &= not found
    found = next((f'seed {seed}: {problem}' for seed in range(walks) if (problem := walk(seed))), None)
    print(f'no mutant: {found or f"{walks} walks passed"}')
    is_right &= not found
    for mutant, name in MUTANTS.items():
        count, found = search(SCOPES[name], mutant)
        print(f'{mutant}: {found or f"{count} states passed"}')
        is_right &= bool(found)
    return 0 if is_right else 1


if __name__ == '__main__':
    if sys.argv[1:] not in ([], ['-long']): sys.exit(__doc__)
    sys.exit(main(SCOPES | LONG_SCOPES, 1000) if sys.argv[1:] else main(SCOPES, 32))
