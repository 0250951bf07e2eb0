import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

/// A request on its way to an answer.
struct Exchange {
    typealias Outcome = Result<Answer, TorcError>

    /// Who wants the answer.
    enum Asker {
        /// Called once, on the loop's thread.
        case caller(@Sendable (Outcome) -> Void)
        /// The client itself, to learn about the ring.
        case session(Question)
        /// To find a server that lives. It goes from one to the next as a caller's does.
        case sideLines(onFailure: @Sendable (TorcError) -> Void)
        /// Whoever it was has been answered otherwise, and it is still on the wire.
        case nobody
    }

    /// What a client asks on its own.
    enum Question {
        /// Who leads which slot.
        case slots
        /// Whether the node behind a new connection is the one that was to be reached.
        case name
        /// Whether a node that says nothing still leads a slot.
        case leader(of: Slot, insteadOf: String)
    }

    /// The request as it goes on the wire the first time.
    let bytes: [UInt8]
    /// Of a batch that of its first write; empty where there is none.
    let key: [UInt8]
    let database: Database
    /// Of its key; nil: any node answers it, for itself.
    let slot: Slot?
    let isWrite: Bool
    /// Of an operator.
    let isOrder: Bool
    /// Whether only the leader of its slot answers it. A read at `one` is answered by any node that has a copy.
    let needsLeader: Bool
    /// Whether it may be sent twice: a write without a name could overwrite what another client wrote since.
    let mayRepeat: Bool
    var asker: Asker
    /// Milliseconds on the loop's clock; set when the loop takes it.
    var deadline: UInt64 = 0
    /// How often a server may have got it.
    var sendings = 0
    /// How far its slot had been seen by this client when a read at `one` was sent.
    private(set) var floor = Version.zero

    /// - Parameter bytes: `request` as a line.
    init(_ request: JSONRequest, bytes: [UInt8], command: LoneCommand? = nil, asker: Asker) {
        self.bytes = bytes
        key = request.key
        database = request.database
        self.asker = asker
        isOrder = request.isOrder
        if let command {
            // The ring knows a write again by its name only in a slot, which PUBLISH and FUNCTION do not have.
            (slot, isWrite) = (command.slot, command.isWrite || command.info.publishes)
            (needsLeader, mayRepeat) = (true, slot != nil || !isWrite)
            return
        }
        guard case .operation(let operation) = request.kind else {
            (slot, isWrite, needsLeader, mayRepeat) = (nil, false, false, true)
            return
        }
        slot = request.slot
        isWrite = operation.isWrite
        needsLeader = isWrite || request.consistency != .one
        mayRepeat = !isWrite || request.name != nil
    }

    /// Appends the request as it is to be sent next.
    /// - Parameters:
    ///   - seen: by the client, up to now.
    ///   - isFirst: true for a connection's first request on keys. Callers share the connection, and need no order across slots.
    mutating func write(to output: inout [UInt8], seen: SeenVersions, isFirst: Bool = false) {
        if readsAnyCopy, let slot { floor = seen.floor(of: slot) }
        let end: [UInt8] = (ending(seen) ?? []) + (isFirst ? Array(",\"pipeline_order\":\"per-key\"".utf8) : [])
        guard !end.isEmpty else { return output.append(contentsOf: bytes) }
        // Every request ends with a bracket and a newline.
        output.append(contentsOf: bytes.dropLast(2))
        output += end
        output.append(contentsOf: "}\n".utf8)
    }

    private func ending(_ seen: SeenVersions) -> [UInt8]? {
        if isWrite { return wasSent ? Array(",\"retry\":true".utf8) : nil }
        guard readsAnyCopy, let slot else { return nil }
        return Array(",\"seen\":\"".utf8) + seen.only(slot).text + [UInt8(ascii: "\"")]
    }

    var wasSent: Bool { sendings > 0 }

    /// A read at `one`.
    var readsAnyCopy: Bool { slot != nil && !needsLeader }

    var isFromCaller: Bool {
        switch asker {
        case .caller, .sideLines: true
        case .session, .nobody: false
        }
    }

    /// Among whose requests it keeps its place; nil: it may overtake others.
    var lane: Slot? { needsLeader ? slot : nil }

    func fail(_ error: TorcError) {
        if case .caller(let finish) = asker { finish(.failure(error)) }
        if case .sideLines(let onFailure) = asker { onFailure(error) }
    }

    /// Ends it without an answer: of a write or an order that was sent nobody knows the outcome.
    func giveUp(_ code: TorcError.Code, _ reason: String, cause: (any Error)? = nil) {
        giveUp(TorcError(code, reason, cause: cause))
    }

    func giveUp(_ error: TorcError) {
        fail((isWrite || isOrder) && wasSent ? error.leavingUnknown(isWrite ? "write" : "order") : error)
    }
}
