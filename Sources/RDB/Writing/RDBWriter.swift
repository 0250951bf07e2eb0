/// Encodes values for `RDBVersion.written`. It uses the plain encoding of each type, without compression: Redis chooses its own
/// encoding when it loads a value, and equal input gives equal bytes.
struct RDBWriter {
    /// Room behind a string for what ends a payload, so that a large string is not copied again.
    private static let slackBytes: Int = 32

    var bytes: [UInt8] = []

    /// Writes the type, then the value.
    mutating func write(_ value: RDBValue) {
        switch value {
        case .string(let string):
            bytes.reserveCapacity(bytes.count + string.count + Self.slackBytes)
            write(type: .string)
            write(string: string)
        case .list(let elements): write(elements, as: .list, count: elements.count)
        case .set(let members): write(members, as: .set, count: members.count)
        case .hash(let pairs): write(pairs, as: .hash, count: pairs.count / 2)
        case .expiringHash(let pairs, let expiries): write(pairs: pairs, expiries: expiries)
        case .sortedSet(let members, let scores): write(members: members, scores: scores)
        case .stream(let stream): write(stream: stream)
        }
    }

    mutating func write(type: RDBType) { bytes.append(type.rawValue) }

    mutating func write(count: Int) { write(number: UInt64(count)) }

    mutating func write(number: UInt64) {
        if number < 1 << 6 {
            bytes.append(UInt8(number))
        } else if number < 1 << 14 {
            bytes.append(bigEndian: 0x4000 | UInt16(number))
        } else if let short = UInt32(exactly: number) {
            bytes.append(0x80)
            bytes.append(bigEndian: short)
        } else {
            bytes.append(0x81)
            bytes.append(bigEndian: number)
        }
    }

    mutating func write(string: [UInt8]) { string.withUnsafeBytes { write(buffer: $0) } }

    private mutating func write(buffer: UnsafeRawBufferPointer) {
        write(count: buffer.count)
        bytes.append(buffer: buffer)
    }

    private mutating func write(_ strings: RDBStrings, as type: RDBType, count: Int) {
        write(type: type)
        write(count: count)
        strings.withView { for string in $0 { write(buffer: string) } }
    }

    /// Needs `RDBVersion.withFieldExpiry`.
    private mutating func write(pairs: RDBStrings, expiries: [UInt64]) {
        let earliest: UInt64 = expiries.lazy.filter { $0 != 0 }.min() ?? 0
        write(type: .expiringHash)
        bytes.append(littleEndian: earliest)
        write(count: expiries.count)
        pairs.withView { pairs in
            for (index, expiry) in expiries.enumerated() {
                write(number: expiry == 0 ? 0 : expiry - earliest + 1)
                write(buffer: pairs[2 * index])
                write(buffer: pairs[2 * index + 1])
            }
        }
    }

    /// Valkey's encoding of a hash whose fields expire.
    mutating func write(valkeyPairs pairs: RDBStrings, expiries: [UInt64]) {
        write(type: .earlyExpiringHash)
        write(count: expiries.count)
        pairs.withView { pairs in
            for (index, expiry) in expiries.enumerated() {
                write(buffer: pairs[2 * index])
                write(buffer: pairs[2 * index + 1])
                bytes.append(littleEndian: expiry == 0 ? .max : expiry)
            }
        }
    }

    private mutating func write(members: RDBStrings, scores: [Double]) {
        write(type: .sortedSet)
        write(count: scores.count)
        members.withView { members in
            for (member, score) in zip(members, scores) {
                write(buffer: member)
                bytes.append(littleEndian: score.bitPattern)
            }
        }
    }
}
