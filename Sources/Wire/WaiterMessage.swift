import TorcBase
import TorcModel

/// Between the coordinator of a blocking command and the leader of its slot. The coordinator numbers its waiters.
package enum WaiterMessage: Equatable, Sendable {
    /// A blocked command, as it stands in the wait queues of one slot.
    package struct Registration: Equatable, Sendable {
        package let number: UInt64
        package let slot: Slot
        /// The version of its first try, which is its position in every queue.
        package let since: Version
        package let queues: [Wait.Line]
        package let procedure: Procedure

        package init(_ number: UInt64, in slot: Slot, since: Version, _ queues: [Wait.Line], toTry procedure: Procedure) {
            (self.number, self.slot, self.since, self.queues, self.procedure) = (number, slot, since, queues, procedure)
        }
    }

    indirect case wait(Registration)
    case leave(UInt64)
    /// From the leader: it is worth another try.
    case wake(UInt64)
    /// From a leader to its successor.
    indirect case inherit(Registration, of: NodeID)
}

extension WaiterMessage.Registration: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(number)
        writer.write(slot)
        writer.write(since)
        writer.write(queues)
        writer.write(procedure)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        try self.init(
            reader.readUInt64(), in: reader.read(), since: reader.read(), reader.readArray(elementBytesMin: 8),
            toTry: reader.read())
    }
}

extension WaiterMessage: WireFormat {
    package func write(to writer: inout ByteWriter) {
        switch self {
        case .wait(let registration):
            writer.write(UInt8(1))
            writer.write(registration)
        case .leave(let number):
            writer.write(UInt8(2))
            writer.write(number)
        case .wake(let number):
            writer.write(UInt8(3))
            writer.write(number)
        case .inherit(let registration, let node):
            writer.write(UInt8(4))
            writer.write(registration)
            writer.write(node)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch try reader.readUInt8() {
        case 1: self = .wait(try reader.read())
        case 2: self = .leave(try reader.readUInt64())
        case 3: self = .wake(try reader.readUInt64())
        case 4: self = try .inherit(reader.read(), of: reader.read())
        default: throw .invalid("word of a waiter")
        }
    }
}
