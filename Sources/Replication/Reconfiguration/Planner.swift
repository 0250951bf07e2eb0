import TorcModel

/// Brings the members of a shard, step by step, to those that the ring wishes for (`Targets`).
///
/// Invariants:
/// - a step takes one member in, puts one out, or both at once. Only a single member takes in all that are wanted and there, since
///   of two both are needed;
/// - nobody is taken in, or leads, who does not have the shard's data;
/// - once a step is decided a majority of its members can open the shard: else it might stay closed for ever, where the disk of one
///   that is away is lost.
///
/// It knows nothing of connections and logs: it is told how each member stands.
struct Planner {
    /// How a node stands to a shard, as the shard's leader sees it.
    struct Standing: OptionSet {
        let rawValue: UInt8
        /// It was heard of late.
        static let isAlive = Standing(rawValue: 1)
        /// It is to get a copy, and may become a member once it has one.
        static let mayCome = Standing(rawValue: 2)
        /// It has a copy, so little behind that it will have the rest at once.
        static let isReady = Standing(rawValue: 4)
        /// The same, and it is not about to stop.
        static let mayLead = Standing(rawValue: 8)
        /// It has all that the leader has.
        static let hasEverything = Standing(rawValue: 16)
    }

    /// The shard's leader.
    let me: Member
    /// Whether it is about to stop, or cannot serve the shard.
    let isStopping: Bool
    /// The shard's targets, first the one that should lead.
    let wanted: [Member]

    /// The members that shall follow, the leader first; nil while no change is wanted or possible.
    /// - Parameter standing: of any node but this one.
    func successors(of present: [Member], _ standing: (Member) -> Standing) -> [Member]? {
        guard !wanted.isEmpty, present != wanted || isStopping else { return nil }
        var next = changed(present, standing)
        next = wanted.filter(next.contains) + next.filter { !wanted.contains($0) }
        let ready = next.first { $0 == me ? !isStopping : standing($0).contains(.mayLead) }
        guard let primary = ready ?? (next.contains(me) ? me : nil) else { return nil }
        next = [primary] + next.filter { $0 != primary }
        let isSame = next.count == present.count && primary == present[0] && next.allSatisfy(present.contains)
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
            // The same node on another disk takes its own place: a configuration names a node once.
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

    /// Whether `next` can follow `present` now, where everything is committed: who comes and who shall lead has everything, and so
    /// has a majority. Of the others those may lag that are away, or any if the members stay as they are.
    func mayFollow(_ next: [Member], _ present: [Member], _ standing: (Member) -> Standing) -> Bool {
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
