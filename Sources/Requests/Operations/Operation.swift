import TorcModel

/// What a client asks of one key, or in one step of several keys of one slot.
package enum Operation: Equatable, Sendable {
    case get
    case query(SlotQuery)
    case write(Write)
    /// Computed in their order, each on what those before it left, and applied together: one write of the slot, with
    /// one version. At most `Limits.batchWritesMax`.
    case batch([KeyedWrite])
    indirect case procedure(Procedure)
    indirect case lock(LockStep)
    indirect case crossSlot(CrossSlotStep)
    indirect case mirror(MirrorWrite)

    package var isWrite: Bool {
        switch self {
        case .get, .query: false
        case .write, .batch, .mirror: true
        case .procedure(let procedure): procedure.isWrite
        case .lock(let step): step.isWrite
        case .crossSlot(let step): step.isWrite
        }
    }

    /// Whether all its keys are of `slot`.
    package func isOf(_ slot: Slot) -> Bool {
        switch self {
        case .get, .write, .lock, .mirror: true
        case .query(.entries(let keys)): keys.allSatisfy(slot.mayHold)
        case .query: true
        case .procedure(let procedure):
            procedure.isOf(slot)
        case .crossSlot(let step): step.isOf(slot)
        case .batch(let items): items.allSatisfy { $0.isOf(slot) }
        }
    }
}

extension Operation {
    /// Whether all its keys are in `slots`, which include `anchor`.
    package func isOf(_ slots: SlotSet, anchor: Slot) -> Bool {
        func isHeld(_ name: [UInt8]) -> Bool { Space(of: name, in: anchor) == nil && slots.contains(Slot(key: name)) }
        func isHeld(_ item: KeyedWrite) -> Bool { item.isOf(anchor) || isHeld(item.key) }
        switch self {
        case .get, .write, .query, .lock, .crossSlot, .mirror: return isOf(anchor)
        case .procedure(let procedure):
            return procedure.database.slot ?? anchor == anchor && procedure.expectations.allSatisfy(isHeld)
        case .batch(let items): return items.allSatisfy(isHeld)
        }
    }

    package var fetch: SlotFetch? { if case .crossSlot(.fetch(let fetch)) = self { fetch } else { nil } }

    /// True for the steps of transactions across slots.
    package var isStep: Bool {
        switch self {
        case .lock, .crossSlot: true
        case .get, .query, .write, .batch, .procedure, .mirror: false
        }
    }
}

/// The usual ones.
extension Operation {
    /// - Parameter ttlMilliseconds: the primary turns it into an absolute expiry.
    package static func set(value: [UInt8], ttlMilliseconds: UInt64?) -> Operation {
        .write(Write(.set(value), for: ttlMilliseconds.map { .milliseconds($0) } ?? .forever))
    }

    package static var delete: Operation { .write(Write(.delete, for: .forever)) }

    /// Adds to a value, as Redis INCRBY; the expiry stays.
    package static func add(_ amount: Int64) -> Operation { .write(Write(.add(amount), for: .kept)) }

    /// Puts bytes behind the value, as Redis APPEND; the expiry stays.
    package static func append(_ bytes: [UInt8]) -> Operation { .write(Write(.append(bytes), for: .kept)) }

    /// Sets the value, without expiry, if what is there is what was expected; else nothing changes.
    package static func compareAndSet(expect: Expectation, value: [UInt8]) -> Operation {
        .write(Write(.set(value), if: expect, for: .forever))
    }
}

extension Operation {
    /// Whether it names one of the ring's own entries, which no client may do. The commands of a procedure check their keys as they run.
    package func namesOwnEntry(key: [UInt8]) -> Bool {
        if OwnEntry.isName(key) { return true }
        switch self {
        case .batch(let items): return items.contains { OwnEntry.isName($0.key) }
        case .procedure(let procedure): return procedure.expectations.contains { OwnEntry.isName($0.key) }
        case .query(.entries(let keys)), .query(.entriesSince(let keys, _)): return keys.contains { OwnEntry.isName($0) }
        case .get, .write, .query, .lock, .crossSlot, .mirror: return false
        }
    }
}
