import TorcProtocol
import TorcRedis

/// Runs procedures whose words are commands of Redis. No I/O: the simulator has the same.
package final class CommandRunner: ProcedureRunner {
    /// What comes of a procedure that names no key, as long as it touches none.
    package enum Probe {
        case answered(Outcome)
        case needs(Slot)
    }

    let lua = Lua()
    /// What PUBLISH answers in a script; the message leaves later.
    package var subscriberCount: (_ channel: [UInt8], _ isSharded: Bool) -> Int = { _, _ in 0 }
    /// `redis.log`, with Redis's levels from 0, debug, to 3, warning.
    package var log: (_ line: String, _ level: Int) -> Void = { _, _ in }

    /// What this thread has used, in milliseconds.
    package var processorTime: () -> UInt64 = { 0 }

    package init() {}

    package var memoryBytes: Int { lua.memoryBytes }

    package func run(_ procedure: Procedure, on view: any SlotView) -> [UInt8]? {
        ProcedureRun(of: self, in: procedure.database, on: view, at: view.now, seed: view.draw()).run(procedure)
    }

    /// Runs it up to the first key that it computes.
    package func probe(_ procedure: Procedure, at now: Timestamp, seed: UInt64) -> Probe {
        let run = ProcedureRun(of: self, in: .zero, on: nil, at: now, seed: seed)
        let reply = run.run(procedure)
        return run.neededSlot.map { .needs($0) } ?? .answered(reply.map { .answer(.reply($0)) } ?? .refused(.procedureTooSlow))
    }
}
