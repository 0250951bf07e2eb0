import TorcBase
import TorcModel
import TorcStore
import TorcWire

/// How far a shard's table is, as the store has it under `MetaKey.progress`. It is written with every batch that changes the table.
///
///     commit · tally · forgotten · [unmarked · [the tally's spaces]]
///
/// The parts in brackets are left out while they say nothing. This is on disk: do not change it.
struct ShardProgress {
    var commit: Version = .zero
    var tally: Tally
    /// The version of the last request id that was forgotten.
    var forgotten: Version = .zero
    var unmarked: UnmarkedRequests = .zero

    @inline(__always)
    func write(to writer: inout ByteWriter) {
        writer.write(commit)
        tally.write(to: &writer)
        writer.write(forgotten)
        guard forgotten != .zero || !tally.spaces.isEmpty else { return }
        writer.write(unmarked)
        if !tally.spaces.isEmpty { writer.write(tally.spaces) }
    }
}

extension ShardProgress {
    /// - Parameter implied: gives `unmarked` by `forgotten` if the bytes lack it.
    init(_ bytes: [UInt8], of slot: Slot, implied: (Version) -> UnmarkedRequests = { _ in .zero }) throws(DecodeError) {
        var reader: ByteReader = ByteReader(bytes)
        commit = try reader.read()
        tally = try Tally(of: slot, from: &reader)
        forgotten = try reader.read()
        unmarked = reader.isAtEnd ? implied(forgotten) : try reader.read()
        if !reader.isAtEnd { tally.spaces = try reader.read() }
    }
}
