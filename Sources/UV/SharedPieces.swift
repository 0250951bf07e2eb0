/// What a stream writes part by part, in order: pieces that others have too and that it does not copy, and copies of what
/// came between them.
///
/// Invariant: what `takePart` returned lies where it is until `endPart`.
struct SharedPieces {
    /// Copies are put together up to so many bytes.
    private static let copyBytesMax = 64 * 1024
    private static let piecesPerPartMax: Int = 64

    /// Those before `first` have been written, and are empty.
    private var pieces: [ArraySlice<UInt8>] = []
    private var first = 0
    /// The first piece that has not been taken whole, and how much of it has.
    private var next: Int = 0
    private var taken = 0
    /// Whether the last one is a copy, to which more may be added.
    private var isLastCopy = false
    /// Those that have not been taken.
    private(set) var bytes = 0

    /// Nothing waits, and no part is under way.
    var isEmpty: Bool { first == pieces.count }
    var count: Int { pieces.count - first }

    /// - Parameter piece: not empty.
    mutating func append(_ piece: ArraySlice<UInt8>) {
        pieces.append(piece)
        bytes += piece.count
        isLastCopy = false
    }

    /// - Parameter piece: not empty.
    mutating func append(copyOf piece: UnsafeRawBufferPointer) {
        // What is under way must not move.
        if isLastCopy, next + (taken > 0 ? 1 : 0) < pieces.count,
            pieces[pieces.count - 1].count + piece.count <= Self.copyBytesMax
        {
            pieces[pieces.count - 1].append(contentsOf: piece)
            bytes += piece.count
        } else {
            append(ArraySlice(piece))
            isLastCopy = true
        }
    }

    /// The next bytes, which may lie in several pieces.
    /// - Precondition: it is not empty, and no part is under way.
    mutating func takePart(bytesMax: Int) -> [UnsafeRawBufferPointer] {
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
        for index in first..<next { pieces[index] = [] }
        first = next
        // Moved only when it is the smaller part: each piece once on average.
        guard 2 * first >= pieces.count else { return }
        if isEmpty { pieces = [] } else { pieces.removeSubrange(..<first) }
        (first, next) = (0, 0)
    }
}
