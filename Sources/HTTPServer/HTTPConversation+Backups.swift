import TorcAdmin
import TorcBase
import TorcConnections
import TorcModel
import TorcProtocol
import TorcRequests

/// The jobs behind `torc backup` and `torc restore`.
extension HTTPConversation {
    private static let slotsInFlightMax: Int = 32
    /// Once a response has this size, no further slot is read for it.
    private static let responseBytesMax: Int = 1 << 20
    private static let batchesInFlightMax: Int = 256

    /// `/cluster/cuts`: opens the cut of a backup, or closes one. Any leader can do that, and tells the other nodes.
    /// - Parameter closed: the number of the cut to close, or nil to open one.
    func changeCut(closing closed: UInt64?) {
        ask(.query(closed.map(SlotQuery.closeCut) ?? .openCut), Slot(key: [])) { [unowned self] outcome in
            guard case .answer(.count(let number)) = outcome else { return fail(HTTPFault(outcome)) }
            finish(HTTPResponse(.ok, .text, Array("\(number)\n".utf8)))
        }
    }

    /// `GET /cluster/slots/…`: the contents of a range of slots.
    ///
    /// A few slots are read at a time, each from its leader, until the response is full. A request for several slots gets no large values.
    /// This bounds the memory of both the node and its client.
    func readSlots(_ request: HTTPSlotsRequest) {
        var (pieces, bytes): ([SlotPiece?], Int) = ([], 0)
        var failure: HTTPFault?
        RequestWindow.run(size: Self.slotsInFlightMax) { [unowned self] index, done in
            guard failure == nil, bytes < Self.responseBytesMax, index < request.slots.count,
                let slot = Slot(request.slots.lowerBound + index)
            else { return false }
            pieces.append(nil)
            ask(.query(request.query(of: slot.index)), slot) { outcome in
                switch outcome {
                case .answer(.piece(let piece?)):
                    pieces[index] = piece
                    bytes += piece.size
                case .answer(.piece(nil)):
                    failure = HTTPFault(.gone, "slot \(slot.index) cannot be read at that cut any more; begin again at a new one")
                default: failure = failure ?? HTTPFault(outcome)
                }
                done()
            }
            return true
        } finish: { [unowned self] in
            if let failure { return fail(failure) }
            var writer: ByteWriter = ByteWriter(reserving: bytes + 64)
            // Each piece is freed as soon as it has been copied.
            for index in pieces.indices { if let piece = pieces[index].take() { writer.write(piece) } }
            finish(HTTPResponse(.ok, .bytes, writer.bytes))
        }
    }

    /// `GET /cluster/lineages`: reads each shard's cut mark at its leader.
    func readLineages() {
        let shards: [ShardID] = Slot.all.compactMap { clients.ring?.configuration(of: $0)?.shard }
        guard shards.count == Slot.count else { return fail(HTTPFault(.unavailable("this node does not know all shards"))) }
        let distinct: [ShardID] = Set(shards).sorted()
        var (lineages, failure): ([Lineage], HTTPFault?) = (Array(repeating: Lineage(), count: distinct.count), nil)
        RequestWindow.run(size: Self.slotsInFlightMax) { [unowned self] index, done in
            guard failure == nil, index < distinct.count, case let slot = distinct[index].firstSlot else { return false }
            ask(.query(.entries([CutMark.name(in: slot)])), slot) { outcome in
                if case .answer(.entries(let entries)) = outcome {
                    lineages[index] = entries.first?.flatMap { CutMark($0.value) }?.lineage ?? Lineage()
                } else {
                    failure = failure ?? HTTPFault(outcome)
                }
                done()
            }
            return true
        } finish: { [unowned self] in
            if let failure { return fail(failure) }
            let indices: [UInt16] = shards.map { shard in UInt16(distinct.indices.partition { distinct[$0] < shard }) }
            var writer: ByteWriter = ByteWriter()
            writer.write(SlotLineages(lineages, indices: indices))
            finish(HTTPResponse(.ok, .bytes, writer.bytes))
        }
    }

    /// `POST /cluster/backups`: stores the time of a backup that has succeeded, for STATUS and the metrics.
    func write(_ note: RingNote, _ time: Timestamp, gaps: Int) {
        guard let ring = clients.ring else { return fail(HTTPFault(.unavailable("this node is in no ring yet"))) }
        let write: Write = Write(.set(Array("\(time.milliseconds)\(gaps > 0 ? " \(gaps)" : "")".utf8)), for: .forever)
        ring.ask(.write(write), of: note.name, in: RingNote.slot) { [weak self] outcome in
            if case .written = outcome { self?.finish(HTTPResponse(.noContent)) } else { self?.fail(HTTPFault(outcome)) }
        }
    }

    /// `POST /cluster/feed`: the node answers from its own memory.
    func readFeed(_ request: FeedRequest) -> HTTPResponse {
        guard let reply = clients.ring?.readFeed(request) else {
            return HTTPResponse(HTTPFault(.unavailable("this node is not ready")))
        }
        var writer: ByteWriter = ByteWriter(reserving: reply.answers.reduce(1_024) { $0 + $1.size })
        writer.write(reply)
        return HTTPResponse(.ok, .bytes, writer.bytes)
    }

