import TorcModel
import TorcRequests

/// A large word of a Redis client, gathered in memory of its own from the pieces in which it comes, its digest with it; or
/// only passed over, where it is too large.
final class LargeWordReader {
    /// Without the end of its line.
    private let count: Int
    private let isKept: Bool
    private var taken = 0
    /// Of a word that is not kept none.
    private var bytes: [UInt8] = []
    private let digest = ContentDigest.Running()

    init(count: Int, isKept: Bool) {
        self.count = count
        self.isKept = isKept
    }

    /// The end of the line is taken too.
    var bytesKept: Int { bytes.count }
    var missing: Int { count + 2 - taken }

    /// - Parameter piece: no more than is missing.
    func take(_ piece: UnsafeRawBufferPointer) {
        taken += piece.count
        guard isKept else { return }
        if bytes.capacity < taken { makeRoom(for: taken) }
        digest.add(UnsafeRawBufferPointer(rebasing: piece.prefix(max(0, count - bytes.count))))
        bytes.append(contentsOf: piece)
    }

    /// Not for what is only announced: in a few steps, then for all. So no more is ever moved than a 64th of it.
    private func makeRoom(for taken: Int) {
        bytes.reserveCapacity(taken >= count / 64 ? count + 2 : 4 * taken)
    }

    /// To be called once, when nothing is missing.
    /// - Returns: nil: it does not end as a word must.
    func finish() -> RESPCommand.LargeWord? {
        guard isKept else { return RESPCommand.LargeWord(bytes: [], digest: nil) }
        guard bytes.suffix(2).elementsEqual([UInt8(ascii: "\r"), UInt8(ascii: "\n")]) else { return nil }
        bytes.removeLast(2)
        return RESPCommand.LargeWord(bytes: bytes, digest: digest.digest)
    }
}
