import TorcCommands
import TorcEngine
import TorcModel
import TorcRedis
import TorcRequests

/// Runs procedures whose words are commands of Redis. No I/O: the simulator has the same.
package final class CommandRunner: ProcedureRunner {
    /// What comes of a procedure that names no key, as long as it touches none.
    package enum Probe {
        case answered(Outcome)
        case needs(Slot)
        /// It has used up its share of the turn.
        case overran
    }

    let lua: Lua
    /// All runners of a node share them.
    package let libraries: LibraryInterpreters
    /// What PUBLISH answers in a script; the message leaves later.
    package var subscriberCount: (_ channel: [UInt8], _ isSharded: Bool) -> Int = { _, _ in 0 }
    /// Answers a script's command about the node, such as INFO. Nil if scripts cannot call it.
    package var report: (NodeCommand, RESPCommand, RESPVersion) -> [UInt8]? = { _, _, _ in nil }
    /// `redis.log`, with Redis's levels from 0, debug, to 3, warning.
    package var log: (_ line: String, _ level: Int) -> Void = { _, _ in }

    /// Monotonic, in microseconds. With a clock a procedure gets one `TimeShare`, and is given up after that; without one it runs on.
    package var clock: (() -> UInt64)?
    /// Steps of work between two looks at the clock; nil: the usual number.
    package var stepsPerLook: Int?
    /// Nil: it runs on the node's loop.
    let gate: Gate?

    /// Of a long reply, after which others are served.
    package var pieceBytes = 64 << 10
    /// That of the latest view.
    private var run: ProcedureRun?
    private var editing: Context?
    private lazy var probing = ProcedureRun(of: self, on: nil)

    package init() { (lua, libraries, gate) = (Lua(), LibraryInterpreters(), nil) }

    /// A runner for the thread of a long command. It reaches the node of `other` through `gate`.
    package init(like other: CommandRunner, behind gate: Gate) {
        (lua, libraries) = (Lua(bytesMax: Lua.memoryBytesMax), other.libraries)
        (self.gate, pieceBytes) = (gate, other.pieceBytes)
        subscriberCount = { [count = other.subscriberCount] channel, isSharded in gate.pass { count(channel, isSharded) } ?? 0 }
        report = { [ask = other.report] kind, command, version in gate.pass { ask(kind, command, version) } ?? nil }
        log = { [write = other.log] line, level in gate.pass { write(line, level) } }
    }

    package func makeRunner(behind gate: Gate) -> any ProcedureRunner { CommandRunner(like: self, behind: gate) }

    package var memoryBytes: Int { lua.memoryBytes + libraries.memoryBytes }

    package func run(_ procedure: Procedure, on view: any SlotView) throws(OperationFault) -> [UInt8] {
        try run(on: view).run(procedure, seed: view.draw())
    }

    package func run(_ command: CommandView, on view: any SlotView) -> CommandResult? {
        run(on: view).run(command, seed: view.draw())
    }

    package func edit(_ entry: DraftEntry, in draft: Draft, by action: Write.Action) throws(OperationFault) -> WriteResult {
        try context(on: draft).edit(entry, by: action)
    }

    package func removeExpiredFields(of entry: DraftEntry, in draft: Draft, countMax: Int) -> Int? {
        context(on: draft).removeExpiredFields(of: entry, countMax: countMax)
    }

    package func scores(of members: [[UInt8]], at entry: DraftEntry, in draft: Draft) -> [Double] {
        context(on: draft).scores(of: members, at: entry)
    }

    private func context(on draft: Draft) -> Context {
        let context: Context = editing.flatMap { $0.draft === draft ? $0 : nil } ?? Context(on: draft)
        editing = context
        return context
    }

    private func run(on view: any SlotView) -> ProcedureRun {
        if let run, run.view === view { return run }
        let new = ProcedureRun(of: self, on: view)
        // That view holds all that its transaction has fetched.
        if !(view is CrossSlotView) { run = new }
        return new
    }

    /// Runs it up to the first key that it computes.
    package func probe(_ procedure: Procedure, at now: Timestamp, seed: UInt64) -> Probe {
        probing.draft.begin(.zero, in: Slot(key: []), at: now)
        defer { probing.draft.end() }
        do {
            let reply = try probing.run(procedure, seed: seed)
            probing.draft.isVoid = probing.neededSlot != nil
            return probing.neededSlot.map { .needs($0) } ?? .answered(.answer(.reply(reply)))
        } catch {
            return probing.share.isUsedUp ? .overran : .answered(.refused(error))
        }
    }
}
