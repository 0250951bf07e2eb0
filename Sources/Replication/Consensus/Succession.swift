/// What a node has to do with the successor of a shard's configuration: it falls away with that.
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

    /// Whether this node takes part in nothing of the present epoch any more (`Acceptor`).
    package var isSealed: Bool { succession?.acceptor.isSealed ?? false }

    /// Its configuration has a successor, or is not its own.
    func forgetSuccession() {
        succession = nil
        unsettle()
    }
}
