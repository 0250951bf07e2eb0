import TorcAdmin
import TorcBase
import TorcInterface
import TorcRequests

/// The latest FLUSHDB, FLUSHALL and SWAPDB commands of all clients. They have a record of their own, so that a test suite that
/// flushes all day does not push the ring's changes out of its history.
///
/// Recording never delays or fails the command. A node tries again until its items are stored, and loses them if it dies first.
package final class FlushLog {
    private static let itemsMax: Int = 100
    private static let writeEvery: Duration = .milliseconds(200)

    private unowned let local: any LocalNode
    private let records: any SystemRecords
    private var unstored: [RecordedFlush] = []
    private var isWriting: Bool = false
    private var nextWrite: Instant = .zero

    package init(_ local: any LocalNode, records: any SystemRecords) { (self.local, self.records) = (local, records) }

    package func add(_ item: RecordedFlush) { unstored = unstored.suffix(Self.itemsMax - 1) + [item] }

    package func onTick() {
        guard !unstored.isEmpty, !isWriting, local.now >= nextWrite else { return }
        (isWriting, nextWrite) = (true, local.now + Self.writeEvery)
        let new: [RecordedFlush] = unstored
        read { [unowned self] stored, condition in
            guard let condition else { return isWriting = false }
            var writer: ByteWriter = ByteWriter()
            writer.write(Self.merged(stored, new))
            records.submit(.write(Write(.set(writer.bytes), if: condition, for: .forever)), on: RingNote.flushes.name) {
                [unowned self] outcome in
                if case .written = outcome { unstored.removeAll(where: new.contains) }
                isWriting = false
            }
        }
    }

    /// Oldest first.
    func list(_ completion: @escaping ([RecordedFlush]) -> Void) {
        read { [unowned self] stored, _ in completion(Self.merged(stored, unstored)) }
    }

    /// An earlier write with an unknown outcome may have stored some of the new items.
    private static func merged(_ stored: [RecordedFlush], _ new: [RecordedFlush]) -> [RecordedFlush] {
        (stored + new.filter { !stored.contains($0) }).sorted { $0.time < $1.time }.suffix(itemsMax)
    }

    /// - Parameter completion: gets no condition if the record could not be read.
    private func read(_ completion: @escaping ([RecordedFlush], Expectation?) -> Void) {
        records.submit(.get, on: RingNote.flushes.name) { outcome in
            guard case .found(let entry) = outcome else { return completion([], outcome == .notFound ? .absent : nil) }
            var reader: ByteReader = ByteReader(entry.value)
            completion((try? reader.readArray(elementBytesMin: 20)) ?? [], .version(entry.version))
        }
    }
}
