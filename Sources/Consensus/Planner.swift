import TorcModel

/// Plans the steps that take a shard from its current members to its `Targets`.
///
/// Invariants:
/// - A step adds one member, removes one, or does both. Only a sole member adds all available targets at once, since a shard of
///   two tolerates no failure.
/// - A node joins or leads only if it has the shard's data.
/// - After a step, a majority of the new members can open the shard. Otherwise losing an absent member's disk could close it
///   forever.
///
/// The caller supplies each member's state, so the planner needs no connections or logs.
package struct Planner {
    /// A node's state in a shard, as the leader sees it.
    package struct Standing: OptionSet, Sendable {
        package let rawValue: UInt8
        /// It was heard from recently.
        package static let isAlive: Standing = Standing(rawValue: 1)
        /// It can receive a copy, and then become a member.
        package static let mayCome: Standing = Standing(rawValue: 2)
        /// Its copy is nearly up to date.
        package static let isReady: Standing = Standing(rawValue: 4)
        /// It is ready, and is not stopping.
        package static let mayLead: Standing = Standing(rawValue: 8)
        /// It has the leader's whole log.
        package static let hasEverything: Standing = Standing(rawValue: 16)

        package init(rawValue: UInt8) { self.rawValue = rawValue }
    }

    /// The shard's leader.
    package let me: Member
    /// Whether the leader is stopping, or cannot serve the shard.
    package let isStopping: Bool
    /// The shard's targets, the preferred leader first.
    package let wanted: [Member]

    package init(me: Member, isStopping: Bool, wanted: [Member]) {
        (self.me, self.isStopping, self.wanted) = (me, isStopping, wanted)
    }

    /// The next members, the leader first; nil if no change is needed or possible.
    /// - Parameter standing: returns the state of any other node.
    package func successors(of present: [Member], _ standing: (Member) -> Standing) -> [Member]? {
        guard !wanted.isEmpty, present != wanted || isStopping else { return nil }
        var next = changed(present, standing)
        next = wanted.filter(next.contains) + next.filter { !wanted.contains($0) }
        let ready = next.first { $0 == me ? !isStopping : standing($0).contains(.mayLead) }
        guard let leader = ready ?? (next.contains(me) ? me : nil) else { return nil }
        next = [leader] + next.filter { $0 != leader }
        let isSame = next.count == present.count && leader == present[0] && next.allSatisfy(present.contains)
        return isSame ? nil : next
    }

    private func changed(_ present: [Member], _ standing: (Member) -> Standing) -> [Member] {
        let missing = wanted.filter { !present.contains($0) }
        let ready = missing.filter { standing($0).contains(.isReady) }
        if present.count == 1, wanted.contains(present[0]) {
            let coming = missing.filter { standing($0).contains(.mayCome) }
            return ready.count == coming.count ? present + ready : present
        }
        let surplus = present.filter { !wanted.contains($0) }
        let firstToGo = surplus.last { $0 != me && !standing($0).contains(.isAlive) }
        if let learner = ready.first {
            // A node with a new disk replaces its old member, since a configuration names each node once.
            if let old = present.first(where: { $0.node == learner.node }) {
                return present.map { $0 == old ? learner : $0 }
            }
            guard present.count >= wanted.count else { return present + [learner] }
            let leaving = firstToGo ?? surplus.last { $0 != me } ?? surplus.last
            return present.filter { $0 != leaving } + [learner]
        }
        if missing.isEmpty, let leaving = firstToGo ?? surplus.last { return present.filter { $0 != leaving } }
        return present
    }

    /// Whether `next` can be proposed now, given that the whole log is committed. New members, the next leader and a majority
    /// must have all of it. Any other member may lag only if it is down, or if the members do not change.
    package func mayFollow(_ next: [Member], _ present: [Member], _ standing: (Member) -> Standing) -> Bool {
        var complete = 0
        for member in next {
            if member == me || standing(member).contains(.hasEverything) {
                complete += 1
                continue
            }
            guard present.contains(member), member != next[0], next == present || !standing(member).contains(.isAlive) else {
                return false
            }
        }
        return complete > next.count / 2
    }
}
