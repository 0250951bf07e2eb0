/// Reads what of a client's command lies whole in what has come, a byte or a word at a time, without a copy and without
/// faults: where it finds something else it says so, and `RESPReader` tells what it is.
package struct RESPScanner {
    package enum Name { case get, set }

    package let bytes: UnsafeRawBufferPointer
    package var position: Int

    package init(bytes: UnsafeRawBufferPointer, position: Int) { (self.bytes, self.position) = (bytes, position) }

    // Bytes as words, the first in the lowest place.
    private static let getHead: UInt64 = 0x0A0D_3324_0A0D_322A  // *2, $3, with their lines' ends
    private static let setHead: UInt64 = 0x0A0D_3324_0A0D_332A  // *3, $3
    private static let get: UInt32 = 0x0D74_6567  // get and CR
    private static let set: UInt32 = 0x0D74_6573
    private static let lowercase: UInt32 = 0x0020_2020
    private static let lineEnd: UInt16 = 0x0A0D

    /// `*2` or `*3`, `$3` and three letters, with their lines' ends.
    @inline(__always)
    package mutating func name() -> Name? {
        guard bytes.count - position >= 13, bytes[position + 12] == UInt8(ascii: "\n") else { return nil }
        let head: UInt64 = word(at: position)
        let letters: UInt32 = word(at: position + 8) | Self.lowercase
        position += 13
        if head == Self.getHead, letters == Self.get { return .get }
        if head == Self.setHead, letters == Self.set { return .set }
        return nil
    }

    /// `$`, a length of at most seven digits, and so many bytes, with their lines' ends.
    @inline(__always)
    package mutating func bulk(max: Int) -> Range<Int>? {
        let count = bytes.count
        guard count - position >= 6, bytes[position] == UInt8(ascii: "$") else { return nil }
        var index = position + 1
        let digitsEnd = Swift.min(index + 7, count - 4)
        var length = 0
        while index < digitsEnd, case let digit = bytes[index] &- UInt8(ascii: "0"), digit <= 9 {
            length = length &* 10 &+ Int(digit)
            index += 1
            // Nothing follows a zero that leads.
            if length == 0 { break }
        }
        guard index > position + 1, length <= max, count - index >= length + 4, endsLine(at: index),
            endsLine(at: index + 2 + length)
        else { return nil }
        position = index + length + 4
        return Range(uncheckedBounds: (index + 2, index + 2 + length))
    }

    /// `*` and a count from 1 to 99, with their line's end.
    package mutating func count() -> Int? {
        guard bytes.count - position >= 5, bytes[position] == UInt8(ascii: "*") else { return nil }
        let (first, second) = (Int(bytes[position + 1] &- UInt8(ascii: "0")), Int(bytes[position + 2] &- UInt8(ascii: "0")))
        let (count, digits) = second <= 9 ? (10 * first + second, 2) : (first, 1)
        guard (1...9).contains(first), endsLine(at: position + 1 + digits) else { return nil }
        position += digits + 3
        return count
    }

    /// `*` and a count of at most six digits, with their line's end.
    mutating func longCount() -> Int? {
        guard position < bytes.count, bytes[position] == UInt8(ascii: "*") else { return nil }
        var (index, count): (Int, Int) = (position + 1, 0)
        while index < min(position + 7, bytes.count), case let digit = bytes[index] &- UInt8(ascii: "0"), digit <= 9 {
            (index, count) = (index + 1, 10 * count + Int(digit))
            if count == 0 { return nil }
        }
        guard count > 0, bytes.count - index >= 2, endsLine(at: index) else { return nil }
        position = index + 2
        return count
    }

    /// A whole command.
    /// - Returns: of how many words it has written the places.
    package mutating func command(into words: UnsafeMutableBufferPointer<Range<Int32>>, bulkMax: Int) -> Int? {
        guard let count = count(), count <= words.count else { return nil }
        for index in 0..<count {
            guard let word = bulk(max: bulkMax) else { return nil }
            words.initializeElement(at: index, to: Int32(word.lowerBound)..<Int32(word.upperBound))
        }
        return count
    }

    /// - Precondition: there are two bytes at `index`.
    private func endsLine(at index: Int) -> Bool { word(at: index) as UInt16 == Self.lineEnd }

    /// - Precondition: there are so many bytes at `index`.
    private func word<Word: FixedWidthInteger & BitwiseCopyable>(at index: Int) -> Word {
        Word(littleEndian: bytes.loadUnaligned(fromByteOffset: index, as: Word.self))
    }
}

extension UnsafeRawBufferPointer {
    /// Shows the arguments and the bytes of the command at `start`.
    /// - Returns: nil if it is incomplete, or has too many or too long arguments.
    @inline(__always)
    package func withCommand<Result>(
        at start: Int, bulkBytesMax: Int, _ body: (UnsafeBufferPointer<UnsafeRawBufferPointer>, UnsafeRawBufferPointer) -> Result
    ) -> Result? {
        var scanner: RESPScanner = RESPScanner(bytes: self, position: start)
        // More would not be on the stack.
        guard let count = scanner.count(), count <= CommandView.argumentCountMax else { return nil }
        return withUnsafeTemporaryAllocation(of: UnsafeRawBufferPointer.self, capacity: 64) { arguments in
            for index in 0..<count {
                guard let range = scanner.bulk(max: bulkBytesMax) else { return nil }
                arguments.initializeElement(at: index, to: UnsafeRawBufferPointer(rebasing: self[range]))
            }
            return body(
                UnsafeBufferPointer(rebasing: arguments[..<count]),
                UnsafeRawBufferPointer(rebasing: self[start..<scanner.position]))
        }
    }

    /// The same for a command with any number of arguments, which may not fit on the stack.
    package func withLongCommand<Result>(
        at start: Int, bulkBytesMax: Int, _ body: (UnsafeBufferPointer<UnsafeRawBufferPointer>, UnsafeRawBufferPointer) -> Result
    ) -> Result? {
        var scanner: RESPScanner = RESPScanner(bytes: self, position: start)
        // An argument takes at least six bytes.
        guard let count = scanner.longCount(), count <= (self.count - scanner.position) / 6 else { return nil }
        return withUnsafeTemporaryAllocation(of: UnsafeRawBufferPointer.self, capacity: count) { arguments in
            for index in 0..<count {
                guard let range = scanner.bulk(max: bulkBytesMax) else { return nil }
                arguments.initializeElement(at: index, to: UnsafeRawBufferPointer(rebasing: self[range]))
            }
            return body(UnsafeBufferPointer(arguments), UnsafeRawBufferPointer(rebasing: self[start..<scanner.position]))
        }
    }
}
