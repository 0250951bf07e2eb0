import TorcConsole
import TorcModel

/// Reads a backup slot by slot, in their order, each with the pieces that count. Pieces of slots that are still to come are kept
/// meanwhile: there are some where the pages of long slots stand behind those of their neighbours.
final class SlotwiseReader {
    private var reader: BackupReader
    private let check: BackupCheck
    private var block: ArraySlice<SlotPiece> = []
    /// Of the next piece, counted over the whole file.
    private var number = 0
    private var early: [Slot: [(piece: SlotPiece, number: Int)]] = [:]

    init(_ reader: BackupReader, _ check: BackupCheck) {
        self.reader = reader
        self.check = check
    }

    /// What has been read of the blocks.
    var bytes: UInt64 { reader.bytes }

    /// - Parameter slot: none before it is asked for any more.
    func forEachPiece(
        of slot: Slot, _ body: (_ piece: SlotPiece, _ number: Int) throws(CLIError) -> Void
    ) throws(CLIError) {
        for (piece, number) in early.removeValue(forKey: slot) ?? [] { try body(piece, number) }
        while number < check.spans[slot.index].upperBound, let piece = try next() {
            defer { number += 1 }
            guard check.spans[piece.slot.index].contains(number) else { continue }
            if piece.slot == slot { try body(piece, number) } else { early[piece.slot, default: []].append((piece, number)) }
        }
    }

    private func next() throws(CLIError) -> SlotPiece? {
        while block.isEmpty {
            guard let pieces = try reader.next() else { return nil }
            block = pieces[...]
        }
        return block.popFirst()
    }
}
