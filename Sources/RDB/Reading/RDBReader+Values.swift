/// Chooses the decoder for a type, and decodes lists, sets and sorted sets.
extension RDBReader {
    mutating func value(ofType number: UInt8) throws(RDBError) -> RDBValue {
        if version.isValkey, number == RDBType.earlyExpiringHashListpack.rawValue { throw try skipPathHash() }
        guard let type = RDBType(rawValue: number), !version.isValkey || number <= RDBType.earlyExpiringHash.rawValue else {
            throw .unsupported("values of RDB type \(number)")
        }
        let value: RDBValue = try value(of: type)
        switch value {
        case .string, .stream: break
        case .list(let strings), .set(let strings), .hash(let strings), .expiringHash(let strings, _),
            .sortedSet(let strings, _):
            guard strings.count > 0 else { throw .emptyCollection }
        }
        return value
    }

    private mutating func value(of type: RDBType) throws(RDBError) -> RDBValue {
        switch type {
        case .string: return .string(try copyOfString())
        case .list: return .list(try strings(count: count()))
        case .listZiplist: return .list(try strings(in: Ziplist.self))
        case .quicklist, .quicklist2: return .list(try quicklist(type))
        case .set: return .set(try strings(count: count()))
        case .intset: return .set(try strings(in: Intset.self))
        case .setListpack: return .set(try strings(in: Listpack.self))
        case .sortedSet, .sortedSetWithTextScores: return try sortedSet(type)
        case .sortedSetZiplist: return try sortedSet(in: Ziplist.self)
        case .sortedSetListpack: return try sortedSet(in: Listpack.self)
        case .hash: return .hash(try strings(count: 2 * count()))
        case .hashZipmap: return try hash(in: Zipmap.self)
        case .hashZiplist: return try hash(in: Ziplist.self)
        case .hashListpack: return try hash(in: Listpack.self)
        case .earlyExpiringHash, .expiringHash: return try expiringHash(type)
        case .earlyExpiringHashListpack, .expiringHashListpack: return try expiringHashListpack(type)
        case .stream, .stream2, .stream3, .stream4, .stream5: return .stream(try stream(type))
        case .earlyModule, .module: throw .unsupported("values of the module type \(Self.moduleTypeName(try number()))")
        case .templateHash, .templateHashListpack, .sharedTemplateHash, .sharedTemplateHashListpack:
            return try HashTemplate.hash(of: type, from: &self)
        case .bitmap: return try bitmap()
        case .expiringSet, .expiringSetListpack: return try expiringSet(type)
        case .rateLimiter: throw try skipRateLimiter()
        case .array: throw try skipArray()
        case .keyMetadata: throw .unsupported("keys with metadata of a module")
        }
    }

    /// The id has nine characters of six bits each, then ten bits of version.
    static func moduleTypeName(_ id: UInt64) -> String {
        let alphabet: [Character] = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_")
        return String((0..<9).map { (index: Int) in alphabet[Int(id >> (58 - 6 * index) & 0x3F)] })
    }

    // MARK: Lists and sets

    mutating func strings(count: Int) throws(RDBError) -> RDBStrings {
        var strings: RDBStrings = RDBStrings()
        for _ in 0..<count { try append(string(), to: &strings) }
        return strings
    }

    mutating func strings(in type: (some PackedList).Type) throws(RDBError) -> RDBStrings {
        var strings: RDBStrings = RDBStrings()
        try appendAll(in: type, to: &strings)
        return strings
    }

    private mutating func appendAll<List: PackedList>(in _: List.Type, to strings: inout RDBStrings) throws(RDBError) {
        var list: List = try List(blob())
        while let string = try list.next() { try append(string, to: &strings) }
    }

    /// The nodes of the first version are ziplists. In the second a node is one large element (1) or a listpack (2).
    private mutating func quicklist(_ type: RDBType) throws(RDBError) -> RDBStrings {
        var strings: RDBStrings = RDBStrings()
        for _ in 0..<(try count()) {
            switch type == .quicklist ? nil : try number() {
            case nil: try appendAll(in: Ziplist.self, to: &strings)
            case 1: try append(string(), to: &strings)
            case 2: try appendAll(in: Listpack.self, to: &strings)
            default: throw .damaged("a list node has an unknown encoding")
            }
        }
        return strings
    }

    // MARK: Sorted sets

    private mutating func sortedSet(_ type: RDBType) throws(RDBError) -> RDBValue {
        var (members, scores): (RDBStrings, [Double]) = (RDBStrings(), [])
        for _ in 0..<(try count()) {
            try append(string(), to: &members)
            try append(score: type == .sortedSet ? Double(bitPattern: input.littleEndian(UInt64.self)) : textScore(), to: &scores)
        }
        return .sortedSet(members: members, scores: scores)
    }

    private mutating func sortedSet<List: PackedList>(in _: List.Type) throws(RDBError) -> RDBValue {
        var (members, scores): (RDBStrings, [Double]) = (RDBStrings(), [])
        var list: List = try List(blob())
        while let member = try list.next() {
            try append(member, to: &members)
            try append(score: list.required().score(), to: &scores)
        }
        return .sortedSet(members: members, scores: scores)
    }

    private mutating func textScore() throws(RDBError) -> Double {
        switch try input.byte() {
        case 253: return .nan
        case 254: return .infinity
        case 255: return -.infinity
        case let count: return try RawString.bytes(input.bytes(Int(count))).score()
        }
    }

    private mutating func append(score: Double, to scores: inout [Double]) throws(RDBError) {
        guard !score.isNaN else { throw .damaged("a score is not a number") }
        try charge(MemoryLayout<Double>.size)
        scores.append(score)
    }
}
