import TorcAdmin
import TorcModel
import TorcWire

/// A slot that cannot recover by itself: its remaining copies, and the repairs that apply to it.
struct StuckSlot {
    let item: SlotEpoch
    let configuration: Configuration
    /// Members that are gone for good.
    let lost: [Member]
    /// Sorted by node.
    let copies: [(node: Member, copy: SlotCopy)]

    var slotCount: Int { configuration.slots.count }
    var kind: SlotCopy.Trouble { copies.contains { $0.copy.trouble == .differs } ? .differs : .majorityLost }

    /// True if some copy has every write up to the base of the current epoch.
    var hasCompleteCopy: Bool { copies.contains { $0.copy.state == .complete } }

    private var survivors: [Member] { configuration.members.filter { !lost.contains($0) } }

    /// Ranks copies by completeness, then log position, then number of keys. A member wins a tie, because members decide the next
    /// configuration.
    private var mostAdvanced: (node: Member, copy: SlotCopy)? {
        func rank(_ item: (node: Member, copy: SlotCopy)) -> (SlotCopy.State, Version, UInt64, Int) {
            (item.copy.state, item.copy.position, item.copy.keys, configuration.members.contains(item.node) ? 1 : 0)
        }
        return copies.max { rank($0) < rank($1) }
    }

    /// The highest version that any copy or the configuration mentions.
    private var end: Version {
        copies.reduce(configuration.base) { max($0, $1.copy.position, $1.copy.floor) }
    }

    /// The repair that `mode` calls for, or nil to leave the slot alone.
    /// - Parameter fallback: the member that restarts the slot empty if no copy is left.
    func order(_ mode: RepairWord, fallback: Member) -> RepairOrder? {
        switch (mode, kind) {
        case (.acceptLoss, .majorityLost) where hasCompleteCopy, (.acceptIncomplete, .majorityLost) where hasCompleteCopy:
            // If no member survives, a node with a complete copy restarts the slot.
            guard survivors.isEmpty, let source = mostAdvanced?.node else {
                return RepairOrder(item, .goOn, source: mostAdvanced?.node)
            }
            return RepairOrder(item, .beginAnew, source: source, position: end)
        case (.acceptIncomplete, .majorityLost):
            return RepairOrder(item, .beginAnew, source: mostAdvanced?.node ?? fallback, position: end)
        case (.take(let node), .differs):
            guard let source = configuration.members.first(where: { $0.node == node }) else { return nil }
            return RepairOrder(item, .take, source: source)
        default: return nil
        }
    }

    // MARK: Text

    private var name: String { "slot \(item.slot)" + (slotCount > 1 ? " and \(slotCount - 1) more" : "") }

    var summary: String {
        let had = copies.filter { $0.copy.state != .nothing }.map { describe($0.node, $0.copy) }
        switch kind {
        case .majorityLost:
            let names = lost.map(\.node.text).joined(separator: ", ")
            return "\(name): lost \(names); \(had.isEmpty ? "no copy is left" : had.joined(separator: ", "))"
        case .differs:
            return "\(name): its copies differ, its primary is \(configuration.primary.node); "
                + had.joined(separator: ", ")
        }
    }

    private func describe(_ node: Member, _ copy: SlotCopy) -> String {
        if copy.trouble == .differs {
            return "\(node.node) has \(copy.keys) keys up to \(copy.position), digest \(copy.digest)"
        }
        switch copy.state {
        case .nothing: return "\(node.node) has nothing"
        case .part: return "\(node.node) has a part of a copy that was under way (\(copy.keys) keys)"
        case .old:
            return "\(node.node) has an old state up to \(copy.position), of \(configuration.base) (\(copy.keys) keys)"
        case .complete: return "\(node.node) has all up to \(copy.position) (\(copy.keys) keys)"
        }
    }
}
