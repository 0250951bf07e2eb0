import TorcBase
import TorcModel
import TorcRequests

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
    /// To all nodes, once on each link: clients block at this node, so new leaders must ask it.
    case hasWaiters
    /// From a new leader, which serves once the waiters of its shard are registered.
    indirect case rollCall(Configuration)
    /// The answer. The node's registrations for that epoch have gone before it.
    case registered(ShardID, Epoch)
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
        case .hasWaiters: writer.write(UInt8(4))
        case .rollCall(let configuration):
            writer.write(UInt8(5))
            writer.write(configuration)
        case .registered(let shard, let epoch):
            writer.write(UInt8(6))
            writer.write(shard)
            writer.write(epoch)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch try reader.readUInt8() {
        case 1: self = .wait(try reader.read())
        case 2: self = .leave(try reader.readUInt64())
        case 3: self = .wake(try reader.readUInt64())
        case 4: self = .hasWaiters
        case 5: self = .rollCall(try reader.read())
        case 6: self = try .registered(reader.read(), reader.readUInt32())
        default: throw .invalid("word of a waiter")
        }
    }
}
