import TorcProtocol

/// A command, encoded in RESP.
package struct RedisRequest: Equatable {
    package let bytes: [UInt8]

    package init(words: [[UInt8]]) {
        var writer: RESPWriter = RESPWriter(.two)
        writer.output.bytes.reserveCapacity(words.reduce(32) { $0 + $1.count + 16 })
        writer.array(words.count)
        for word in words { word.withUnsafeBytes { writer.bulk($0) } }
        bytes = writer.output.bytes
    }

    /// - Parameter name: split at its blanks.
    package init(_ name: String, _ arguments: [UInt8]...) {
        self.init(words: name.utf8.split(separator: 0x20).map(Array.init) + arguments)
    }
}

/// An argument of a command.
package func word(_ value: some LosslessStringConvertible) -> [UInt8] { Array(String(value).utf8) }

extension String {
    /// The text of an argument.
    package init(word: [UInt8]) { self.init(decoding: word, as: UTF8.self) }
}
