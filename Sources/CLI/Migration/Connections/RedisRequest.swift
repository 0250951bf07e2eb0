/// A command, encoded in RESP.
struct RedisRequest: Equatable {
    private(set) var bytes: [UInt8] = []

    init(words: [[UInt8]]) {
        bytes.reserveCapacity(words.reduce(16) { $0 + $1.count + 16 })
        appendHeader("*", words.count)
        for word in words {
            appendHeader("$", word.count)
            bytes += word
            appendLineEnd()
        }
    }

    /// - Parameter name: split at its blanks.
    init(_ name: String, _ arguments: [UInt8]...) {
        self.init(words: name.utf8.split(separator: 0x20).map(Array.init) + arguments)
    }

    private mutating func appendHeader(_ kind: Unicode.Scalar, _ count: Int) {
        bytes.append(UInt8(ascii: kind))
        bytes += String(count).utf8
        appendLineEnd()
    }

    private mutating func appendLineEnd() {
        bytes.append(0x0D)
        bytes.append(0x0A)
    }
}

/// An argument of a command.
func word(_ value: some LosslessStringConvertible) -> [UInt8] { Array(String(value).utf8) }
