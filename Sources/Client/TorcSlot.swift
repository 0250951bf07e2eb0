import TorcModel
import TorcProtocol

/// One of the 16,384 slots over which a ring spreads its keys.
public struct TorcSlot: Hashable, Sendable {
    let slot: Slot

    /// 0 to 16,383.
    public var number: Int { slot.index }

    /// Nil where there is no such slot.
    public init?(_ number: Int) {
        guard let slot = Slot(number) else { return nil }
        self.slot = slot
    }

    /// That of a key, or of all keys with a `{tag}`.
    public init(of key: String) { slot = Slot(key: Array(key.utf8)) }

    /// That in which one of the databases 1 to 255 lives; nil for any other number.
    public init?(database: Int) {
        guard let slot = Database(database)?.slot else { return nil }
        self.slot = slot
    }
}

extension TorcSlot: CustomStringConvertible {
    public var description: String { "\(number)" }
}

extension TorcSlot {
    init?(_ value: JSONValue?) {
        guard let number = value?.count else { return nil }
        self.init(Int(clamping: number))
    }

    /// Of ranges: the first and the last, then those of the next.
    static func all(in ranges: JSONValue?) -> [TorcSlot] {
        let ends = ranges?.elements.compactMap { TorcSlot($0)?.number } ?? []
        var slots: [TorcSlot] = []
        for index in stride(from: 0, to: ends.count - 1, by: 2) {
            let (first, last): (Int, Int) = (ends[index], ends[index + 1])
            if first <= last { slots.append(contentsOf: (first...last).compactMap { TorcSlot($0) }) }
        }
        return slots
    }
}
