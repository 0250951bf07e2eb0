import TorcBase
import TorcRequests

/// The commands of one Redis client, in order, from the pieces in which its bytes come: arrays of bulk strings, and
/// inline commands.
///
/// Invariants: every byte is looked at twice at the most but for a line whose end has not come; nothing is allocated for a length
/// before its bytes are there.
///
/// ```
///            *N                       $L                    L bytes, CRLF
/// between ───────▶ array, next a length ───▶ array, next a bulk ───────────▶ array, one fewer ─▶ … ─▶ between
///    └── a line ──▶ between                         any fault ──▶ closed
/// ```
///
/// A word over the limit is a fault that closes nothing, as far as it is one that Redis would take: client libraries write
/// a command whole before they read, and would never see the answer. It is passed over, and its command refused.
package final class RESPReader: PlainCommandReader {
    private struct PartialArray {
        /// Of the first byte of the command, relative to `start`.
        var words: [Range<Int>] = []
        var missing: Int
        /// The length of the bulk that comes next.
        var bulk: Int?
        /// Nil: it is no large one, or nothing of it has come.
        var gathering: LargeWordReader?
        var large: [RESPCommand.LargeWord] = []
        /// What `large` took of the input.
        var largeBytes: Int = 0
        var size = 0
        /// Of a word that was too large, or one too many: why the command is none. Words from there on are passed over.
        var refusal: RESPFault?

        var isLarge: Bool { bulk.map { $0 >= RESPReader.largeBytesMin || refusal != nil } ?? false }

        /// How many bytes of a large bulk are still to come.
        var missingOfLarge: Int {
            guard let bulk, isLarge else { return 0 }
            return gathering?.missing ?? bulk + 2
        }

        /// Takes no more than are missing; returns how many.
        mutating func takeLarge(_ bytes: UnsafeRawBufferPointer) -> Int {
            let count = min(missingOfLarge, bytes.count)
            guard count > 0, let bulk else { return 0 }
            let gathering = gathering ?? LargeWordReader(count: bulk, isKept: refusal == nil)
            gathering.take(UnsafeRawBufferPointer(rebasing: bytes[..<count]))
            self.gathering = gathering
            return count
        }
    }

    /// As Redis: of a line that is a command, or a length.
    private static let lineBytesMax = 64 * 1024
    /// A word that has so many is gathered in memory of its own, and never copied.
    static let largeBytesMin = Limits.largeValueBytes
    /// Their places are on the stack.
    private static let peekedWordsMax = 128
    /// Each word takes 24 bytes of memory beside its own.
    static let wordsMax = 16 * 1_024 * 1_024
    /// A word of up to so many times the limit is passed over, but none above 512 MiB, Redis's own limit.
    private static let overLimitMax = 32

    let bulkBytesMax: Int
    let commandBytesMax: Int
    private var input = InputBuffer()
    /// How far the command that is being read has been looked at.
    private var position = 0
    private var array: PartialArray?
    package private(set) var isClosed = false
    /// Its client has not logged in: as Redis it waits only for a few short words.
    package var isOfGuest = false
    private static let guestMax = (words: 10, bytes: 16 * 1024)

    /// - Parameters:
    ///   - bulkBytesMax: of one word.
    ///   - commandBytesMax: of all words of a command.
    package init(bulkBytesMax: Int = Limits.valueBytesMax, commandBytesMax: Int = Limits.procedureBytesMax) {
        self.bulkBytesMax = bulkBytesMax
        self.commandBytesMax = commandBytesMax
    }

    /// Bytes that wait: for the rest of their command, or for `next` to be called.
    package var pendingBytes: Int { input.pendingBytes + largeBytes }

    /// Memory that it has for bytes to come.
    package var freeBytes: Int { input.bytes.capacity - input.bytes.count }

    private var largeBytes: Int {
        guard let array else { return 0 }
        return array.largeBytes + (array.gathering?.bytesKept ?? 0)
    }

    package func append(_ piece: UnsafeRawBufferPointer) {
        guard !isClosed else { return }
        // What waits in the input comes first.
        let taken = position == input.bytes.count ? array?.takeLarge(piece) ?? 0 : 0
        guard taken < piece.count else { return }
        position -= input.append(UnsafeRawBufferPointer(rebasing: piece[taken...]))
    }

    /// Drops what has come and was not handed out.
    package func removeAll() {
        input.removeAll()
        position = 0
        array = nil
    }

    package func append(_ piece: [UInt8]) { piece.withUnsafeBytes { append($0) } }

    /// The next command; nil when more bytes are needed. After an error nothing follows.
    package func next() throws(RESPFault) -> RESPCommand? {
        guard !isClosed else { return nil }
        do throws(RESPFault) {
            return try read()
        } catch {
            if error.consequence != .none {
                isClosed = true
                removeAll()
            }
            throw error
        }
    }

    /// Where the next command begins; nil: one is being read.
    var nextStart: Int? { array == nil && !isClosed ? input.start : nil }

    package func plain(after last: PlainCommand?, in bytes: UnsafeRawBufferPointer) -> PlainCommand? {
        guard let start = nextStart else { return nil }
        return PlainCommand(resp: bytes, from: last?.end ?? start, bulkBytesMax: min(bulkBytesMax, Self.largeBytesMin - 1))
    }

    package func isNext(_ command: PlainCommand) -> Bool { command.start == nextStart }

    package func withBytes<R>(_ body: (UnsafeRawBufferPointer) throws -> R) rethrows -> R {
        try input.bytes.withUnsafeBytes(body)
    }

    package func skip(_ command: PlainCommand) {
        input.start = command.end
        position = command.end
    }

    private func read() throws(RESPFault) -> RESPCommand? {
        while true {
            if array != nil {
                guard try readArray() else { return nil }
                return try finish()
            }
            guard input.start < input.bytes.count else { return nil }
            position = input.start
            if let command = readWhole() {
                if HTTPLine.isName(command.slice(0)) { throw .http }
                return command
            }
            if input.bytes[input.start] == UInt8(ascii: "*") {
                guard let end = try headerEnd(orFault: "mbulk count string") else { return nil }
                let count = try takeLength("multibulk", to: end)
                guard count <= Self.wordsMax else {
                    throw RESPFault("invalid multibulk length" + (count <= Int32.max ? ": over \(Self.wordsMax) words" : ""))
                }
                guard !isOfGuest || count <= Self.guestMax.words else { throw RESPFault("unauthenticated multibulk length") }
                if count > 0 { array = PartialArray(missing: count) } else { input.start = position }
            } else {
                guard let line = try readLine(orFault: "inline request") else { return nil }
                let words = try RESPInline.split(input.bytes[line])
                input.start = position
                if HTTPLine.isCommand(words) { throw .http }
                if !words.isEmpty { return RESPCommand(words) }
            }
        }
    }

    /// A command of a few short words that has come whole, as most have.
    private func readWhole() -> RESPCommand? {
        var found: (command: RESPCommand, size: Int)?
        _ = peek(behind: 0, countMax: 1) {
            found = ($0, $1)
            return true
        }
        skip(bytes: found?.size ?? 0)
        return found?.command
    }

    /// Goes on behind commands that `peek` has shown.
    package func skip(bytes: Int) {
        input.start += bytes
        position = input.start
    }

    /// Shows such commands, from so many bytes behind the last one that was handed out, and how many bytes each has. They are copied
    /// together.
    /// - Parameter take: returns whether it wants the next.
    /// - Returns: whether there were some, and it wants more.
    @inline(__always)
    package func peek(behind offset: Int, countMax: Int, _ take: (RESPCommand, _ size: Int) -> Bool) -> Bool {
        guard let start = nextStart.map({ $0 + offset }) else { return false }
        return withBytes { all in
            var scanner = RESPScanner(bytes: UnsafeRawBufferPointer(rebasing: all[start...].prefix(commandBytesMax)), position: 0)
            return withUnsafeTemporaryAllocation(of: Range<Int32>.self, capacity: Self.peekedWordsMax) { words in
                withUnsafeTemporaryAllocation(of: (words: Int, bytes: Int).self, capacity: countMax) { ends in
                    var (count, end) = (0, (words: 0, bytes: 0))
                    while count < countMax, end.bytes < Self.largeBytesMin,
                        let more = scanner.command(
                            into: .init(rebasing: words[end.words...]), bulkMax: min(bulkBytesMax, Self.largeBytesMin - 1))
                    {
                        end = (end.words + more, scanner.position)
                        ends.initializeElement(at: count, to: end)
                        count += 1
                    }
                    guard count > 0 else { return false }
                    let places = words[..<end.words].lazy.map { Int($0.lowerBound)..<Int($0.upperBound) }
                    let whole = RESPCommand(UnsafeRawBufferPointer(rebasing: scanner.bytes[..<end.bytes]), words: places)
                    end = (0, 0)
                    for next in ends[..<count] {
                        guard take(whole.part(end.words..<next.words), next.bytes - end.bytes) else { return false }
                        end = next
                    }
                    return true
                }
            }
        }
    }

    /// - Returns: whether all its words are there.
    private func readArray() throws(RESPFault) -> Bool {
        while let missing = array?.missing, missing > 0 {
            if array?.bulk == nil {
                let length = try readBulkLength()
                array?.bulk = length
            }
            guard let length = array?.bulk else { return false }
            if array?.isLarge == true {
                guard try readLarge() else { return false }
                continue
            }
            guard input.bytes.count - position >= length + 2 else { return false }
            let end = position + length
            guard input.bytes[end] == UInt8(ascii: "\r"), input.bytes[end + 1] == UInt8(ascii: "\n") else {
                throw RESPFault("expected CRLF after a bulk string")
            }
            array?.words.append((position - input.start)..<(end - input.start))
            array?.missing = missing - 1
            array?.bulk = nil
            position = end + 2
        }
        return true
    }

    /// - Returns: whether all of it is there.
    private func readLarge() throws(RESPFault) -> Bool {
        let taken = input.bytes.withUnsafeBytes { array?.takeLarge(UnsafeRawBufferPointer(rebasing: $0[position...])) ?? 0 }
        input.remove(position..<position + taken)
        guard array?.missingOfLarge == 0, let word = array?.gathering else { return false }
        guard let large = word.finish() else { throw RESPFault("expected CRLF after a bulk string") }
        let number = array?.large.count ?? 0
        array?.words.append(RESPCommand.placeOfLarge(number))
        array?.large.append(large)
        array?.largeBytes += large.bytes.count + 2
        array?.gathering = nil
        array?.missing -= 1
        array?.bulk = nil
        return true
    }

    private func readBulkLength() throws(RESPFault) -> Int? {
        // As Redis, which waits for the line before it looks at its first byte.
        guard let end = try headerEnd(orFault: "bulk count string") else { return nil }
        guard input.bytes[position] == UInt8(ascii: "$") else {
            throw RESPFault(expectedDollarGot: input.bytes[position])
        }
        let length = try takeLength("bulk", to: end)
        guard length >= 0, length <= min(Self.overLimitMax * bulkBytesMax, Limits.procedureBytesMax) else {
            throw RESPFault("invalid bulk length")
        }
        array?.size += length
        guard !isOfGuest || array?.size ?? 0 <= Self.guestMax.bytes else { throw RESPFault("unauthenticated bulk length") }
        if length > bulkBytesMax {
            array?.refusal = RESPFault("value", of: length, over: bulkBytesMax)
        } else if let size = array?.size, size > commandBytesMax, array?.refusal == nil {
            array?.refusal = RESPFault("command", of: size, over: commandBytesMax)
        }
        return length
    }

    /// The end of a `*N` or `$N` that begins at `position`; nil: it has not come. As Redis: the next CR, and whatever
    /// byte follows it.
    private func headerEnd(orFault name: String) throws(RESPFault) -> Int? {
        if let end = input.bytes[position...].firstIndex(of: UInt8(ascii: "\r")), end + 1 < input.bytes.count { return end }
        guard input.bytes.count - position <= Self.lineBytesMax else { throw RESPFault("too big \(name)") }
        return nil
    }

    /// Reads the number of a header and goes on behind it.
    private func takeLength(_ name: String, to end: Int) throws(RESPFault) -> Int {
        guard let length = Self.integer(input.bytes[(position + 1)..<end]) else {
            throw RESPFault("invalid \(name) length")
        }
        position = end + 2
        return length
    }

    /// A line from `position` on, without its end, behind which it leaves `position`.
    private func readLine(orFault name: String) throws(RESPFault) -> Range<Int>? {
        guard let end = input.bytes[position...].firstIndex(of: UInt8(ascii: "\n")) else {
            if input.bytes.count - position > Self.lineBytesMax { throw RESPFault("too big \(name)") }
            return nil
        }
        guard end - position <= Self.lineBytesMax else { throw RESPFault("too big \(name)") }
        let begin = position
        position = end + 1
        return begin..<(end > begin && input.bytes[end - 1] == UInt8(ascii: "\r") ? end - 1 : end)
    }

    /// Decimal, as Redis reads a length: no sign but `-`, no leading zero, nothing else.
    private static func integer(_ text: ArraySlice<UInt8>) -> Int? {
        let isNegative = text.first == UInt8(ascii: "-")
        let digits = isNegative ? text.dropFirst() : text
        guard let first = digits.first, first != UInt8(ascii: "0") || text.count == 1 else { return nil }
        var number = 0
        for byte in digits {
            guard (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) else { return nil }
            let digit = Int(byte - UInt8(ascii: "0"))
            let (product, isTooLarge) = number.multipliedReportingOverflow(by: 10)
            // Downwards where it is negative: the lowest number has no counterpart.
            let (sum, isTooMuch) = product.addingReportingOverflow(isNegative ? -digit : digit)
            guard !isTooLarge, !isTooMuch else { return nil }
            number = sum
        }
        return number
    }

    private func finish() throws(RESPFault) -> RESPCommand {
        let command = withBytes {
            RESPCommand(
                UnsafeRawBufferPointer(rebasing: $0[input.start..<position]), words: array?.words ?? [], large: array?.large ?? []
            )
        }
        let refusal = array?.refusal
        array = nil
        input.start = position
        if let refusal { throw refusal }
        if HTTPLine.isName(command.slice(0)) { throw .http }
        return command
    }
}
