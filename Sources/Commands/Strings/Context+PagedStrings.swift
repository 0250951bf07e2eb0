import TorcBase
import TorcEngine
import TorcModel
import TorcRedis

/// Reads and writes parts of a string, whether it is plain, paged or missing.
extension Context {
    /// A caller that cannot become a long command leaves a longer string plain.
    private static let convertedAtOnceMax: Int = 8 * bytesAtOnceMax

    /// - Precondition: the range is within the string.
    @inline(__always)
    func withBytes<Result>(of entry: DraftEntry, in range: Range<Int>, _ body: (Bytes) -> Result) throws(RedisFault) -> Result {
        guard entry.isPagedString else { return body(Bytes(rebasing: entry.bytes[range])) }
        return try copy(of: entry, in: range).withUnsafeBytes(body)
    }

    /// The whole value, which stays valid until the string is changed.
    func bytes(of entry: DraftEntry) throws(RedisFault) -> Bytes {
        entry.isPagedString ? try withBytes(of: entry, in: 0..<entry.stringCount) { joined($0) } : entry.bytes
    }

    func copy(of entry: DraftEntry, in range: Range<Int>) throws(RedisFault) -> [UInt8] {
        try expect(copyOf: range.count)
        var bytes: [UInt8] = []
        bytes.reserveCapacity(range.count)
        try forEachPiece(of: entry, in: range) { piece, _ in
            bytes.append(contentsOf: piece)
            return true
        }
        // Only a guess can have fewer.
        bytes.append(contentsOf: repeatElement(0, count: range.count - bytes.count))
        return bytes
    }

    /// Shows the range piece by piece, each with its offset in the string, until `body` returns false.
    func forEachPiece(
        of entry: DraftEntry, in range: Range<Int>, _ body: (_ piece: Bytes, _ offset: Int) -> Bool
    ) throws(RedisFault) {
        func visit(_ piece: Bytes, at offset: Int) throws(RedisFault) -> Bool {
            try spend(bytes: piece.count)
            return body(piece, offset)
        }
        guard entry.isPagedString else {
            for start in stride(from: range.lowerBound, to: range.upperBound, by: Limits.largeValueBytes) {
                let end: Int = min(start + Limits.largeValueBytes, range.upperBound)
                guard try visit(Bytes(rebasing: entry.bytes[start..<end]), at: start) else { return }
            }
            return
        }
        guard try pagedString(entry).forEachPiece(in: range, visit) || draft.isGuess else { throw .damaged }
    }

    /// Overwrites a string from `offset` on, and fills a gap before that with zeros. A long string gets pages first.
    func overwrite(_ entry: DraftEntry, at offset: Int, with piece: Bytes) throws(RedisFault) {
        let (before, end): (Int, Int) = (entry.stringCount, offset + piece.count)
        let after: Int = max(before, end)
        try admit(stringOf: end)
        let isPartial: Bool = !piece.isEmpty && piece.count < after
        let converts: Bool =
            !entry.isPagedString && isPartial && after > draft.plainStringBytesMax
            && (view != nil || after <= Self.convertedAtOnceMax)
        let written: Int = entry.isPagedString ? end - min(offset, before) : after
        try expect(copyOf: written)
        if !entry.isThere { draft.note(.new, of: entry) }
        if entry.isPagedString || converts {
            var string: PagedString = try converts ? PagedString(converting: entry, in: draft) : pagedString(entry)
            guard string.write(piece, at: offset) || draft.isGuess else { throw .damaged }
            try spend(bytes: written + PagedString.pageBytes)
        } else {
            let bytes: UnsafeMutableRawBufferPointer = draft.edit(entry, as: .plain, count: after)
            bytes[before...].initializeMemory(as: UInt8.self, repeating: 0)
            UnsafeMutableRawBufferPointer(rebasing: bytes[offset...]).copyMemory(from: piece)
            try spend(bytes: after)
        }
    }

    private func pagedString(_ entry: DraftEntry) throws(RedisFault) -> PagedString {
        guard let string = PagedString(entry, in: draft) else { throw .damaged }
        return string
    }
}
