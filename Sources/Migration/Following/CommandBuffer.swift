import TorcConsole

/// Cuts the bytes of a replication stream into commands.
struct CommandBuffer {
    private var bytes: [UInt8] = []
    private var start: Int = 0

    /// The bytes that have not been taken.
    var count: Int { bytes.count - start }

    mutating func append(_ more: [UInt8]) {
        bytes.removeFirst(start)
        start = 0
        bytes += more
    }

    /// - Returns: the next command and its size, or nil if it has not arrived whole.
    mutating func next() throws(CLIError) -> (words: [[UInt8]], size: Int)? {
        var index: Int = start
        guard let count = try header("*", at: &index) else { return nil }
        var ranges: [Range<Int>] = []
        for _ in 0..<count {
            guard let length = try header("$", at: &index), length <= bytes.count - index - 2 else { return nil }
            ranges.append(index..<index + length)
            index += length + 2
        }
        defer { start = index }
        return (ranges.map { Array(bytes[$0]) }, index - start)
    }

    private func header(_ kind: Unicode.Scalar, at index: inout Int) throws(CLIError) -> Int? {
        guard let end = bytes[index...].firstIndex(of: 0x0A) else { return nil }
        guard bytes[index] == UInt8(ascii: kind),
            let number = Int(String(decoding: bytes[index + 1..<end].dropLast(), as: UTF8.self)), number >= 0
        else { throw .refused("the replication stream holds something that is not a command; import again without -follow") }
        index = end + 1
        return number
    }
}
