import TorcBase

/// What a stream writes part by part, in order: pieces that others have too and that it does not copy, and copies of what
/// came between them.
///
/// Invariant: what `takePart` returned lies where it is until `endPart`.
struct SharedPieces {
    /// Copies are put together up to so many bytes.
    private static let copyBytesMax = 64 * 1024
    private static let piecesPerPartMax: Int = 64

    /// Those before `first` have been written, and are empty.
    private var pieces: [SharedBytes] = []
    private var first = 0
    /// The first piece that has not been taken whole, and how much of it has.
    private var next: Int = 0
    private var taken = 0
    /// Copied bytes that follow `pieces`. More may be added, since no part includes them yet.
    private var copies: [UInt8] = []
    /// Those that have not been taken.
    private(set) var bytes = 0

    /// Nothing waits, and no part is under way.
    var isEmpty: Bool { count == 0 }
    var count: Int { pieces.count - first + (copies.isEmpty ? 0 : 1) }

    /// - Parameter piece: not empty.
    mutating func append(_ piece: SharedBytes) {
        endCopies()
        pieces.append(piece)
        bytes += piece.count
    }

    /// - Parameter piece: not empty.
    mutating func append(copyOf piece: UnsafeRawBufferPointer) {
        if copies.count + piece.count > Self.copyBytesMax { endCopies() }
        copies.append(contentsOf: piece)
        bytes += piece.count
    }

    private mutating func endCopies() {
        if !copies.isEmpty { pieces.append(SharedBytes(exchange(&copies, with: [])[...])) }
    }

    /// The next bytes, which may lie in several pieces.
    /// - Precondition: it is not empty, and no part is under way.
    mutating func takePart(bytesMax: Int) -> [UnsafeRawBufferPointer] {
        endCopies()
        var (part, room): ([UnsafeRawBufferPointer], Int) = ([], bytesMax)
        while room > 0, next < pieces.count, part.count < Self.piecesPerPartMax {
            let range: Range<Int> = taken..<min(taken + room, pieces[next].count)
            part.append(pieces[next].withUnsafeBytes { UnsafeRawBufferPointer(rebasing: $0[range]) })
            (room, bytes) = (room - range.count, bytes - range.count)
            (next, taken) = range.upperBound == pieces[next].count ? (next + 1, 0) : (next, range.upperBound)
        }
        return part
    }

    /// The part that was taken is not needed any more.
    mutating func endPart() {
        for index in first..<next { pieces[index] = SharedBytes([]) }
        first = next
        // Moved only when it is the smaller part: each piece once on average.
        guard 2 * first >= pieces.count else { return }
        if first == pieces.count { pieces = [] } else { pieces.removeSubrange(..<first) }
        (first, next) = (0, 0)
    }
}
