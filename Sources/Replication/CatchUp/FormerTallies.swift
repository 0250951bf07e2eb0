import TorcModel
import TorcStore

/// The tallies that a whole copy of a shard had when its comparison began. A slot whose digest is still the source's need not be read.
///
/// Invariant: only slots after the comparison's cursor are looked up. Nothing has written to those, so their tallies still hold.
struct FormerTallies {
    /// One question covers about so many chunks of records.
    private static let chunksPerQuestion: UInt64 = 64
    /// Less than this is not worth a question.
    private static let chunksMin: UInt64 = 2

    /// In slot order.
    private let tallies: [Tally]
    /// Records up to this path are compared in chunks. The next question is about the slots after it.
    var comparedThrough: [UInt8]?

    init(of replica: Replica) { tallies = replica.slots.map(replica.tally(of:)) }

    /// The digests to ask about next. Nil if too little data is left from that slot on.
    func digests(from first: Slot, chunkBytes: Int) -> [UInt64]? {
        var (digests, bytes): ([UInt64], UInt64) = ([], 0)
        for tally in tallies(from: first) {
            guard bytes < Self.chunksPerQuestion * UInt64(chunkBytes) else { break }
            digests.append(tally.digest)
            bytes += tally.bytes
        }
        return bytes < Self.chunksMin * UInt64(chunkBytes) ? nil : digests
    }

    func tallies(from first: Slot) -> ArraySlice<Tally> { tallies[tallies.indices.partition { tallies[$0].slot < first }...] }
}
