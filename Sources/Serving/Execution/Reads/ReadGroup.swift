import TorcBase
import TorcModel
import TorcReplication
import TorcWire

/// GETs that arrived together at the leader of their slots.
///
/// Their answers are encoded at once, and become valid when a majority of each slot has confirmed the round. Until then the client's
/// connection keeps them, or for a peer the group does. If a slot changes its leader first, the GETs are retried.
package final class ReadGroup: AwaitsRound {
    package enum End { case confirmed, void, expired }

    package struct Item {
        /// Names the read for its client, as `number` does for its coordinator.
        package let token: UInt64
        package let number: UInt64
        unowned(unsafe) let replica: Replica
        package let slot: Slot
        /// The epoch in which it was read.
        let epoch: Epoch
        /// How many of the slot's other members need not confirm it.
        let spare: Int
        /// Where its key ends in `keys`.
        let keyEnd: Int
        /// The number of the request before it on its connection, for a coordinator of this node.
        package fileprivate(set) var predecessor: UInt64 = 0
    }

    let origin: Origin
    let round: UInt64
    package let since: Instant
    package private(set) var items: [Item] = []
    /// Only a coordinator of this node needs them.
    private var keys: [UInt8] = []
    /// The answers for a peer's coordinator.
    var answers = ResponseRun()
    private(set) var size = 0

    init(for origin: Origin, round: UInt64, since: Instant) {
        self.origin = origin
        self.round = round
        self.since = since
        items.reserveCapacity(Self.countUsual)
        if origin == .coordinator { keys.reserveCapacity(Self.countUsual * 32) }
    }

    /// The initial capacity.
    private static let countUsual = 8

    var needsNobody: Bool { false }
    package var count: Int { items.count }

    /// - Parameter bytes: the size of the value.
    func append(_ key: UnsafeRawBufferPointer, in slot: Slot, of replica: Replica, token: UInt64, number: UInt64, bytes: Int) {
        if origin == .coordinator { keys.append(contentsOf: key) }
        let spare = replica.memberCount - 1 - replica.memberCount / 2
        items.append(
            Item(
                token: token, number: number, replica: replica, slot: slot, epoch: replica.epoch, spare: spare,
                keyEnd: keys.count))
        size += bytes
    }

    package func setPredecessorOfLast(_ number: UInt64) { items[items.count - 1].predecessor = number }

    /// Removes reads from a peer's group, and returns them.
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
