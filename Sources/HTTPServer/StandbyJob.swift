import TorcAdmin
import TorcBase
import TorcConnections
import TorcModel
import TorcProtocol
import TorcRequests

/// Serves one request of a standby's follower.
///
/// Invariants:
/// - Changes go to their leaders only if their serial was the stored one after their shards' epochs were noted. So a request that a
///   paused node takes up late cannot undo a later one (`Mirror`).
/// - A shard's readers are released only when all shards have committed all of the batch (`MirrorHold`).
final class StandbyJob {
    private typealias Writes = [(slot: Slot, write: MirrorWrite)]

    /// A shard's changes are divided into writes of about this size, where one slot ends.
    private static let writeBytes: Int = 1 << 20
    private static let writeChanges: Int = Limits.batchWritesMax
    /// A slot is divided too if it has so many times more.
    private static let slotFactor: Int = 4
    private static let writesInFlightMax: Int = 32

    /// A request is finished even if the follower dies meanwhile, so that readers are released.
    private let ring: (any RingView)?
    private let finish: (Result<[UInt8]?, HTTPFault>) -> Void

    /// - Parameter finish: gets the body of a read, and nil for a write.
    init(in ring: (any RingView)?, finish: @escaping (Result<[UInt8]?, HTTPFault>) -> Void) {
        (self.ring, self.finish) = (ring, finish)
    }

    func run(_ request: HTTPStandbyRequest) {
        switch request {
        case .read(let note): read(note) { [self] in finish(.success($0?.value ?? [])) }
        case .store(let state, let batch): read(.standby) { [self] in store(state, batch, over: $0) }
        case .apply(let write):
            guard let (writes, releases) = rounds(of: write) else {
                return fail(.unavailable("this node does not know all shards"))
            }
            read(.standby) { [self] stored in
                guard stored.flatMap({ StandbyState($0.value) })?.serial == write.serial else { return failAsOvertaken() }
                send(writes) { [self] in send(releases, then: succeed) }
            }
        }
    }

    private func read(_ note: RingNote, then handle: @escaping (Entry?) -> Void) {
        ask(.get, of: note.name, in: RingNote.slot) { [self] outcome in
            switch outcome {
            case .found(let entry): handle(entry)
            case .notFound: handle(nil)
            default: fail(outcome)
            }
        }
    }

    private func store(_ state: StandbyState, _ batch: [UInt8], over entry: Entry?) {
        let stored: StandbyState? = entry.flatMap { StandbyState($0.value) }
        guard stored != state else { return succeed() }
        guard (stored?.serial ?? 0) &+ 1 == state.serial else { return failAsOvertaken() }
        var writer: ByteWriter = ByteWriter()
        writer.write(state)
        let condition: Expectation = entry.map { .version($0.version) } ?? .absent
        var items: [KeyedWrite] = [
            KeyedWrite(
                key: RingNote.standby.name, write: Write(.set(writer.bytes), if: condition, for: .forever), isRequired: true)
        ]
        if !batch.isEmpty || state.stepCount == 0 {
            items.append(KeyedWrite(key: RingNote.batch.name, write: Write(batch.isEmpty ? .delete : .set(batch), for: .forever)))
        }
        ask(.batch(items), of: items[0].key, in: RingNote.slot) { [self] outcome in
            switch outcome {
            case .batch: succeed()
            // The other write may be an earlier attempt of this one.
            case .aborted: fail(.unavailable("the standby's state has changed meanwhile"))
            default: fail(outcome)
            }
        }
    }

    /// The writes of a request, and those that release the readers afterwards. A batch that is one log entry holds no reader.
    /// - Returns: nil if some slot is in no shard that this node knows.
    private func rounds(of request: MirrorWrite) -> (writes: Writes, releases: Writes)? {
        guard var writes = divide(request) else { return nil }
        if request.part == .whole, writes.count <= 1 { return (writes, []) }
        for index in writes.indices { writes[index].write.part = .leading }
        guard request.part != .leading else { return (writes, []) }
        var epochs: [Slot: Epoch] = Dictionary(writes.map { ($0.slot, $0.write.epoch) }) { first, _ in first }
        for slot in request.part == .last ? Array(Slot.all) : [] {
            guard let configuration = ring?.configuration(of: slot) else { return nil }
            epochs[configuration.shard.firstSlot] = configuration.epoch
        }
        let releases: Writes = epochs.map { slot, epoch in
            var release: MirrorWrite = MirrorWrite(.changes, mask: request.mask)
            (release.serial, release.epoch, release.part) = (request.serial, epoch, .last)
            return (slot, release)
        }
        return (writes, releases)
    }

    private func divide(_ whole: MirrorWrite) -> Writes? {
        var writes: Writes = []
        var open: [ShardID: (index: Int, bytes: Int)] = [:]
        var known: (slot: Slot, shard: ShardID, epoch: Epoch)?
        func index(for slot: Slot, adding bytes: Int) -> Int? {
            let isNewSlot: Bool = known?.slot != slot
            if isNewSlot { known = ring?.configuration(of: slot).map { (slot, $0.shard, $0.epoch) } }
            guard let (_, shard, epoch) = known else { return nil }
            let factor: Int = isNewSlot ? 1 : Self.slotFactor
            if let last = open[shard], last.bytes < Self.writeBytes * factor,
                writes[last.index].write.changes.count < Self.writeChanges * factor
            {
                open[shard] = (last.index, last.bytes + bytes)
                return last.index
            }
            var write: MirrorWrite = MirrorWrite(whole.kind, mask: whole.mask)
            (write.serial, write.epoch, open[shard]) = (whole.serial, epoch, (writes.count, bytes))
            writes.append((shard.firstSlot, write))
            return writes.count - 1
        }
        for database in whole.flushed {
            for slot in database.slot.map({ [$0] }) ?? Array(Slot.all) {
                guard let index = index(for: slot, adding: 0) else { return nil }
                if writes[index].write.flushed.last != database { writes[index].write.flushed.append(database) }
            }
        }
        for change in whole.changes {
            guard let index = index(for: change.slot, adding: change.size) else { return nil }
            writes[index].write.changes.append(change)
        }
        return writes
    }

    private func send(_ writes: Writes, then next: @escaping () -> Void) {
        guard !writes.isEmpty else { return next() }
        var failure: Outcome?
        RequestWindow.run(size: Self.writesInFlightMax) { [self] index, done in
            guard failure == nil, index < writes.count else { return false }
            ask(.mirror(writes[index].write), of: [], in: writes[index].slot) { outcome in
                if case .written = outcome {} else { failure = failure ?? outcome }
                done()
            }
            return true
        } finish: { [self] in
            switch failure {
            case nil: next()
            case .refused(.damaged): finish(.failure(HTTPFault(.gone, "a patch does not fit the standby's record; copy again")))
            case .refused(.interrupted): fail(.unavailable("a shard has a new leader, or the ring is no standby"))
            case let outcome?: fail(outcome)
            }
        }
    }

    private func ask(_ operation: Operation, of name: [UInt8], in slot: Slot, _ handle: @escaping (Outcome) -> Void) {
        guard let ring else { return handle(.unavailable("this node is in no ring yet")) }
        ring.ask(operation, of: name, in: slot, handle)
    }

    private func succeed() { finish(.success(nil)) }
    private func fail(_ outcome: Outcome) { finish(.failure(HTTPFault(outcome))) }

    private func failAsOvertaken() {
        finish(.failure(HTTPFault(.conflict, "another torc STANDBY or PROMOTE has taken the standby over")))
    }
}
