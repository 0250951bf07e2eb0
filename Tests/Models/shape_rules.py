"""The rules by which shards split and merge, as functions of the nodes' durable state. shapes.py explores them.

A set of slots is a bit mask. So is a set of writes, and a base is the set of writes that the log has up to it.
A *table* is one node's state: for each slot, the replica of its shard, or None. In `nodes`, a node that is down has no table.

A round of Paxos is one step, in which any of the members promise and accept. Rounds run in the order of their ballots, except
that the leader's ballot 0 may come late. A copy is one step too.

Learning keeps this invariant: a table that reflects a change of shape also reflects all changes that led to it. Of two such
tables, one is ahead on the whole of each connected component, so two nodes can always agree. Only REPAIR breaks it, between the
remaining nodes and the lost ones.
"""
from dataclasses import dataclass
from functools import cache, reduce
from operator import or_
from typing import NamedTuple

SLOTS_MAX, WRITES_MAX = 3, 8
REPAIR_GAP = 100
RECOVERY_STEPS_MAX = 60


def union(masks): return reduce(or_, masks, 0)


@cache
def indices(slots): return tuple(slot for slot in range(SLOTS_MAX) if slots >> slot & 1)


def write_bit(number, slot):
    """Later writes have higher bits, so the longer of two logs of one epoch is the greater number."""
    return 1 << number * SLOTS_MAX + slot


@cache
def writes_to(slots): return union(write_bit(number, slot) for number in range(WRITES_MAX) for slot in indices(slots))


@dataclass(frozen=True, eq=False)
class Configuration:
    """Compared by identity, which is fast. Create it with `configuration`."""
    slots: int
    epoch: int
    members: tuple  # The leader comes first.
    base: int
    parents: tuple  # The configuration whose Paxos instance decided this one, then a union's donors.
    shape_epoch: int  # The epoch of the split or union that formed this set of slots.
    retired_into: 'Configuration | None'
    is_forced: bool

    @property
    def majority(self): return len(self.members) // 2 + 1

    @property
    def initial_writes(self): return (self.base | union(donor.base for donor in self.parents[1:])) & writes_to(self.slots)

    def __repr__(self): return ''.join('abc'[slot] for slot in indices(self.slots)) + f'@{self.epoch}'


interned = cache(Configuration)


def configuration(slots, epoch, members, base=0, parents=(), retired_into=None, is_forced=False):
    shape_epoch = parents[0].shape_epoch if parents and parents[0].slots == slots else epoch
    return interned(slots, epoch, members, base, parents, shape_epoch, retired_into, is_forced)


class Replica(NamedTuple):
    config: Configuration
    log: int = 0
    uncommitted: int = 0
    is_complete: bool = True
    is_sealed: bool = False
    ballot: int = -1
    accepted: tuple = ()  # A value is a tuple of configurations: several for a split, otherwise one.


@cache
def replicas(table): return tuple(dict.fromkeys(filter(None, table or ())))


def configurations(nodes): return list(dict.fromkeys(replica.config for table in nodes for replica in replicas(table)))


def replica_of(table, config):
    replica = table and table[indices(config.slots)[0]]
    return replica if replica and replica.config is config else None


def complete_replica(table, config):
    replica = replica_of(table, config)
    return replica if replica and replica.is_complete else None


def with_replica(table, replica):
    return tuple(replica if replica.config.slots >> slot & 1 else old for slot, old in enumerate(table))


def with_table(nodes, node, table): return (*nodes[:node], table, *nodes[node + 1:])


def store(nodes, node, replica): return with_table(nodes, node, with_replica(nodes[node], replica))


def without(nodes, down): return tuple(None if node in down else table for node, table in enumerate(nodes))


def led_by(leader, members): return (leader, *sorted(set(members) - {leader}))


def remaining(nodes, config): return tuple(node for node in config.members if nodes[node])


def has_majority(nodes, config): return len(remaining(nodes, config)) >= config.majority


def held_writes(nodes): return union(replica.log for table in nodes for replica in replicas(table))


def active_members(nodes, config):
    """The members that can append to the log."""
    return [node for node in config.members if (replica := complete_replica(nodes[node], config)) and not replica.is_sealed]


def serves(nodes, config):
    active = active_members(nodes, config)
    return not config.retired_into and len(active) >= config.majority and active[0] == config.members[0]


def tables_agree(nodes):
    """REPAIR refuses to run unless this holds."""
    return len({tuple(replica.config for replica in replicas(table)) for table in nodes if table}) == 1


