import TorcProtocol

/// Computes several writes of one slot as one: each on what those before it left. Batches, transactions and procedures are made of it.
///
/// Invariant: what it comes to is what the writes would come to one after another, or, where a required one does
/// not take effect, nothing at all. In a transaction that holds for each of its batches.
struct Batch {
    /// What is under a key after all writes before this one; nil: nothing, or it has expired.
    typealias Before = (_ key: [UInt8]) -> Entry?

    private let version: Version
    private let now: Timestamp
    var effects = Effects()
    /// Nil: nobody wants to know.
    private(set) var events: [NameEvent]?
    private var bytes = 0

    /// - Parameter version: that of the whole.
    init(version: Version, at now: Timestamp, notesEvents: Bool = false) {
        self.version = version
        self.now = now
        events = notesEvents ? [] : nil
    }

    /// What the operation comes to. Reads and procedures come to nothing here.
    mutating func compute(_ operation: Operation, key: [UInt8], on before: Before) -> Computation {
        let answer: WriteAnswer
        switch operation {
        case .get, .query, .procedure: answer = .written()
        case .write(let write): return take(KeyedWrite(key: key, write: write, isRequired: false), before)
        case .batch(let items): answer = run(items, on: before)
        case .transaction(let transaction):
            answer = unmet(transaction.expectations, on: before) ?? .batch(transaction.batches.map { run($0, on: before) })
        }
        return Computation(change: effects.change, answer: answer)
    }

    /// The answer for the first that is not met.
    func unmet(_ expectations: [KeyedWrite], on before: Before) -> WriteAnswer? {
        for (index, item) in expectations.enumerated() {
            let answer = compute(item, before).answer
            guard answer.tookEffect else { return .aborted(at: UInt32(index), answer) }
        }
        return nil
    }

    /// All of it or, where a required one does not take effect, nothing.
    mutating func run(_ items: [KeyedWrite], on before: Before) -> WriteAnswer {
        let start = mark
        var answers: [WriteAnswer] = []
        for (index, item) in items.enumerated() {
            let answer = run(item, on: before)
            guard answer.tookEffect || !item.isRequired && answer != .refused(.batchTooLarge) else {
                undo(to: start)
                return .aborted(at: UInt32(index), answer)
            }
            answers.append(answer)
        }
        events?.noteRenaming(by: items)
        return .batch(answers)
    }

    mutating func run(_ item: KeyedWrite, on before: Before) -> WriteAnswer {
        let start = mark
        let answer = take(item, before).answer
        guard bytes > Limits.batchBytesMax else { return answer }
        undo(to: start)
        return .refused(.batchTooLarge)
    }

    var mark: WriteMark { (effects.count, events?.count ?? 0, bytes) }

    mutating func undo(to mark: WriteMark) {
        effects.truncate(to: mark.effects)
        events?.removeSubrange(mark.events...)
        bytes = mark.bytes
    }

    func entry(_ key: [UInt8], on before: Before) -> Entry? {
        switch effects[key] {
        case nil: before(key)
        case .set(let content, let expiry): Entry(content, version: version, timestamp: now, expiry: expiry)
        default: nil
        }
    }

    private func compute(_ item: KeyedWrite, _ before: Before) -> Computation {
        guard let write = item.write.resolved({ entry($0, on: before) }) else {
            return Computation(change: .nothing, answer: .conflict(.nothing))
        }
        return write.computed(on: write.needsPresent ? entry(item.key, on: before) : nil, at: now)
    }

    private mutating func take(_ item: KeyedWrite, _ before: Before) -> Computation {
        let computation = compute(item, before)
        bytes += computation.answer.bytes
        switch computation.change {
        case .set(let content, _): bytes += item.key.count + content.bytes.count
        case .delete: bytes += item.key.count
        case .nothing, .several: return computation
        }
        if events != nil, case let wasThere = entry(item.key, on: before) != nil {
            events?.note(item, computation.change, wasThere: wasThere)
        }
        effects.append(computation.change, of: item.key)
        return computation
    }
}

extension WriteAnswer {
    fileprivate var tookEffect: Bool {
        if case .written = self { true } else { false }
    }

    /// Of values in it.
    fileprivate var bytes: Int {
        switch self {
        case .written(.old(.entry(let entry))), .conflict(.entry(let entry)): entry.value.count
        case .written(.value(let value?)): value.count
        default: 0
        }
    }
}
