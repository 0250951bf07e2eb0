import TorcBase
import TorcModel

/// Ends a lock or a decision that a two-phase commit has stored in a data format before 18, or asks about it.
/// The version names the lock.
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
    case ask(Version)

    package var isWrite: Bool { if case .ask = self { false } else { true } }
}

extension LockStep: WireFormat {
    package func write(to writer: inout ByteWriter) {
        switch self {
        case .commit(let lock): writer.write(kind: 1, lock)
        case .abort(let lock): writer.write(kind: 2, lock)
        case .forget(let lock): writer.write(kind: 3, lock)
        case .ask(let lock): writer.write(kind: 4, lock)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch try reader.readUInt8() {
        case 1: self = .commit(try reader.read())
        case 2: self = .abort(try reader.read())
        case 3: self = .forget(try reader.read())
        case 4: self = .ask(try reader.read())
        default: throw .invalid("step of a lock")
        }
    }
}
