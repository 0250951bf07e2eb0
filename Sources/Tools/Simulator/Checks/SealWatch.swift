import TorcCluster
import TorcModel
import TorcWire

/// What one life of a node has said of its promises, on which connection: who has promised takes part in nothing
/// of its epoch any more, and its primary hears of that before anybody hears of the promise. A primary that proposes has
/// sealed itself, and knows it of all who answer its proposal.
struct SealWatch {
    private struct Told: Equatable {
        let epoch: Epoch
        let connection: Int
    }

    /// The primaries that were told, by slot.
    private var told: [Slot: Told] = [:]
    private var promised: [Slot: (epoch: Epoch, position: Version)] = [:]
    /// The connections on which the node has declared itself complete or accepted a configuration, by slot. A leader counts the
    /// node only on these, so only these must carry the news of a seal.
    private var countable: [Slot: Set<Int>] = [:]

    /// - Parameters:
    ///   - connection: on which `message` leaves.
    ///   - toPrimary: the number of the open connection to the primary of that slot in that epoch; nil: there is none.
    /// - Returns: what is wrong with saying it.
    mutating func say(
        _ message: PeerMessage, on connection: Int, toPrimary: (Slot, Epoch) -> Int?
    ) -> String? {
        switch message {
        case .memberState(let state) where state.isSealed:
            told[state.shard.firstSlot] = Told(epoch: state.epoch, connection: connection)
        case .memberState(let state) where state.isComplete:
            countable[state.shard.firstSlot, default: []].insert(connection)
        case .accepted(let accepted):
            countable[accepted.shard.firstSlot, default: []].insert(connection)
            guard toPrimary(accepted.shard.firstSlot, accepted.epoch) == connection else { return nil }
            told[accepted.shard.firstSlot] = Told(epoch: accepted.epoch, connection: connection)
        case .promise(let promise):
            promised[promise.shard.firstSlot] = (promise.epoch, promise.position)
            guard let primary = toPrimary(promise.shard.firstSlot, promise.epoch) else { return nil }
            if primary == connection { told[promise.shard.firstSlot] = Told(epoch: promise.epoch, connection: connection) }
            guard countable[promise.shard.firstSlot]?.contains(primary) == true,
                told[promise.shard.firstSlot] != Told(epoch: promise.epoch, connection: primary)
            else { return nil }
            return "promises in epoch \(promise.epoch) of slot \(promise.shard.firstSlot) before its primary knows"
        case .acknowledge(let list):
            for item in list {
                guard let last = promised[item.shard.firstSlot], last.epoch == item.epoch, item.position > last.position else {
                    continue
                }
                return "acknowledges \(item.position) of slot \(item.shard.firstSlot) after its promise"
            }
        default: break
        }
        return nil
    }
}
