import TorcBase

extension ByteWriter {
    package mutating func write(kind: UInt8, _ first: some WireFormat) {
        write(kind)
        write(first)
    }

    package mutating func write(keys: [[UInt8]]) {
        write(UInt32(keys.count))
        for key in keys { write(key) }
    }

    package mutating func write(_ key: [UInt8]?) {
        write(key != nil)
        if let key { write(key) }
    }
}

extension ByteReader {
    package mutating func readKeys() throws(DecodeError) -> [[UInt8]] {
        var keys: [[UInt8]] = []
        for _ in 0..<(try readCount(elementBytesMin: 4)) { keys.append(try readBytes(max: Limits.nameBytesMax)) }
        return keys
    }

    package mutating func readOptionalKey() throws(DecodeError) -> [UInt8]? {
        try readBool() ? try readBytes(max: Limits.nameBytesMax) : nil
    }
}
