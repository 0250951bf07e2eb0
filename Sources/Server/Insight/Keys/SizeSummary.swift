import TorcConnections
import TorcModel

/// The largest keys and prefixes among the keys that it was shown, in bounded memory. A prefix ends at a name's first or second colon.
struct SizeSummary {
    struct Key {
        let label: KeyLabel
        let bytes: Int
        let kind: CollectionHead.Kind
    }

    static let keysMax: Int = 50
    private static let prefixDepth: Int = 2
    private static let prefixBytesMax: Int = 128

    private(set) var keyCount: Int = 0
    private(set) var bytes: Int = 0
    /// The largest first.
    private(set) var largest: [Key] = []
    /// The weight counts bytes, and the extra counts keys. Names without a colon have the empty prefix.
    private(set) var prefixes: HeavyHitters<KeyLabel> = HeavyHitters(capacity: 512)

    mutating func add(_ name: UnsafeRawBufferPointer, database: UInt8, bytes size: Int, kind: CollectionHead.Kind) {
        keyCount += 1
        bytes &+= size
        if largest.count < Self.keysMax || size > largest[Self.keysMax - 1].bytes {
            let key: Key = Key(label: KeyLabel(name, database: database), bytes: size, kind: kind)
            largest.insert(key, at: largest.firstIndex { $0.bytes < size } ?? largest.count)
            if largest.count > Self.keysMax { largest.removeLast() }
        }
        var depth: Int = 0
        for index in 0..<min(name.count, Self.prefixBytesMax) where depth < Self.prefixDepth && name[index] == UInt8(ascii: ":") {
            prefixes.add(KeyLabel(name[...index], database: database, isPartial: true), weight: size, extra: 1)
            depth += 1
        }
        if depth == 0 { prefixes.add(KeyLabel([], database: database, isPartial: true), weight: size, extra: 1) }
    }
}
