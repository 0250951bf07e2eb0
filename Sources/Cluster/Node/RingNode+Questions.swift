import TorcBase
import TorcModel
import TorcWire

/// What one node asks another for somebody who wants to know it.
extension RingNode {
    /// Whether there is a link to `node`, and it knows questions; or it is this node.
    func canBeAsked(_ node: NodeID) -> Bool { node == me || features(of: node).contains(.questions) }

    /// Why nothing came of `node`, in words.
    package func silenceReason(of node: NodeID) -> String {
        if !links.contains(node) { return "\(node) is out of reach" }
        return canBeAsked(node)
            ? "\(node) did not answer in time" : "\(node) is of an earlier release, which does not know the question"
    }

    /// Calls `take` with the answers that come in time.
    /// - Parameter questions: only to who can be asked.
    func ask(_ questions: [(node: NodeID, question: PeerQuestion)], _ take: @escaping ([NodeID: PeerAnswer]) -> Void) {
        let number = surveys.answers.begin(awaiting: questions.map(\.node), now: now, take)
        for (node, question) in questions {
            if node == me {
                answer(question) { [unowned self] in surveys.answers.take($0, of: me, number: number) }
            } else {
                send(.question(number: number, question), to: node)
            }
        }
    }

    /// Calls `take` with the answer, at once or when others have been asked.
    func answer(_ question: PeerQuestion, _ take: @escaping (PeerAnswer) -> Void) {
        switch question {
        case .sizes(let slots):
            take(.sizes(replicator.sizes(of: slots), transferRate: UInt64(max(settings.replication.transferRate, 0))))
        case .copy(let key, let database): take(.copy(replicator.copy(of: database.name(of: key), in: database.slot(of: key))))
        case .leave: leaveByOrder(take)
        case .stay: take(stayByOrder())
        case .mayLeave(let node): take(mayLeave(node))
        case .departed(let proof): take(keep(proof))
        case .command(let question): take(.rows(answerCommand(question)))
        }
    }

    /// Calls `take` with what the members of a key's slot have of it, those that say so in time.
    package func requestCopies(of key: [UInt8], in database: Database = .zero, _ take: @escaping ([NodeID: KeyCopy]) -> Void) {
        let members = replicator.configuration(of: database.slot(of: key))?.members.map(\.node) ?? []
        var needed: PeerFeatures = database == .zero ? [] : .procedures
        if key.count > Limits.formerKeyBytesMax { needed.insert(.largeJobsAndCaches) }
        let knowing: [NodeID] = members.filter { $0 == me || features(of: $0).isSuperset(of: needed) }
        ask(knowing.filter(canBeAsked).map { ($0, .copy(key: key, database: database)) }) { answers in
            take(answers.compactMapValues { if case .copy(let copy) = $0 { copy } else { nil } })
        }
    }
}
