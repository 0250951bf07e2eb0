import TorcBase

/// Ends a `SlotLock` or a decision of a two-phase commit, or asks about it. The version names the lock.
package enum LockStep: Equatable, Sendable {
    /// What `ask` finds.
    package enum Standing: UInt64, Sendable {
        case gone = 0
        case locked = 1
        /// The lock is gone, and others have still to hear of its decision.
        case decided = 2
    }

    case commit(Version)
    case abort(Version)
    /// All others have committed.
    case forget(Version)
    /// - Parameter isDriver: true if the transaction's coordinator asks, which keeps the lock alive.
    case ask(Version, isDriver: Bool = false)

    package var isWrite: Bool { if case .ask = self { false } else { true } }
}

extension LockStep: WireFormat {
    package func write(to writer: inout ByteWriter) {
        switch self {
        case .commit(let lock): writer.write(kind: 1, lock)
        case .abort(let lock): writer.write(kind: 2, lock)
        case .forget(let lock): writer.write(kind: 3, lock)
        case .ask(let lock, let isDriver):
            writer.write(kind: 4, lock)
            writer.write(isDriver)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch try reader.readUInt8() {
        case 1: self = .commit(try reader.read())
        case 2: self = .abort(try reader.read())
        case 3: self = .forget(try reader.read())
        case 4: self = try .ask(reader.read(), isDriver: reader.readBool())
        default: throw .invalid("step of a lock")
        }
    }
}
