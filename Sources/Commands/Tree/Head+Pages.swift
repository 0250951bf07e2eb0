import TorcBase
import TorcEngine
import TorcModel
import TorcRedis

/// Invariant between the changes of trees: a head has an id just if it has pages, and `pageBytes` is the sum of their lengths.
extension Head {
    @inline(__always) private var start: UnsafeRawPointer { entry.bytes.baseAddress.unsafelyUnwrapped }
    @inline(__always) private var id: CollectionID { CollectionID(at: start + 1) }

    @inline(__always) var pageBytes: Int { hasPages ? (start + Self.pageBytesOffset).number(UInt64.self) : 0 }

    @inline(__always)
    func addPageBytes(_ count: Int) { (edit() + Self.pageBytesOffset).addNumber(count, UInt64.self) }

    func page(_ number: Int, isRead: Bool = true) throws(RedisFault) -> DraftEntry {
        guard hasPages else { throw .damaged }
        try spend(8)
        return withContext { $0.draft.page(UInt32(truncatingIfNeeded: number), of: id, in: entry.slot, isRead: isRead) }
    }

    /// The first page moves the roots.
    /// - Parameter bytes: not of the head.
    func addPage(_ bytes: Bytes) throws(RedisFault) -> (number: Int, entry: DraftEntry) {
        if !hasPages {
            guard var common = entry.head else { throw .damaged }
            common.id = context.draft.newCollectionID(in: entry.slot)
            let start = resize(at: 0, from: 1, to: Self.pagedBytes)
            common.write(to: start)
            (start + Self.drawnOffset).setNumber(0, UInt64.self)
        }
        let page = try freePage()
        context.draft.edit(page.entry, as: .plain, count: bytes.count).copyMemory(from: bytes)
        addPageBytes(bytes.count)
        try context.spend(bytes.count / 100)
        return page
    }

    /// Numbers go up until each was used once. Then they are tried scattered: in order they would run into long rows of old pages.
    private func freePage() throws(RedisFault) -> (number: Int, entry: DraftEntry) {
        while true {
            let counter = edit() + Self.drawnOffset
            let drawn = UnsafeRawPointer(counter).number(UInt64.self)
            counter.addNumber(1, UInt64.self)
            if drawn >> 32 == 0 { return (drawn, try page(drawn, isRead: false)) }
            let number = Int((UInt64(truncatingIfNeeded: drawn) &* 0x9E37_79B9_7F4A_7C15) >> 32)
            if case let entry = try page(number), !entry.isThere { return (number, entry) }
        }
    }

    func removePage(_ page: DraftEntry) {
        addPageBytes(-page.bytes.count)
        context.draft.remove(page)
    }

    @inline(__always)
    func releaseIfPageless() {
        guard hasPages, pageBytes == 0 else { return }
        context.draft.release(id, in: entry.slot)
        let first = entry.bytes[0] & 0x7F
        resize(at: 0, from: Self.pagedBytes, to: 1).storeBytes(of: first, as: UInt8.self)
    }

    // MARK: Overflow

    func addOverflow(_ bytes: Bytes) throws(RedisFault) -> Item.Overflow {
        try context.admit(stringOf: bytes.count)
        try context.expect(copyOf: bytes.count)
        return Item.Overflow(page: try addPage(bytes).number, count: bytes.count)
    }

    func read(_ overflow: Item.Overflow) throws(RedisFault) -> Bytes {
        // A copy runs no long commands, and its primary may be out of reach.
        if overflow.count > Context.bytesAtOnceMax, context.view?.isOfCopy != true { try context.expect(copyOf: overflow.count) }
        let bytes = try page(overflow.page).bytes
        guard bytes.count == overflow.count else { return try guess(overflow) }
        try context.spend(bytes.count / 100)
        return bytes
    }

    /// A run that has missed a page is repeated anyway. It goes on with zeros, to find the other pages that it needs.
    private func guess(_ overflow: Item.Overflow) throws(RedisFault) -> Bytes {
        guard context.draft.isGuess else { throw .damaged }
        try context.spend(bytes: overflow.count)
        let zeros: UnsafeMutableRawBufferPointer = context.draft.scratch(overflow.count)
        zeros.initializeMemory(as: UInt8.self, repeating: 0)
        return Bytes(zeros)
    }

    func remove(_ overflow: Item.Overflow) throws(RedisFault) {
        context.draft.remove(try page(overflow.page, isRead: false))
        addPageBytes(-overflow.count)
    }
}
