import TorcModel

/// Explains what is pending in a shard, and what it waits for.
///
/// Invariant: anything that has stalled has a reason that names the nodes, or the operator, that must act. The simulator checks
/// this (`StuckWatch`).
extension StatusReporter {
    /// The shard's pending step and what it waits for; nil if nothing is pending.
    package func waiting(for replica: Replica) -> (what: String, why: String)? {
        guard let configuration = replica.configuration else { return nil }
        if let pull = replica.pull { return ("copy", "data from \(pull.source.node)") }
        if replica.isCorrupt { return ("mending", "an intact copy from \(names(repairer.sources(of: replica)))") }
        if copier.wantsPull(replica) { return ("copy", pullReason(replica, configuration)) }
        if surplusCopies.isSurplus(replica) { return ("drop", dropReason(replica, configuration)) }
        guard replica.isMember(me) else {
            guard !replicator.isReader || !replica.isComplete else { return nil }
            return replicator.targets.wantCopy(of: replica.firstSlot, at: me)
                ? ("copy", "\(describeReachability(configuration.primary)) to start the copy") : nil
        }
        if forced.hasLostMajority(configuration) { return ("repair", repairReason(replica, configuration)) }
        if let receiver = configuration.receiver, !mergeRules.mayVote(in: replica) {
            return ("merge", "\(majorityReason(configuration)) to decide for slot \(receiver.slot)")
        }
        if replica.isSealed || replica.mustReopen {
            return has(.hideDecisions) ? nil : ("new epoch", majorityReason(configuration))
        }
        guard let leadership = replica.leadership else { return followerReason(replica, configuration) }
        switch leadership.phase {
        case .opening: return ("opening", "\(majorityReason(configuration)) to catch up")
        case .closing(let next, _): return ("hand-over", "\(names(next)) to have every write")
        case .open: return openReason(replica, configuration, leadership)
        }
    }

    private func followerReason(_ replica: Replica, _ configuration: Configuration) -> (what: String, why: String)? {
        if suspicions.contains(configuration.primary) {
            return ("takeover", "\(majorityReason(configuration)) to replace \(configuration.primary.node) as leader")
        }
        guard !replica.isComplete else { return nil }
        return ("completion", "the disk of \(me.node)")
    }

    private func openReason(
        _ replica: Replica, _ configuration: Configuration, _ leadership: Leadership
    ) -> (what: String, why: String)? {
        if replica.isDisputed {
            return ("agreement", "an operator, or another copy to be repaired: \(integrity.describeVotes(replica)); see REPAIR")
        }
        if leadership.heardSealed != nil { return ("new epoch", majorityReason(configuration)) }
        if replica.needsSplit {
            return ("split", "\(names(configuration.members)) to have every write, and to end flushes and long commands")
        }
        let wanted = replicator.targets[replica.firstSlot]
        let missing = wanted.filter { !replica.isMember($0) }
        if !missing.isEmpty {
            return ("growth", "\(missing.map(describeReachability).joined(separator: ", ")) to have a copy")
        }
        guard !wanted.isEmpty, configuration.primary != wanted[0] || configuration.members.count != wanted.count else {
            return nil
        }
        if wanted[0] != me, isAlive(wanted[0]), !fitness.mayLead(wanted[0].node) {
            return ("hand-over", "\(wanted[0].node) to stay well for a while, since it was degraded or silent")
        }
        let late = wanted.filter { $0 != me && !leadership.isDeclared($0) }
        return ("hand-over", "\(names(late.isEmpty ? wanted : late)) to be up and have all data")
    }

    private func repairReason(_ replica: Replica, _ configuration: Configuration) -> String {
        let lost = names(replicator.recoveryRules.lostMembers(of: configuration))
        guard forced.mayRepair(replica) else { return "an operator; permanently lost: \(lost)" }
        let left = configuration.members.filter { !replicator.isLost($0) }
        return left.isEmpty ? "\(me.node) to decide" : "\(names(left)) to agree on going on without \(lost)"
    }

    private func dropReason(_ replica: Replica, _ configuration: Configuration) -> String {
        let leader = configuration.primary.node
        guard let delay = replica.dropDelay else {
            return "\(describeReachability(configuration.primary)) to confirm that the new copies are complete"
        }
        let nodes = delay.nodes.map(\.text).joined(separator: ", ")
        let why =
            switch delay.obstacle {
            case .changing: "\(leader) to open the slot"
            case .wanted: "\(leader), which still needs this copy"
            case .incomplete: "\(nodes) to finish copying"
            case .uncompared: "\(nodes) to report their checksums"
            case .differing: "the copies of \(nodes) to be repaired: their checksums differ"
            case .unlike: "\(leader): its copy differs from the one here, and it is not known which is right"
            }
        return isReachable(configuration.primary) ? why : "\(why); \(leader) is unreachable"
    }

    private func majorityReason(_ configuration: Configuration) -> String {
        let absent = configuration.members.filter { !isReachable($0) }
        let majority = "a majority of \(names(configuration.members))"
        return absent.isEmpty ? majority : "\(majority) (unreachable: \(absent.map(describeAbsence).joined(separator: ", ")))"
    }

    private func pullReason(_ replica: Replica, _ configuration: Configuration) -> String {
        if capacity.isPostponed(replica.shard) || fullMember.skips(replica) {
            return "room for more data at \(me.node)"
        }
        if copier.isFull {
            let sources = Set(copier.active.compactMap { self.replica($0).pull?.source.node })
            return "other copies to finish, from \(sources.map { $0.text }.sorted().joined(separator: ", "))"
        }
        let others = configuration.members.filter { $0 != me }
        let isNobodyThere = !(others + replica.previousMembers).contains { $0 != me && isReachable($0) }
        let whom = others.isEmpty ? names(replica.previousMembers.filter { $0 != me }) : names(others)
        return "a node that has the data: \(whom)" + (isNobodyThere ? " (all unreachable)" : "")
    }

    private func describeReachability(_ member: Member) -> String {
        guard isReachable(member) else { return "\(member.node) (unreachable)" }
        return capacity.hasSpace(member) ? member.node.text : "\(member.node) (no room for more data)"
    }

    private func describeAbsence(_ member: Member) -> String {
        replicator.isLost(member) ? "\(member.node), permanently lost" : member.node.text
    }
}
