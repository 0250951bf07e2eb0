import TorcCluster
import TorcConnections
import TorcModel
import TorcRedis

/// FLUSHALL, FLUSHDB and SCRIPT FLUSH.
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

    private enum Question {
        case emptySlots
        case page(Part)
        /// `rest` is what remains to be deleted in the slot after this write.
        case write(Slot, rest: Part?)
    }

    private static let pageMax: UInt32 = 1_000
    private static let questionsMax: Int = 128

    private let scopes: [WalkScope]
    /// If given, it finishes a job that has deleted everything.
    private let onSuccess: ((RedisConversation) -> Void)?
    private weak var conversation: RedisConversation?
    private var unaskedLeaders: [Slot] = []
    private var emptySlots: SlotSet = SlotSet()
    /// The next one last. Nil until the leaders have answered.
    private var parts: [Part]?
    private var questions: [Int: Question] = [:]
    private var lastTag: Int = 0
    /// An answer may come while its question is asked.
    private var isAsking: Bool = false
    private var fault: RedisFault?
    private var mayHaveDeleted: Bool = false

    init(_ scopes: [WalkScope], onSuccess: ((RedisConversation) -> Void)? = nil) {
        self.scopes = scopes
        self.onSuccess = onSuccess
    }

    func begin(_ conversation: RedisConversation) {
        self.conversation = conversation
        if scopes.contains(where: { $0.slots.count > 1 }) { unaskedLeaders = conversation.redis.slotOfEachLeader() }
        goOn()
    }

    private func goOn() {
        guard !isAsking, let conversation else { return }
        isAsking = true
        while let slot = unaskedLeaders.popLast() { ask(.query(.emptySlots), of: slot, .emptySlots) }
        if parts == nil, questions.isEmpty { parts = scopes.flatMap { parts(of: $0, conversation) }.reversed() }
        while fault == nil, questions.count < Self.questionsMax, let part = parts?.popLast() { begin(part) }
        isAsking = false
        if questions.isEmpty { finish(conversation) }
    }

    private func parts(of scope: WalkScope, _ conversation: RedisConversation) -> [Part] {
        if case .space(_, let slot) = scope { return emptySlots.contains(slot) ? [] : [Part(scope: scope, slot: slot)] }
        return emptySlots.complement.filter { scope.includes($0, for: conversation) }.map { Part(scope: scope, slot: $0) }
    }

    private func begin(_ part: Part) {
        guard part.scope.space == .database, let database = Database(in: part.slot) else {
            let query: SlotQuery = part.scope.page(after: part.after, countMax: Self.pageMax, withExpired: true)
            return ask(.query(query), of: part.slot, .page(part))
        }
        let procedure: Procedure = Procedure([RESPCommand([Array("flushdb".utf8)])], in: database, .two, isWrite: true)
        ask(.procedure(procedure), of: part.slot, .write(part.slot, rest: nil))
    }

    private func ask(_ operation: Operation, of slot: Slot, _ question: Question) {
        lastTag += 1
        questions[lastTag] = question
        conversation?.askLeader(operation, slot: slot, tag: lastTag)
    }

    func take(_ outcome: Outcome, of tag: Int) {
        switch (questions.removeValue(forKey: tag), outcome) {
        case (nil, _): return
        case (.emptySlots, .answer(.slots(let words))): emptySlots.formUnion(SlotSet(words: words) ?? SlotSet())
        case (.page(let part), .answer(.keys(let keys, let after, _))):
            let keys: [[UInt8]] = part.scope.space == .scripts ? keys.filter(Space.isScript) : keys
            delete(keys, in: part.slot, rest: after.map { Part(scope: part.scope, slot: part.slot, after: $0) })
        case (.write(let slot, let rest), .batch(let version, _, _)), (.write(let slot, let rest), .written(let version, _, _)):
            mayHaveDeleted = true
            conversation?.lastWrite = (slot, version)
            if let rest { parts?.append(rest) }
        default:
            mayHaveDeleted = mayHaveDeleted || outcome.mayHaveWritten
            fault = fault ?? RedisFault(outcome)
        }
        goOn()
    }

    private func delete(_ keys: [[UInt8]], in slot: Slot, rest: Part?) {
        guard !keys.isEmpty else {
            if let rest { parts?.append(rest) }
            return
        }
        let delete: Write = Write(.delete, for: .forever)
        ask(.batch(keys.map { KeyedWrite(key: $0, write: delete, isRequired: false) }), of: slot, .write(slot, rest: rest))
    }

    private func finish(_ conversation: RedisConversation) {
        self.conversation = nil
        // A slot that was skipped as empty may still have keys at a lagging copy, which this client must not read.
        conversation.seen?.seeUnknown()
        if let onSuccess, fault == nil { return onSuccess(conversation) }
        let fault: RedisFault? = mayHaveDeleted ? fault?.afterPartialWrite : fault
        conversation.finish { writer in
            if let fault { writer.refuse(fault) } else { writer.ok() }
        }
    }
}
