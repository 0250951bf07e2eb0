import TorcModel

/// A client's request, where it lies: valid only within the call that is given it.
package struct RequestView {
    package enum Kind {
        case get
        /// Of a value that does not expire, by a client that gave the request no name.
        case set(UnsafeRawBufferPointer)
        /// Any other command that neither waits nor has a name of its client's. The key is only a hint for prefetching.
        case command(CommandView)
        /// Of another kind, of which no more is shown.
        case other(isWrite: Bool)
    }

    package let kind: Kind
    package let slot: Slot
    package let key: UnsafeRawBufferPointer
    package let consistency: Consistency
    /// Whether the client of a SET is told its version, which no other write of the key may then have.
    package let showsVersion: Bool

    package init(_ kind: Kind, slot: Slot, key: UnsafeRawBufferPointer, consistency: Consistency, showsVersion: Bool = true) {
        self.showsVersion = showsVersion
        self.kind = kind
        self.slot = slot
        self.key = key
        self.consistency = consistency
    }

    package var isWrite: Bool {
        switch kind {
        case .get: false
        case .set: true
        case .command(let command): command.isWrite
        case .other(let isWrite): isWrite
        }
    }
}

extension RequestView {
    /// A copy of what is asked of the key.
    /// - Precondition: it is shown.
    package var operation: Operation {
        switch kind {
        case .get: .get
        case .set(let value): .write(Write(.set(Array(value)), for: .forever))
        case .command(let command): .procedure(command.procedure)
        case .other: preconditionFailure("what is only to be expected is not taken up")
        }
    }

    /// A copy of the key that goes with `operation`.
    package var keyOfOperation: [UInt8] { isCommand ? [] : Array(key) }

    package var isCommand: Bool { if case .command = kind { true } else { false } }

    package var isPipeline: Bool { if case .command(let command) = kind { command.isPipeline } else { false } }

    package var isSetWithVersion: Bool { if case .set = kind { showsVersion } else { false } }

    /// Whether it has a place among the requests of its slot: any copy answers reads at `one`.
    package var isInOrder: Bool { consistency != .one || isWrite }
}

/// What such a request came to, where that lies.
package enum AnswerView {
    /// What a GET found; nil: nothing, or it has expired.
    case value(EntryView?)
    /// A SET took effect.
    case written(Version, Timestamp)
    case reply(ReplyView)
}

/// How far a request has come when it has been taken up.
package enum Reception {
    /// To its end.
    case answered(AnswerView)
    /// The same, if that is confirmed; else it goes on, and its answer follows.
    case unconfirmed(AnswerView)
    /// Its answer follows.
    case underWay
}