    /// `POST /cluster/entries`: writes entries from a backup. Any node accepts them, even one that redirects clients.
    /// Consecutive entries share a batch if they have the same slot, or if the ring is one shard.
    /// - Parameter slot: nil for keys of database 0, which the ring's layout places.
    func restore(_ entries: EntryRun, in slot: Slot?) {
        let database: Database = clients.layout.zero
        let maySpanSlots: Bool = slot == nil && clients.layout == .oneShard
        var batches: [(slot: Slot, items: [KeyedWrite])] = []
        entries.forEach { entry in
            let key: [UInt8] = Array(entry.key)
            let write: Write = Write(.set(entry.content), for: entry.expiry.map { .until($0) } ?? .forever)
            let anchor: Slot? = batches.last?.items.count == Limits.batchWritesMax ? nil : batches.last?.slot
            // In another slot than its own, a key could be mistaken for one of that slot's internal names.
            if !maySpanSlots || anchor.map({ Space(of: entry.key, in: $0) != nil }) ?? true {
                let target: Slot = slot ?? database.slot(of: key)
                if target != anchor { batches.append((target, [])) }
            }
            batches[batches.count - 1].items.append(KeyedWrite(key: slot == nil ? database.name(of: key) : key, write: write))
        }
        let result: RestoreResult = RestoreResult()
        RequestWindow.run(size: Self.batchesInFlightMax) { [unowned self] index, done in
            guard result.failure == nil, index < batches.count else { return false }
            write(exchange(&batches[index].items, with: []), in: batches[index].slot) { outcome in
                if case .batch = outcome { result.add(outcome, nil) } else { result.add(outcome, HTTPFault(outcome)) }
                done()
            }
            return true
        } finish: { [unowned self] in
            finish(result.response)
        }
    }

    /// `POST /cluster/ids`: reserves ids for the collections of a restore.
    ///
    /// The ids carry the version of a no-op write that is made only for this, so no other collection in the slot can have them.
    func reserveIDs(_ request: HTTPPagesRequest, count: Int) {
        let unused: [UInt8] = CollectionID(version: .zero, number: 0).name(in: .garbage, of: request.slot)
        write([KeyedWrite(key: unused, write: Write(.delete, for: .forever))], in: request.slot) { [unowned self] outcome in
            guard case .batch(let version, let now, _) = outcome else { return fail(HTTPFault(outcome)) }
            let ids: [CollectionID] = (0..<count).map { CollectionID(version: version, number: UInt32($0)) }
            write(ids.map { request.reserving($0, if: .absent, at: now) }, in: request.slot) { [unowned self] outcome in
                guard case .batch = outcome else { return fail(HTTPFault(outcome)) }
                let bytes: [UInt8] = ids.flatMap { $0.name(in: .garbage, of: request.slot).dropFirst(Space.prefixBytes) }
                finish(HTTPResponse(.ok, .bytes, bytes))
            }
        }
    }

    /// `POST /cluster/pages`: writes pages and heads under reserved ids, atomically for each collection.
    func restore(_ parts: [HTTPPagesRequest.Part], of request: HTTPPagesRequest) {
        let result: RestoreResult = RestoreResult()
        RequestWindow.run(size: .max) { [unowned self] index, done in
            guard index < parts.count else { return false }
            restore(parts[index], of: request) { outcome, failure in
                result.add(outcome, failure)
                done()
            }
            return true
        } finish: { [unowned self] in
            finish(result.response)
        }
    }

    /// Pages without a reservation are skipped: either their head exists and they are a resend, or their head will be refused.
    private func restore(
        _ part: HTTPPagesRequest.Part, of request: HTTPPagesRequest, then end: @escaping (Outcome, HTTPFault?) -> Void
    ) {
        ask(.get, key: part.id.name(in: .garbage, of: request.slot), request.slot) { [unowned self] outcome in
            switch outcome {
            // The garbage collector empties a reservation before it removes the pages.
            case .found(let reservation) where !reservation.value.isEmpty:
                write(request.batch(of: part, reservation: reservation.value, at: now), in: request.slot) { outcome in
                    switch outcome {
                    case .batch: end(outcome, nil)
                    case .aborted(at: 0, .conflict): end(outcome, HTTPFault(.busy("a reservation changed meanwhile")))
                    default: end(outcome, HTTPFault(outcome))
                    }
                }
            case .found, .notFound:
                guard let head = part.head else { return end(outcome, nil) }
                if case .until(let expiry) = head.write.lifetime, expiry <= now { return end(outcome, nil) }
                // The reservation has ended, which is fine if an earlier attempt wrote the head.
                // A GET hides the head of a paged string, but without a reservation only a head keeps its first page.
                let isString: Bool = part.isString && outcome == .notFound
                let firstPage: [UInt8] = part.id.name(in: .pages, of: request.slot) + [0, 0, 0, 0]
                ask(.get, key: isString ? firstPage : head.key, request.slot) { outcome in
                    switch outcome {
                    case .found(let entry) where isString || entry.content.head?.id == part.id: end(outcome, nil)
                    case .found, .notFound:
                        end(outcome, HTTPFault(.conflict, "the id of a collection is not reserved, or no longer"))
                    default: end(outcome, HTTPFault(outcome))
                    }
                }
            default: end(outcome, HTTPFault(outcome))
            }
        }
    }

    private func write(_ items: [KeyedWrite], in slot: Slot, then handle: @escaping Handler) {
        ask(.batch(items), key: items[0].key, slot, then: handle)
    }
}

/// Combines the outcomes of several writes into one response.
private final class RestoreResult {
    private(set) var failure: HTTPFault?
    private var mayHaveWritten: Bool = false

    var response: HTTPResponse {
        failure.map { HTTPResponse(mayHaveWritten ? $0.afterPartialWrite : $0) } ?? HTTPResponse(.noContent)
    }

    func add(_ outcome: Outcome, _ error: HTTPFault?) {
        failure = failure ?? error
        mayHaveWritten = mayHaveWritten || outcome.mayHaveWritten
    }
}
