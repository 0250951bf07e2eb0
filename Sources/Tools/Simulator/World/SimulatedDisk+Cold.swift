import TorcModel
import TorcStore

extension SimulatedDisk: ColdStore {
    package var isBeyondMemory: Bool { memory != nil && !isLoaded }

    package var loadedSlotCount: Int { loadedAt == nil || isLoaded ? Slot.count : 0 }

    private var isLoaded: Bool { loadedAt.map { now >= $0 } ?? false }

    package var isOverloaded: Bool { now < stalledUntil || waitingCount > 3 }

    package func fetch(_ keys: [[UInt8]], in slot: Slot) -> UInt64? {
        memory?.fetch(keys, in: slot, from: max(now, stalledUntil), isNumbered: true)
    }

    package func takeFetched() -> UInt64 { memory?.takeFetched(at: now) ?? 0 }

    package func coldExpiryCount(in slot: Slot) -> Int { coldExpiries(in: slot).count }

    package func soonestColdExpiry(in slot: Slot) -> Timestamp? { coldExpiries(in: slot).first?.at }

    package func fetchExpired(in slot: Slot, through time: Timestamp, countMax: Int) {
        let keys: [[UInt8]] = coldExpiries(in: slot).filter { $0.at <= time }.prefix(countMax).map(\.key)
        _ = memory?.fetch(keys, in: slot, from: now, isNumbered: false)
    }

    package func isFetchingExpired(in slot: Slot) -> Bool { memory?.isFetchingExpired(in: slot) ?? false }

    func isCold(_ key: [UInt8], in slot: Slot) -> Bool { !isLoaded && memory?.isWarm(key, in: slot, at: now) == false }

    func warmTable(of slot: Slot) -> [[UInt8]: Entry] {
        let table: [[UInt8]: Entry] = live.tables[slot] ?? [:]
        return memory == nil ? table : table.filter { !isCold($0.key, in: slot) }
    }

    private func coldExpiries(in slot: Slot) -> [Expiry] {
        guard memory != nil, loadedAt == nil else { return [] }
        let table: [[UInt8]: Entry] = (live.tables[slot] ?? [:]).filter { $0.value.expiry != nil && isCold($0.key, in: slot) }
        return Expiry.all(of: table, from: Timestamp(milliseconds: 0), countMax: .max)
    }
}
