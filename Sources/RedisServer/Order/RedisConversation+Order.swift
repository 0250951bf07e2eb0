import TorcConnections
import TorcInterface
import TorcModel
import TorcProcedures
import TorcRedis
import TorcRequests

/// Holds back the rest of a pipeline until all before it is answered.
final class Barrier: RedisJob {
    func begin(_ conversation: RedisConversation) { conversation.end {} }
}

/// The same for a command that has been read already.
final class DeferredCommand: RedisJob {
    private let resume: (RedisConversation) -> Void

    init(_ resume: @escaping (RedisConversation) -> Void) { self.resume = resume }

    func begin(_ conversation: RedisConversation) { conversation.end { resume(conversation) } }
}

/// Tells `ConnectionOrder` what a Redis command may do.
extension RedisConversation {
    /// True if a command waits for open commands of other slots.
    var isStrict: Bool { order.isStrict && !order.isOneLog }

    /// True while a command that has waited is taken up. It takes the commands behind it along, since pairs such as
    /// `GET k`, `SET k` would otherwise cost a commit each.
    var isResuming: Bool { order.heldSequence == answers.tail && answers.isEmpty }

    /// Reads from copies keep no order in any ring.
    @inline(__always)
    func followOrder() {
        let isOneLog: Bool = session.hasOneLog
        order.follow(
            isStrict: (isOneLog || (session.pipelineOrder ?? redis.pipelineOrder) == .strict) && seen == nil, isOneLog: isOneLog)
    }

    /// Whether the next command has to wait. It then stays in the input, where it can join a bundle.
    func mustNextCommandWait() -> Bool {
        guard !answers.isEmpty else { return false }
        var mustWait: Bool = false
        _ = reader.showWords(behind: 0) { arguments, _ in
            mustWait = !admits(arguments)
            return false
        }
        return mustWait
    }

    /// Says how many of the requests in the read buffer may be sent now. They count as open from here on.
    @inline(__always)
    func admit(_ requests: UnsafeBufferPointer<RequestView>) -> Int {
        if let tracker { admit(requests, for: tracker) } else { order.admit(requests, behind: answers.sequences) }
    }

    func admits(_ command: RESPCommand) -> Bool {
        guard !answers.isEmpty else { return true }
        var isAdmitted: Bool = true
        command.withWords { isAdmitted = admits($0) }
        return isAdmitted
    }

    private func admits(_ arguments: CommandBundle.Arguments) -> Bool {
        orderRequest(of: arguments).map { order.admits($0, behind: answers.sequences) } ?? true
    }

    /// Nil for a command that uses no key now. A job waits by itself, and EXEC is judged by its procedure.
    private func orderRequest(of arguments: CommandBundle.Arguments) -> ConnectionOrder.Request? {
        guard session.queuedCommands < 0, let info = CommandTable.find(arguments[0]), info.accepts(count: arguments.count) else {
            return nil
        }
        var slot: Slot? {
            info.evidentSlot(of: arguments, in: session.database)
                ?? (try? info.slot(of: RESPCommand(count: arguments.count) { arguments[$0] }, in: session.database))
        }
        switch info.kind {
        case .data:
            // The parts of a `SplitRead` keep to their slots.
            if !order.isStrict, info.merge != nil, !info.isWrite {
                return ConnectionOrder.Request(isWrite: false, in: Slot(key: []))
            }
            return orderRequest(info, in: order.isStrict && order.isOneLog ? nil : slot)
        case .script(let kind): return order.request(isWrite: !kind.isReadOnly, in: order.isStrict ? nil : slot, isScript: true)
        case .session(.multi) where isStrict: return ConnectionOrder.Request(isWrite: true, in: nil)
        case .session, .node: return nil
        }
    }

    func orderRequest(_ info: CommandInfo, in slot: Slot?) -> ConnectionOrder.Request {
        let mayLeaveSlot: Bool = info.mayRelocate || info.hasHiddenKeys && session.database == .zero && !redis.redirects
        var request: ConnectionOrder.Request = ConnectionOrder.Request(isWrite: info.isWrite, in: mayLeaveSlot ? nil : slot)
        request.handsOver = info.handsOver && !redis.redirects && !session.isInOneLog
        return request
    }

    /// Under `per-key`, a script is trusted to keep to its slot once it has done so, until it does not.
    func orderRequest(of prepared: PreparedProcedure, in slot: Slot) -> ConnectionOrder.Request {
        let (call, scripts): (ProcedureCall, [Script?]) = (prepared.call, prepared.procedure.scripts)
        let isOfZero: Bool = !redis.redirects && prepared.procedure.database == .zero
        let mayLeaveSlot: Bool =
            call.spansSlots || scripts.contains(where: maySpanSlots)
            || isOfZero && (call.hasHiddenKeys || prepared.hasUntriedScript)
        var request: ConnectionOrder.Request = order.request(
            isWrite: prepared.procedure.isWrite, in: mayLeaveSlot ? nil : slot, isScript: !scripts.isEmpty)
        request.handsOver = isOfZero && call.handsOver
        return request
    }

    /// Of a request that was admitted as a command.
    func orderRequest(of operation: Operation, in slot: Slot) -> ConnectionOrder.Request {
        guard case .procedure(let procedure) = operation else {
            return ConnectionOrder.Request(isWrite: operation.isWrite, in: slot)
        }
        // In a ring of one shard, a command on several slots goes to its first.
        let isKnown: Bool = !procedure.spansSlots && !(order.isOneLog && procedure.database == .zero)
        return order.request(isWrite: procedure.isWrite, in: isKnown ? slot : nil, isScript: !procedure.scripts.isEmpty)
    }
}
