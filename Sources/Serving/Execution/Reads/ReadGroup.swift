import TorcBase
import TorcModel
import TorcReplication
import TorcWire

/// GETs that one client sent together, read at the leader of their slots.
///
/// Their answers were made at once, and hold when a round of confirmations has come from a majority of each slot's
/// members. Until then a client's connection keeps them, or the group itself, for the coordinator of another node. Where a slot
/// changes hands before, they are void, and the GETs are requests like all others.
package final class ReadGroup: AwaitsRound {
    package enum End { case confirmed, void, expired }

    package struct Item {
        /// Its client knows it by this, its coordinator by the number.
        package let token: UInt64
        package let number: UInt64
        unowned(unsafe) let replica: Replica
        package let slot: Slot
        /// In which it was read.
        let epoch: Epoch
        /// How many of the slot's other members need not confirm it.
        let spare: Int
        /// Where its key ends in `keys`.
        let keyEnd: Int
    }

    /// Who asked.
    let origin: Origin
    let round: UInt64
    package let since: Instant
    package private(set) var items: [Item] = []
    /// Only a coordinator of this node needs them.
    private var keys: [UInt8] = []
    /// For one of another node.
    var answers = ResponseRun()
    private(set) var size = 0

    init(for origin: Origin, round: UInt64, since: Instant) {
        self.origin = origin
        self.round = round
        self.since = since
        items.reserveCapacity(Self.countUsual)
        if origin == .coordinator { keys.reserveCapacity(Self.countUsual * 32) }
    }

    /// Of the reads of one, mostly: their memory is taken at once.
    private static let countUsual = 8

    var needsNobody: Bool { false }
    package var count: Int { items.count }

    /// - Parameter bytes: of what was found.
    func append(_ key: UnsafeRawBufferPointer, of replica: Replica, token: UInt64, number: UInt64, bytes: Int) {
        if origin == .coordinator { keys.append(contentsOf: key) }
        let spare = replica.memberCount - 1 - replica.memberCount / 2
        items.append(
            Item(
                token: token, number: number, replica: replica, slot: replica.slot, epoch: replica.epoch, spare: spare,
                keyEnd: keys.count))
        size += bytes
    }

    /// Takes reads out that another node has asked for.
    /// - Returns: these.
    func removeAll(but stays: (Item) -> Bool) -> [Item] {
        let gone = items.filter { !stays($0) }
        let numbers = Set(gone.lazy.map(\.number))
        items.removeAll { numbers.contains($0.number) }
        var left = ResponseRun()
        answers.forEach { number, answer in
            if case .view(let view) = answer, !numbers.contains(number) { left.append(view, to: number) }
        }
        answers = left
        return gone
    }

    package func key(_ index: Int) -> [UInt8] { Array(keys[(index > 0 ? items[index - 1].keyEnd : 0)..<items[index].keyEnd]) }
}
