import TorcCluster
import TorcConnections
import TorcModel
import TorcRedis

/// SCRIPT FLUSH, and FLUSHALL and FLUSHDB with `-redis-cluster`.
///
/// A one-slot database is flushed by one write, which leaves a `FlushMarker`. Scripts, and database 0 if it is sharded,
/// are listed and deleted page by page. A flush of several slots first asks their leaders which are empty.
final class FlushJob: RedisJob {
    /// What is to be deleted in one slot.
    private struct Part {
        let scope: WalkScope
        let slot: Slot
        var after: [UInt8]?
    }

    private static let pageMax: UInt32 = 1_000
    private static let questionsMax: Int = 128

    private let scopes: [WalkScope]
    /// Finishes a job that has deleted everything.
    private let onSuccess: (RedisConversation) -> Void
    private weak var conversation: RedisConversation?
    private var emptySlots: SlotSet = SlotSet()
    /// A stack of the parts that are left.
    private var parts: [Part] = []
    private var fault: RedisFault?
    private var mayHaveDeleted: Bool = false

    init(_ scopes: [WalkScope], onSuccess: @escaping (RedisConversation) -> Void) {
        self.scopes = scopes
        self.onSuccess = onSuccess
    }

    func begin(_ conversation: RedisConversation) {
        self.conversation = conversation
        guard scopes.contains(where: { $0.slots.count > 1 }) else { return deleteAllParts() }
        EmptySlots.ask(for: conversation) { [self] empty, failure in
            emptySlots = empty
            if let failure { noteFailure(failure) }
            deleteAllParts()
        }
    }

    private func deleteAllParts() {
        guard let conversation else { return }
        parts = scopes.flatMap { parts(of: $0, conversation) }.reversed()
        RequestWindow.run(size: Self.questionsMax) { [self] _, done in
            guard fault == nil, let part = parts.popLast() else { return false }
            delete(part, done)
            return true
        } finish: { [self] in
            finish()
        }
    }

    private func parts(of scope: WalkScope, _ conversation: RedisConversation) -> [Part] {
        if case .space(_, let slot) = scope { return emptySlots.contains(slot) ? [] : [Part(scope: scope, slot: slot)] }
        return emptySlots.complement.filter { scope.includes($0, for: conversation) }.map { Part(scope: scope, slot: $0) }
    }

    /// Deletes the part with a marker, or else deletes its next page and puts the rest back on the stack.
    private func delete(_ part: Part, _ done: @escaping () -> Void) {
        if part.scope.space == .database, let database = Database(in: part.slot) {
            let procedure: Procedure = Procedure([RESPCommand([Array("flushdb".utf8)])], in: database, .two, isWrite: true)
            return write(.procedure(procedure), in: part.slot, done)
        }
        ask(.query(part.scope.page(after: part.after, countMax: Self.pageMax, withExpired: true)), of: part.slot) {
            [self] outcome in
            guard case .answer(.keys(let names, let after, _)) = outcome else {
                noteFailure(outcome)
                return done()
            }
            let keys: [[UInt8]] = part.scope.space == .scripts ? names.filter(Space.isScript) : names
            let batch: [KeyedWrite] = keys.map { KeyedWrite(key: $0, write: Write(.delete, for: .forever), isRequired: false) }
            let endPage: () -> Void = { [self] in
                if let after { parts.append(Part(scope: part.scope, slot: part.slot, after: after)) }
                done()
            }
            if batch.isEmpty { endPage() } else { write(.batch(batch), in: part.slot, endPage) }
        }
    }

    private func write(_ operation: Operation, in slot: Slot, _ done: @escaping () -> Void) {
        ask(operation, of: slot) { [self] outcome in
            switch outcome {
            case .batch(let version, _, _), .written(let version, _, _):
                mayHaveDeleted = true
                conversation?.lastWrite = (slot, version)
            default: noteFailure(outcome)
            }
            done()
        }
    }

    private func ask(_ operation: Operation, of slot: Slot, then handle: @escaping (Outcome) -> Void) {
        if let conversation { conversation.ask(operation, slot: slot, at: conversation.levelOfLeader, then: handle) }
    }

    private func noteFailure(_ outcome: Outcome) {
        mayHaveDeleted = mayHaveDeleted || outcome.mayHaveWritten
        fault = fault ?? RedisFault(outcome)
    }

    private func finish() {
        guard let conversation else { return }
        // A slot that was skipped as empty may still have keys at a lagging copy, which this client must not read.
        conversation.seen?.seeUnknown()
        guard let fault else { return onSuccess(conversation) }
        conversation.fail(mayHaveDeleted ? fault.afterPartialWrite : fault)
    }
}
