import TorcDefects
import TorcModel
import XCTest

@testable import TorcCluster
@testable import TorcServing

/// A backup of a ring of one shard, while a cross-slot transaction from before a merge is still running there.
///
/// The transaction has read and released `a`, and is about to write `b`. Then a client writes `a`.
final class OneShardCutTests: XCTestCase {
    private var ring: DatabaseRing!
    private let (a, b) = (Array("{db1}a".utf8), Array("{db2}b".utf8))

    private func openCut() -> Cut {
        guard case .answer(.count(let number)) = ring.ask(.query(.openCut)) else { return Cut(number: 0) }
        return Cut(number: number)
    }

    private func step(_ step: CrossSlotStep, on key: [UInt8]) -> Outcome? {
        var outcome: Outcome?
        ring.nodes.turn(ring.followers[0]) { $0.coordinator.ask(.crossSlot(step), of: [], in: Slot(key: key)) { outcome = $0 } }
        return ring.wait { outcome }
    }

    private func fetch(_ key: [UInt8]) throws -> FetchAnswer {
        var fetch = SlotFetch(for: TransactionID(startedAt: Timestamp(milliseconds: 1), request: RequestID(origin: 9, number: 1)))
        fetch.names = [key]
        guard case .answer(.fetched(let answer)) = step(.fetch(fetch), on: key) else { return try XCTUnwrap(nil) }
        return answer
    }

    private func sendRead(of key: [UInt8], at cut: Cut) -> () -> Outcome? {
        ring.send(.query(.page(after: nil, cut: cut)), in: Slot(key: key), to: ring.followers[1])[0]
    }

    /// - Parameter readsFirst: whether the backup's first read arrives before the transaction's commit.
    /// - Returns: the number of keys in the backup for the slots of `a` and `b`; nil where the cut is lost.
    private func backUp(readsFirst: Bool, _ defect: Defect? = nil) throws -> [Int?] {
        ring = DatabaseRing {
            $0.layout = .auto
            #if DEFECTS
                $0.replication.defect = defect
            #endif
        }
        let cut = openCut()
        let (read, written) = (try fetch(a), try fetch(b))
        XCTAssertEqual(step(.validate(read.ticket), on: a), .answer(.count(0)))
        XCTAssertEqual(ring.run("set {db1}a later", in: .zero), "+OK")
        let early = readsFirst ? sendRead(of: a, at: cut) : nil
        ring.nodes.run(for: .milliseconds(50))
        XCTAssertEqual(ring.run("get {db1}a", in: .zero), "later", "the shard goes on serving")
        var effects = SlotEffects()
        effects.changes = [LogEntry.KeyedChange(key: b, change: .set(.plain([1]), expiry: nil))]
        effects.cut = written.cut
        XCTAssertEqual(step(.decide(written.ticket, effects, others: [], reply: nil), on: b)?.mayHaveWritten, true)
        return try [early ?? sendRead(of: a, at: cut), sendRead(of: b, at: cut)].map {
            guard case .answer(.piece(let piece)) = ring.wait(for: $0) else { return try XCTUnwrap(nil as Int?) }
            return piece?.entries.entries.count
        }
    }

    func test_backup_amidATransaction_hasNoLaterWriteWithoutIt() throws {
        for readsFirst in [true, false] {
            XCTAssertEqual(try backUp(readsFirst: readsFirst), [nil, nil])
            guard case .answer(.piece(let piece)) = ring.wait(for: sendRead(of: b, at: openCut())) else { return XCTFail() }
            XCTAssertEqual(piece?.entries.entries.count, 1, "the next cut has the transaction")
            #if DEFECTS
                XCTAssertEqual(try backUp(readsFirst: readsFirst, .markAmidTransactions), [1, 0])
            #endif
        }
    }
}
