import TorcRequests
import XCTest

@testable import TorcModel
@testable import TorcProtocol
@testable import TorcRedis

/// A connection whose commands are carried out at once, in a memory that several may share.
final class TestSession {
    final class Shared { var memory = Memory() }

    let shared: Shared
    var session: RedisSession

    init(_ shared: Shared = Shared(), id: Int64 = 7) {
        self.shared = shared
        session = RedisSession(id: id)
    }

    /// A command as somebody types it; line ends of the reply are shown as blanks.
    func callAsFunction(_ line: String) throws -> String {
        let words = try RESPInline.split(Array(line.utf8)[...])
        let text = String(decoding: send(words), as: UTF8.self).replacingOccurrences(of: "\r\n", with: " ")
        return String(text.dropLast())
    }

    func send(_ words: [[UInt8]]) -> [UInt8] {
        var writer = RESPWriter(session.version)
        let now = shared.memory.now
        let command = RESPCommand(words)
        switch session.take(command, at: now, &writer) {
        case .answered, .reset, .denied: return writer.output.whole
        case .logIn(let call) where call.user == User.defaultName: session.welcome(call, &writer)
        case .logIn: writer.refuse(Denial(.wrongPassword).fault)
        case .closing: return writer.output.whole + Array("(closed)\r\n".utf8)
        case .crossSlot(let info, let slot) where info.merge != nil:
            var reply = run([command], isWrite: info.isWrite, acrossSlotsFrom: slot).procedureReply
            writer.output.bytes += reply?.next { _ in } ?? []
        case .data(let info, let slot):
            var reply = run(command, info, in: slot).procedureReply
            writer.output.bytes += reply?.next { _ in } ?? []
        case .crossSlot(_, let slot): writer.simple("across slots from \(slot)")
        case .procedure(let call): run(call, &writer)
        case .watch(let keys):
            let database = session.database
            session.watch(keys.map { RedisSession.Watched(key: $0, in: database, version: shared.memory.entry($0)?.version) })
            writer.ok()
        case .wait(let replicas, let patience):
            writer.simple("wait for \(replicas), \(patience.map { "\($0.components.seconds) s" } ?? "without end")")
        case .script(_, let slot): writer.simple("procedure of 1 in \(slot?.description ?? "no slot")")
        case .node(let kind): writer.simple("node \(kind)")
        }
        return writer.output.whole
    }

    private func run(_ command: RESPCommand, _ info: CommandInfo, in slot: Slot) -> Outcome {
        shared.memory.run(Procedure([command], in: session.database, session.version, isWrite: info.isWrite), in: slot)
    }

    private func run(_ commands: [RESPCommand], isWrite: Bool, acrossSlotsFrom slot: Slot) -> Outcome {
        var procedure = Procedure(commands, in: session.database, session.version, isWrite: isWrite)
        procedure.spansSlots = true
        return shared.memory.run(procedure, in: slot)
    }

    private func run(_ call: ProcedureCall, _ writer: inout RESPWriter) {
        let now = shared.memory.now
        if call.spansSlots, call.commands.count == 1, CommandTable.find(call.commands[0])?.merge != nil, let slot = call.slot {
            return call.write(run(call.commands, isWrite: call.isWrite, acrossSlotsFrom: slot), at: now, to: &writer) { $1.ok() }
        }
        if call.spansSlots { return writer.simple("across slots from \(call.slot?.description ?? "none")") }
        var procedure = Procedure(call.commands, in: call.database, session.version, isWrite: call.isWrite)
        procedure.expectations = call.expectations
        call.write(shared.memory.run(procedure, in: call.slot ?? Slot(key: [])), at: now, to: &writer) { $1.ok() }
    }

    /// Has each command answered as it says.
    func check(_ transcript: [(String, String)], file: StaticString = #filePath, line: UInt = #line) throws {
        for (command, reply) in transcript {
            XCTAssertEqual(try self(command), reply, command, file: file, line: line)
        }
    }
}
