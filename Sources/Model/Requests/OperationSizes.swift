import TorcBase

/// What a coordinator must know of a client's operation before it sends it anywhere.
package struct OperationSizes {
    /// Whether it names one of the ring's own entries.
    package private(set) var namesOwnEntry: Bool = false
    private var hasLongName: Bool = false
    private var largestValue: Int = 0
    private var bytes: Int = 0

    /// Whether a node below `FeatureLevel.five` could not decode it, or store what it writes.
    package var exceedsFormerLimits: Bool {
        hasLongName || largestValue > Limits.formerValueBytesMax
            || bytes > 2 * Limits.formerValueBytesMax + Limits.formerNameBytesMax
    }

    /// The commands of a procedure are not looked at: their keys and values are checked where they run.
    package init(of operation: Operation, key: [UInt8], in slot: Slot) {
        add(key, in: slot)
        switch operation {
        case .get: break
        case .write(let write): add(write)
        case .batch(let items): add(items, in: slot)
        case .procedure(let procedure): add(procedure.expectations, in: slot)
        case .query(let query): add(query, in: slot)
        case .relocation(.whole(.move(let source, let target))), .relocation(.whole(.copy(let source, let target, _))):
            for place in [source, target] { add(place.name, in: place.slot) }
        case .relocation, .crossSlot: break
        }
    }

    @inline(__always)
    private mutating func add(_ name: [UInt8], in slot: Slot) {
        bytes += name.count
        guard name.count > Limits.formerKeyBytesMax else { return }
        namesOwnEntry = namesOwnEntry || OwnEntry.isName(name)
        hasLongName =
            hasLongName || name.count - (Space(of: name, in: slot) == nil ? 0 : Space.prefixBytes) > Limits.formerKeyBytesMax
    }

    private mutating func add(_ items: [KeyedWrite], in slot: Slot) {
        for item in items {
            add(item.key, in: slot)
            add(item.write)
        }
    }

    private mutating func add(_ write: Write) {
        if case .value(let expected) = write.condition { add(valueOf: expected.count) }
        switch write.action {
        case .set(let content): add(valueOf: content.bytes.count)
        case .append(let piece), .overwrite(_, let piece), .addDecimal(let piece): add(valueOf: piece.count)
        case .delete, .keep, .read, .add: break
        }
    }

    private mutating func add(valueOf count: Int) { (largestValue, bytes) = (max(largestValue, count), bytes + count) }

    private mutating func add(_ query: SlotQuery, in slot: Slot) {
        switch query {
        case .entries(let keys), .entriesSince(let keys, _): for key in keys { add(key, in: slot) }
        // A walk may go on behind any name.
        case .keys(let after, _, _), .place(_, let after), .page(let after, _, _, _), .names(_, let after, _, _):
            hasLongName = hasLongName || after?.count ?? 0 > Limits.formerNameBytesMax
        case .holders, .randomKey, .changes, .emptySlots, .openCut, .closeCut: break
        }
    }
}
