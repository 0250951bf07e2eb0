import Glibc
import TorcBase

/// The lines of standard input, without their ends.
package struct InputLines {
    private var hasBegun: Bool = false
    private var buffer: [UInt8] = []
    /// Nothing before it is an end of line.
    private var searched = 0
    private var isAtEnd = false

    package init() {}

    /// The next line; nil after the last one.
    package mutating func next() -> [UInt8]? {
        if !exchange(&hasBegun, with: true) { decodeStart() }
        while true {
            if let end = buffer[searched...].firstIndex(of: 0x0A) {
                let line = Array(buffer[..<end])
                buffer.removeFirst(end + 1)
                searched = 0
                return line
            }
            searched = buffer.count
            if isAtEnd {
                defer { (buffer, searched) = ([], 0) }
                return buffer.isEmpty ? nil : buffer
            }
            fill()
        }
    }

    /// UTF-16 comes from a file, so it is read whole. Other input may be a dialogue, and is read line by line.
    private mutating func decodeStart() {
        while !isAtEnd, TextFile.isUTF16(buffer) || buffer.count < 3 && !buffer.contains(0x0A) { fill() }
        buffer = TextFile.utf8(of: buffer)
    }

    private mutating func fill() {
        withUnsafeTemporaryAllocation(byteCount: 65_536, alignment: 1) { memory in
            let count = read(STDIN_FILENO, memory.baseAddress, memory.count)
            if count < 0, errno == EINTR { return }
            isAtEnd = count <= 0
            buffer += memory[..<max(count, 0)]
        }
    }
}
