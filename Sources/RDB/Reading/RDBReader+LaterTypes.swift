import TorcBase

/// The types of Redis 8.8 and 8.12, and of Valkey 9.2, that Torc does not have. It converts what it can, and passes over the rest.
extension RDBReader {
    /// The length in bytes, then the bits that are set.
    mutating func bitmap() throws(RDBError) -> RDBValue {
        let count: UInt64 = try number()
        let bits: UnsafeRawBufferPointer = try blob()
        guard count <= Limits.valueBytesMax else { throw .skipped("bitmaps of more than 2^30 bits") }
        try charge(Int(count))
        return .string(try RoaringBitmap.string(of: bits, count: Int(count)))
    }

    /// The earliest time, then each member with its own, or 0 for none. A set keeps this encoding after its last expiry is removed.
    mutating func expiringSet(_ type: RDBType) throws(RDBError) -> RDBValue {
        try input.skip(8)
        var (members, expires): (RDBStrings, Bool) = (RDBStrings(), false)
        if type == .expiringSetListpack {
            var list: Listpack = try Listpack(blob())
            while let member = try list.next() {
                try append(member, to: &members)
                if try list.integer() != 0 { expires = true }
            }
        } else {
            for _ in 0..<(try count()) {
                if try number() != 0 { expires = true }
                try append(string(), to: &members)
            }
        }
        guard !expires else { throw .skipped("sets whose members expire (SPERSIST at the source makes them plain sets)") }
        return .set(members)
    }

    mutating func skipRateLimiter() throws(RDBError) -> RDBError {
        _ = try number()
        return .skipped("the rate limiters of GCRA")
    }

    /// A count of paths; each has its name, a count of fields, and those with their values.
    mutating func skipPathHash() throws(RDBError) -> RDBError {
        for _ in 0..<(try count()) {
            _ = try string()
            for _ in 0..<(try 2 * count()) { _ = try string() }
        }
        return .skipped("path hashes")
    }

    /// A count, an optional insertion point, and an index, a tag and a value for each element.
    mutating func skipArray() throws(RDBError) -> RDBError {
        let count: Int = try count()
        if try number() != 0 { _ = try number() }
        for _ in 0..<count {
            _ = try number()
            switch try number() {
            case 0, 3: _ = try string()
            case 1, 2: try input.skip(8)
            default: throw .damaged("an array has an unknown element")
            }
        }
        return .skipped("arrays")
    }
}
