import TorcBase
import TorcModel

/// A long string whose bytes lie in pages, so that a partial write changes only the pages that it touches
/// (docs/design/collections.md#paged-strings). It is on disk: do not change the layout.
///
/// Its key has a bare `CollectionHead`, and `pageBytes` there is the string's length. Page `n` has the bytes from `n * pageBytes` on.
///
/// Invariants: every page but the last is full, and none is empty. A change of a page also changes the head, so the key's version
/// covers the whole value.
package struct PagedString {
    package typealias Bytes = UnsafeRawBufferPointer

    package static let pageBytes: Int = 8 << 10

    private let entry: DraftEntry
    private let draft: Draft
    private var head: CollectionHead
    private let id: CollectionID

    /// Nil if the entry is anything else, or its head is damaged.
    package init?(_ entry: DraftEntry, in draft: Draft) {
        guard entry.isPagedString, let head = entry.head, let id = head.id, head.pageBytes <= Limits.valueBytesMax else {
            return nil
        }
        (self.entry, self.draft, self.head, self.id) = (entry, draft, head, id)
    }

    /// Moves a plain or missing string into pages. The caller must make sure that it does not stay empty.
    package init(converting entry: DraftEntry, in draft: Draft) {
        (self.entry, self.draft, id) = (entry, draft, draft.newCollectionID(in: entry.slot))
        head = CollectionHead(.string, id: id)
        _ = write(entry.bytes, at: 0)
    }

    package var count: Int { Int(head.pageBytes) }

    // MARK: Reading

    /// Shows the range piece by piece, each with its offset in the string, until `body` returns false.
    /// - Returns: false if a page is missing or damaged. The later pages are still asked for, so that they can be fetched together.
    package func forEachPiece<Failure>(
        in range: Range<Int>, _ body: (_ piece: Bytes, _ offset: Int) throws(Failure) -> Bool
    ) throws(Failure) -> Bool {
        var isIntact: Bool = true
        for number in Self.pages(of: range) {
            let (start, bytes): (Int, Bytes) = (number * Self.pageBytes, page(number).bytes)
            isIntact = isIntact && bytes.count == length(ofPage: number)
            guard isIntact else { continue }
            let part: Range<Int> = range.clamped(to: start..<start + bytes.count)
            let piece: Bytes = Bytes(rebasing: bytes[(part.lowerBound - start)..<(part.upperBound - start)])
            guard try body(piece, part.lowerBound) else { break }
        }
        return isIntact
    }

    /// Nil if a page is missing or damaged.
    package func bytes(in range: Range<Int>) -> [UInt8]? {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(range.count)
        let isIntact: Bool = forEachPiece(in: range) { piece, _ in
            bytes.append(contentsOf: piece)
            return true
        }
        return isIntact ? bytes : nil
    }

    // MARK: Writing

    /// Overwrites the string from `offset` on, and fills a gap before that with zeros.
    /// - Returns: false if a page was missing or damaged. The caller must then undo the write.
    package mutating func write(_ piece: Bytes, at offset: Int) -> Bool {
        let end: Int = offset + piece.count
        var isIntact: Bool = true
        for number in Self.pages(of: min(offset, count)..<end) {
            let (start, oldCount): (Int, Int) = (number * Self.pageBytes, length(ofPage: number))
            let page: DraftEntry = page(number, isRead: oldCount > 0)
            let keptCount: Int = oldCount > 0 ? min(oldCount, page.bytes.count) : 0
            isIntact = isIntact && (oldCount == 0 || page.bytes.count == oldCount)
            let newCount: Int = max(oldCount, min(end - start, Self.pageBytes))
            let bytes: UnsafeMutableRawBufferPointer = draft.edit(page, as: .plain, count: newCount)
            bytes[keptCount...].initializeMemory(as: UInt8.self, repeating: 0)
            guard case let part = (offset..<end).clamped(to: start..<start + newCount), !part.isEmpty else { continue }
            UnsafeMutableRawBufferPointer(rebasing: bytes[(part.lowerBound - start)...])
                .copyMemory(from: Bytes(rebasing: piece[(part.lowerBound - offset)..<(part.upperBound - offset)]))
        }
        head.pageBytes = UInt64(max(count, end))
        if let start = draft.edit(entry, as: .collection, count: head.bytes).baseAddress { head.write(to: start) }
        return isIntact
    }

    // MARK: Pages

    private static func pages(of range: Range<Int>) -> Range<Int> {
        range.isEmpty ? 0..<0 : range.lowerBound / pageBytes..<(range.upperBound - 1) / pageBytes + 1
    }

    private func length(ofPage number: Int) -> Int { max(0, min(count - number * Self.pageBytes, Self.pageBytes)) }

    private func page(_ number: Int, isRead: Bool = true) -> DraftEntry {
        draft.page(UInt32(number), of: id, in: entry.slot, isRead: isRead)
    }
}

extension Draft {
    /// Like `copy(of:)`, but a paged string comes as its value.
    /// - Throws: if one of its pages is missing or damaged.
    package func joinedCopy(of entry: DraftEntry) throws(OperationFault) -> Entry? {
        guard let stored = copy(of: entry), entry.isPagedString else { return copy(of: entry) }
        guard let string = PagedString(entry, in: self), let bytes = string.bytes(in: 0..<string.count) else { throw .damaged }
        return Entry(Content(digesting: bytes), version: stored.version, timestamp: stored.timestamp, expiry: stored.expiry)
    }
}
