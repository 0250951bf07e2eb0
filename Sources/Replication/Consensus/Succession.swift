/// The Paxos state for a shard's next configuration. It is discarded once that is decided.
final class Succession: SparseState {
    var acceptor = Acceptor()
    var proposer = Proposer()

    var isEmpty: Bool { acceptor.isUnused && proposer.isUnused }
}

extension Replica {
    package internal(set) var acceptor: Acceptor {
        get { succession?.acceptor ?? Acceptor() }
        set {
            Succession.change(&succession, isNeeded: !newValue.isUnused) { $0.acceptor = newValue }
            unsettle()
        }
    }

    var proposer: Proposer {
        get { succession?.proposer ?? Proposer() }
        set { Succession.change(&succession, isNeeded: !newValue.isUnused) { $0.proposer = newValue } }
    }

    /// Whether this node has voted on the next epoch, and so takes no further part in the current one (`Acceptor`).
    package var isSealed: Bool { succession?.acceptor.isSealed ?? false }

    /// Called when the next configuration is decided, or the stored state turns out not to be this member's.
    func forgetSuccession() {
        succession = nil
        unsettle()
    }
}
