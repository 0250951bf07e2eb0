/// Which events of keys are published, and on which channels: Redis's `notify-keyspace-events`. Letters for what Torc has not
/// are kept, and come to nothing.
package struct KeyEventClasses: OptionSet, Sendable {
    /// Each stands for the bit of its place, on disk and on the wire: do not change them.
    private static let letters = Array("g$lshzxetdnKEm".utf8)

    private static let generic = Self(rawValue: 1 << 0)
    private static let string = Self(rawValue: 1 << 1)
    private static let list = Self(rawValue: 1 << 2)
    private static let set = Self(rawValue: 1 << 3)
    private static let hash = Self(rawValue: 1 << 4)
    private static let sortedSet = Self(rawValue: 1 << 5)
    private static let stream = Self(rawValue: 1 << 8)
    private static let expired = Self(rawValue: 1 << 6)
    private static let evicted: KeyEventClasses = Self(rawValue: 1 << 7)
    private static let new = Self(rawValue: 1 << 10)
    /// `A`: from `g` to `d`.
    private static let usual = Self(rawValue: 1 << 10 - 1)
    /// On the channel of the key.
    package static let keyspace = Self(rawValue: 1 << 11)
    /// On the channel of the event.
    package static let keyevent = Self(rawValue: 1 << 12)

    package let rawValue: UInt16

    package init(rawValue: UInt16) { self.rawValue = rawValue }

    /// Nil: one of them means nothing.
    package init?(letters: some Sequence<UInt8>) {
        self = []
        for letter in letters {
            if letter == UInt8(ascii: "A") {
                formUnion(.usual)
            } else {
                guard let place = Self.letters.firstIndex(of: letter) else { return nil }
                formUnion(Self(rawValue: 1 << place))
            }
        }
    }

    /// In Redis's order. Redis 7.0 hides `n` beside `A`; then who reads the setting and writes it back would lose it.
    package var text: String {
        let rest = contains(.usual) ? subtracting(.usual) : self
        let letters = Self.letters.indices.filter { rest.rawValue >> $0 & 1 == 1 }.map { Self.letters[$0] }
        return (contains(.usual) ? "A" : "") + String(decoding: letters, as: UTF8.self)
    }

    /// Whether anything is published.
    package var isOn: Bool { !isDisjoint(with: [.keyspace, .keyevent]) && !isDisjoint(with: [.usual, .new]) }

    package func includes(_ kind: KeyEvent.Kind) -> Bool {
        switch kind {
        case .set, .setrange, .setbit, .incrby, .incrbyfloat, .append, .pfadd: contains(.string)
        case .del, .expire, .persist, .copyTo, .renameFrom, .renameTo, .moveFrom, .moveTo, .restore: contains(.generic)
        case .expired: contains(.expired)
        case .evicted: contains(.evicted)
        case .new: contains(.new)
        case .lpush, .rpush, .lpop, .rpop, .linsert, .lset, .lrem, .ltrim, .sortstore: contains(.list)
        case .sadd, .srem, .spop, .sinterstore, .sunionstore, .sdiffstore: contains(.set)
        case .hset, .hdel, .hincrby, .hincrbyfloat, .hexpire, .hpersist, .hexpired: contains(.hash)
        case .zadd, .zincr, .zrem, .zpopmin, .zpopmax, .zremrangebyscore, .zremrangebyrank, .zremrangebylex, .zinterstore,
            .zunionstore, .zdiffstore, .zrangestore, .georadiusstore, .geosearchstore:
            contains(.sortedSet)
        case .xadd, .xtrim, .xdel, .xsetid, .xgroupCreate, .xgroupCreateConsumer, .xgroupDeleteConsumer, .xgroupDestroy,
            .xgroupSetID:
            contains(.stream)
        }
    }
}
