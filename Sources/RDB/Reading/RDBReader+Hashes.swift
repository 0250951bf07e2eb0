/// Redis keeps a hash in an encoding with expiry times after its last one was removed. Such a hash is decoded as a plain one.
extension RDBReader {
    private static var invalidExpiry: RDBError { .damaged("a hash field has an invalid expiry") }

    mutating func hash(in type: (some PackedList).Type) throws(RDBError) -> RDBValue {
        let strings: RDBStrings = try strings(in: type)
        guard strings.count.isMultiple(of: 2) else { throw .damaged("a hash field has no value") }
        return .hash(strings)
    }

    /// Redis puts the time before each field, with 0 for none; its later encoding counts from the earliest time, which is 1.
    /// Valkey puts the time after the value, with -1 for none.
    mutating func expiringHash(_ type: RDBType) throws(RDBError) -> RDBValue {
        let base: UInt64 = type == .expiringHash ? try input.littleEndian(UInt64.self) &- 1 : 0
        var (strings, expiries): (RDBStrings, [UInt64]) = (RDBStrings(), [])
        for _ in 0..<(try count()) {
            var expiry: UInt64 = 0
            if !version.isValkey, case let offset = try number(), offset != 0 { expiry = max(base &+ offset, 1) }
            for _ in 0..<2 { try append(string(), to: &strings) }
            if version.isValkey, case let time = try input.littleEndian(UInt64.self), time != .max { expiry = max(time, 1) }
            try append(expiry: expiry, to: &expiries)
        }
        return Self.hash(strings, expiries)
    }

    /// The listpack has triples of field, value and time, with 0 for none.
    mutating func expiringHashListpack(_ type: RDBType) throws(RDBError) -> RDBValue {
        // The earliest time.
        if type == .expiringHashListpack { try input.skip(8) }
        var (strings, expiries): (RDBStrings, [UInt64]) = (RDBStrings(), [])
        var list: Listpack = try Listpack(blob())
        while let field = try list.next() {
            try append(field, to: &strings)
            try append(list.required(), to: &strings)
            try append(expiry: UInt64(truncatingIfNeeded: list.integer()), to: &expiries)
        }
        return Self.hash(strings, expiries)
    }

    private mutating func append(expiry: UInt64, to expiries: inout [UInt64]) throws(RDBError) {
        guard expiry <= Int64.max else { throw Self.invalidExpiry }
        try charge(MemoryLayout<UInt64>.size)
        expiries.append(expiry)
    }

    private static func hash(_ strings: RDBStrings, _ expiries: [UInt64]) -> RDBValue {
        expiries.allSatisfy { $0 == 0 } ? .hash(strings) : .expiringHash(strings, expiries: expiries)
    }
}