def copy(nodes, node, source): return store(nodes, node, Replica(source.config, source.log, source.uncommitted))


def covers(table, peer):
    """Returns the peer's configurations of each connected component in which the peer is ahead on every slot."""
    shapes = [replica.config.slots for replica in replicas(table) + replicas(peer)]
    components = []
    for slots in shapes:
        joined = slots | union(other for other in components if other & slots)
        components = [other for other in components if not other & slots] + [joined]

    def is_ahead(slot): return not table[slot] or peer[slot] and peer[slot].config.epoch > table[slot].config.epoch

    return [tuple(replica.config for replica in replicas(peer) if replica.config.slots & slots)
            for slots in components if all(map(is_ahead, indices(slots)))]


class Rules:
    def __init__(self, mutant):
        self.mutant = mutant
        self.adopt, self.fetch, self.may_vote = cache(self.adopt), cache(self.fetch), cache(self.may_vote)
        self.recoveries = {}

    # Learning

    def hear(self, table, config):
        """Handles one configuration that arrives without the rest of its sender's table."""
        overlapped = [replica.config for replica in replicas(table) if replica.config.slots & config.slots]
        if any(old.epoch >= config.epoch for old in overlapped): return table
        if self.mutant == 'adopt-one-descendant': is_enough = True
        elif not overlapped: is_enough = self.mutant == 'adopt-into-empty-slots'
        elif overlapped[0].slots != config.slots: is_enough = False
        else: is_enough = overlapped[0].shape_epoch == config.shape_epoch or self.mutant == 'ignore-shape-epoch'
        return self.adopt(table, (config,)) if is_enough else table

    def fetch(self, table, peer):
        """Handles a peer's whole table, in one atomic step."""
        found = covers(table, peer)
        return reduce(self.adopt, found[:1] if self.mutant == 'adopt-one-component' else found, table)

    def adopt(self, table, cover):
        slots = union(config.slots for config in cover)
        olds = {old.config: self.cut(old, cover) for old in replicas(table) if old.config.slots & slots}
        log, uncommitted = union(old.log for old in olds.values()), union(old.uncommitted for old in olds.values())
        table = tuple(None if old and old.config in olds else old for old in table)
        for config in cover:
            holds_parents = config.parents and all(parent in olds and olds[parent].is_complete for parent in config.parents)
            is_complete = bool(holds_parents) and not config.base & ~log
            own = writes_to(config.slots)
            table = with_replica(table, Replica(config, log & own, uncommitted & own, is_complete))
        return table

    def cut(self, old, cover):
        """Cuts the log at the base that ended its epoch. If the cover does not have that base, all entries stay."""
        if self.mutant == 'find-base-by-epoch':
            bases = [new.base for new in cover if new.epoch == old.config.epoch + 1 or new.is_forced]
        else:
            bases = [new.base for new in cover if new.parents[:1] == (old.config,)]
        is_reshaped = cover[0].slots != old.config.slots
        if is_reshaped and self.mutant == ('drop-despite-base' if bases else 'drop-without-base'):
            old = old._replace(log=old.log & ~old.uncommitted, uncommitted=0)
        return old._replace(log=old.log & bases[0], uncommitted=0) if bases and old.is_complete else old

    # Deciding

    def is_frozen(self, table, config):
        """True for a retired configuration, until the table shows that its receiver's epoch has ended without it."""
        if not config.retired_into or self.mutant == 'thaw-on-timeout': return False
        receiver = table[indices(config.retired_into.slots)[0]]
        return not receiver or receiver.config.epoch <= config.retired_into.epoch

    def may_vote(self, table, config): return bool(complete_replica(table, config)) and not self.is_frozen(table, config)

    def voters(self, nodes, config): return tuple(node for node in config.members if self.may_vote(nodes[node], config))

    def holds_donors(self, table, value):
        return self.mutant == 'accept-without-donor' or all(complete_replica(table, donor) for donor in value[0].parents[1:])

    def union_of(self, receiver, donors):
        parts = (receiver.config, *donors)
        epoch = receiver.config.epoch if self.mutant == 'union-above-receiver' else max(part.epoch for part in parts)
        return (configuration(union(part.slots for part in parts), epoch + 1, receiver.config.members, receiver.log, parts),)

    def prepare(self, nodes, config, promisers):
        """Seals the promisers. Returns the nodes, the ballot, and the value that the first promiser must propose."""
        promises = [replica_of(nodes[node], config) for node in promisers]
        ballot = 1 + max(0, *(replica.ballot for table in nodes if (replica := replica_of(table, config))))
        for node, promise in zip(promisers, promises): nodes = store(nodes, node, promise._replace(is_sealed=True))
        bound = max(promises, key=lambda promise: promise.ballot).accepted
        if len(bound) > 1 and self.mutant == 'ignore-accepted-split': bound = ()
        base = bound[0].base if bound else max(promise.log for promise in promises)
        if len(promisers) < config.majority and not (bound and bound[0].is_forced):
            known = [config] if self.mutant == 'repair-above-own-epoch' else configurations([nodes[promisers[0]]])
            epoch = (max(other.epoch for other in known) // REPAIR_GAP + 2) * REPAIR_GAP
            return nodes, ballot, (configuration(config.slots, epoch, promisers, base, (config,), is_forced=True),)
        members = led_by(promisers[0], config.members)
        return nodes, ballot, bound or (configuration(config.slots, config.epoch + 1, members, base, (config,)),)

    def accept(self, nodes, ballot, value, acceptors, learner):
        """Each acceptor first fetches the log through the base. Returns the nodes, and whether the value is decided.

        The learner is the proposer, or None if the answers are lost.
        """
        config, base = value[0].parents[0], value[0].base
        acceptors = [node for node in acceptors if self.holds_donors(nodes[node], value)]
        for node in acceptors:
            old = replica_of(nodes[node], config)
            new = Replica(config, old.log | base, old.uncommitted | base & ~old.log, True, True, ballot, value)
            nodes = store(nodes, node, new)
        is_decided = len(acceptors) >= (len(value[0].members) if value[0].is_forced else config.majority)
        if is_decided and learner is not None and all(replica_of(nodes[learner], parent) for parent in value[0].parents):
            nodes = with_table(nodes, learner, self.adopt(nodes[learner], value))
        return nodes, is_decided

    def salvage(self, nodes, config):
        """Gives the remaining members the longest complete copy of any node or, if there is none, all writes that are left."""
        logs = [replica.log for table in nodes if (replica := complete_replica(table, config))]
        log = max(logs, default=held_writes(nodes) & writes_to(config.slots))
        for node in remaining(nodes, config):
            nodes = store(nodes, node, replica_of(nodes[node], config)._replace(log=log, is_complete=True))
        return nodes

    def may_repair(self, nodes, config):
        return not has_majority(nodes, config) and all(
            replica_of(nodes[node], config) and not self.is_frozen(nodes[node], config) for node in remaining(nodes, config))

    # Recovering: one schedule without faults, which shows that a state in which all slots are served is reachable

    def recover(self, nodes):
        """Returns the writes that the leaders have once every slot is served, or None if that never happens."""
        path = []
        while nodes not in self.recoveries and len(path) < RECOVERY_STEPS_MAX:
            path.append(nodes)
            following = self.spread(nodes) or self.catch_up(nodes) or self.reopen(nodes)
            if following: nodes = following
            else: self.recoveries[nodes] = self.served_writes(nodes)
        result = self.recoveries.get(nodes)
        self.recoveries.update(dict.fromkeys(path, result))
        return result

    def spread(self, nodes):
        following = tuple(table and reduce(self.fetch, filter(None, nodes), table) for table in nodes)
        return following if following != nodes else None

    def catch_up(self, nodes):
        for node, table in enumerate(nodes):
            for replica in replicas(table):
                if replica.is_complete or node not in replica.config.members: continue
                for peer in nodes:
                    if source := complete_replica(peer, replica.config): return copy(nodes, node, source)
        return None

    def reopen(self, nodes):
        """Ends the epoch of a shard that is not served, or that a retired donor waits for."""
        configs = configurations(nodes)
        for config in configs:
            if serves(nodes, config) and not any(other.retired_into is config for other in configs): continue
            if has_majority(nodes, config) and len(self.voters(nodes, config)) >= config.majority: ready = nodes
            elif self.may_repair(nodes, config) and tables_agree(nodes): ready = self.salvage(nodes, config)
            else: continue
            voters = self.voters(ready, config)
            following, _ = self.accept(*self.prepare(ready, config, voters), voters, voters[0])
            if not replica_of(following[voters[0]], config): return following
        return None

    def served_writes(self, nodes):
        serving = [config for config in configurations(nodes) if serves(nodes, config)]
        if len(indices(union(config.slots for config in serving))) < len(next(filter(None, nodes))): return None
        return union(replica_of(nodes[config.members[0]], config).log for config in serving)
