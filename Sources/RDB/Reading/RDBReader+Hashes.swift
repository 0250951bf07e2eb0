/// Redis keeps a hash in an encoding with expiry times after its last one was removed, so only an actual time is refused.
extension RDBReader {
    private static var fieldExpiry: RDBError { .unsupported("hash fields with an expiry") }

    mutating func hash(in type: (some PackedList).Type) throws(RDBError) -> RDBValue {
        let strings: RDBStrings = try strings(in: type)
        guard strings.count.isMultiple(of: 2) else { throw .damaged("a hash field has no value") }
        return .hash(strings)
    }

    /// Redis puts the time before each field, with 0 for none. Valkey puts it after the value, with -1 for none.
    mutating func expiringHash(_ type: RDBType) throws(RDBError) -> RDBValue {
        if type == .expiringHash { try skipEarliestExpiry() }
        var strings: RDBStrings = RDBStrings()
        for _ in 0..<(try count()) {
            if !version.isValkey, try number() != 0 { throw Self.fieldExpiry }
            for _ in 0..<2 { try append(string(), to: &strings) }
            if version.isValkey, try input.littleEndian(Int64.self) != -1 { throw Self.fieldExpiry }
        }
        return .hash(strings)
    }

    /// The listpack has triples of field, value and time, with 0 for none.
    mutating func expiringHashListpack(_ type: RDBType) throws(RDBError) -> RDBValue {
        if type == .expiringHashListpack { try skipEarliestExpiry() }
        var strings: RDBStrings = RDBStrings()
        var list: Listpack = try Listpack(blob())
        while let field = try list.next() {
            try append(field, to: &strings)
            try append(list.required(), to: &strings)
            guard try list.integer() == 0 else { throw Self.fieldExpiry }
        }
        return .hash(strings)
    }

    private mutating func skipEarliestExpiry() throws(RDBError) { try input.skip(8) }
}
