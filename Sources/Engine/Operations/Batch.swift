import TorcBase
import TorcModel
import TorcRequests

/// Carries out operations on a draft: the writes of JSON, HTTP and `TorcClient`, and of the ring's own records.
///
/// It checks conditions and builds the answers. The changes use the commands' own code: `Draft+Keys` and `ProcedureRunner.edit`.
///
/// Invariant: a batch has the effect of its writes in order, or none at all if a required write does not take effect.
package struct Batch {
    let draft: Draft
    /// Without one, writes that edit a string are refused.
    package var runner: (any ProcedureRunner)?
    /// The names with a prefix, or nil if there are too many.
    package var names: (_ prefix: [UInt8], Slot) -> [[UInt8]]? = { _, _ in nil }
    /// Bytes written and answered so far.
    package var bytes: Int = 0
    package var bytesMax: Int = Limits.batchBytesMax

    package init(draft: Draft) { self.draft = draft }

    /// Reads, procedures and relocations have no effect here.
    package mutating func compute(_ operation: Operation, key: [UInt8]) -> Computation {
        let answer: WriteAnswer
        switch operation {
        case .get, .query, .procedure, .lock, .crossSlot, .mirror: answer = .written()
        case .write(let write):
            answer = apply(write, to: key)
            if !draft.makesPages { return Computation(change: onlyChange, answer: answer) }
        case .batch(let items): answer = run(items)
        }
        return Computation(change: draft.change, answer: answer)
    }

    /// A single write's change, in the short form that leaves out its key.
    private var onlyChange: LogEntry.Change {
        var change: LogEntry.Change = .nothing
        draft.forEachChanged { change = $0.isThere ? .set(draft.content(of: $0), expiry: $0.expiry) : .delete }
        return change
    }

    /// The answer for the first expectation that is not met.
    /// - Parameter isExcused: is asked about each one that is not met.
    package func unmet(_ expectations: [KeyedWrite], isExcused: (KeyedWrite) -> Bool = { _ in false }) -> WriteAnswer? {
        for (index, item) in expectations.enumerated() {
            if let answer = item.write.rejection(by: draft.entry(item.key), in: draft, showsValue: false), !isExcused(item) {
                return .aborted(at: UInt32(index), answer)
            }
        }
        return nil
    }

    package mutating func run(_ items: [KeyedWrite]) -> WriteAnswer {
        let start: (mark: Draft.Mark, bytes: Int) = (draft.mark(), bytes)
        var answers: [WriteAnswer] = []
        answers.reserveCapacity(items.count)
        for (index, item) in items.enumerated() {
            var answer: WriteAnswer = apply(item.write, to: item.key)
            bytes += answer.bytes
            if bytes > bytesMax { answer = .refused(.batchTooLarge) }
            guard answer.tookEffect || !item.isRequired && answer != .refused(.batchTooLarge) else {
                draft.undo(to: start.mark)
                bytes = start.bytes
                return .aborted(at: UInt32(index), answer)
            }
            answers.append(answer)
        }
        return .batch(answers)
    }

    /// Copies a collection's pages, so that the copy shares none with it. A string stays as it is.
    /// - Returns: nil if the collection is too large.
    package mutating func withOwnPages(_ content: Content, from source: Slot, to target: Slot) -> Content? {
        guard let head = content.head, let old = head.id else { return content }
        guard head.pageBytes <= bytesMax - bytes, let pages = names(old.name(in: .pages, of: source), source) else {
            return nil
        }
        bytes += Int(head.pageBytes)
        let id: CollectionID = draft.newCollectionID(in: target)
        for name in pages {
            guard let page = draft.copy(of: draft.entry(name, in: source)) else { continue }
            draft.put(page.content, expiry: nil, at: draft.unread(id.name(ofPage: name, in: target), in: target))
        }
        return content.renumbered(id)
    }
}

extension WriteAnswer {
    fileprivate var tookEffect: Bool {
        if case .written = self { true } else { false }
    }

    /// The size of the value in it.
    fileprivate var bytes: Int {
        switch self {
        case .written(.old(.entry(let entry))), .conflict(.entry(let entry)): entry.value.count
        case .written(.value(let value?)): value.count
        default: 0
        }
    }
}
