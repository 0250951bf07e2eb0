import TorcBase
import TorcModel
import TorcProtocol
import TorcRequests

extension CommandBundle {
    package typealias Arguments = UnsafeBufferPointer<UnsafeRawBufferPointer>

    /// Says which shard has a slot. Without one, each command has to keep to a single slot.
    package typealias ShardMap = (Slot) -> ShardID

    private static let procedureBytesMax: Int = 32 << 20
    /// The coordinator divides a bundle within one turn.
    private static let keysMax: Int = 250_000

    /// Nil if the procedure needs more than a bundle offers.
    package init?(_ procedure: Procedure, shards: ShardMap? = nil) {
        guard procedure.database == .zero, procedure.manner == .whole || procedure.manner == .alone, !procedure.isInquiry,
            procedure.lossesMax > 1
        else { return nil }
        self.init()
        var scripts: ArraySlice<Script?> = procedure.scripts[...]
        for command in procedure.commands {
            guard let info = CommandTable.find(command) else { return nil }
            let script: Script? = if case .script = info.kind { scripts.popFirst() ?? nil } else { nil }
            guard append(command, info, script, in: .zero, of: procedure, shards: shards) else { return nil }
        }
        watch(procedure.watchedKeys)
    }

    /// - Returns: false if the command cannot run at a leader by itself. Nothing is appended then.
    mutating func append(
        _ command: RESPCommand, _ info: CommandInfo, _ script: Script?, in database: Database, of procedure: Procedure,
        shards: ShardMap?
    ) -> Bool {
        // A script that has never run may be what kills a node, so it must not be retried at one leader after the other. A client
        // that skips its own invalidations has to learn every slot that it has changed.
        guard info.kind.isData || procedure.rights == nil && procedure.lossesMax > 1 && !procedure.commitsAlone,
            procedure.need != .nothing, !command.hasLargeWords, commands.size + command.size <= Self.procedureBytesMax,
            info.accepts(count: command.count),
            slots.count + (info.merge == nil ? 0 : command.count / info.keyStep) <= Self.keysMax
        else { return false }
        var flags: CommandView.Flags = CommandView.Flags(procedure.version, reportsReads: procedure.reportsReads)
        // In a transaction it does not block.
        if info.mayWait, procedure.manner == .whole { flags.insert(.transaction) }
        var isAppended: Bool = false
        command.withWords {
            isAppended = append($0, resp: nil, info, script, in: database, flags, shards: procedure.commitsAlone ? nil : shards)
        }
        return isAppended
    }

    /// - Parameters:
    ///   - resp: the command as the client sent it, if that is at hand.
    ///   - flags: those that do not depend on the command.
    /// - Returns: false if the command may block or use keys of several shards together. Nothing is appended then.
    package mutating func append(
        _ arguments: Arguments, resp: UnsafeRawBufferPointer?, _ info: CommandInfo, _ script: Script?, in database: Database,
        _ flags: CommandView.Flags, shards: ShardMap?
    ) -> Bool {
        // Only the session checks a subcommand, so one that is still in the read buffer stays out.
        guard info.kind.isData || script != nil, !info.isContainer || resp == nil, info.keepsToNamedKeys(with: arguments),
            !info.mayWait(with: arguments) || flags.contains(.transaction)
        else { return false }
        let flags: CommandView.Flags = info.isWrite(running: script) ? flags.union(.writes) : flags
        if let merge = info.merge, arguments.count > 1 + info.keyStep, database == .zero {
            return split(arguments, step: info.keyStep, merge, flags)
        }
        guard
            let (slot, isWide) = info.evidentSlot(of: arguments, in: database).map({ ($0, false) })
                ?? Self.reach(of: arguments, info, shards)
        else { return false }
        func add(_ resp: UnsafeRawBufferPointer) {
            append(CommandView(resp, script: script, in: database, flags), in: slot, hasOtherSlots: isWide)
        }
        guard let resp else {
            var writer: RESPWriter = RESPWriter(.two)
            writer.array(arguments.count)
            for argument in arguments { writer.bulk(argument) }
            writer.output.bytes.withUnsafeBytes(add)
            return true
        }
        add(resp)
        return true
    }

    /// Nil unless the command names keys, and all of them are in one shard.
    private static func reach(of arguments: Arguments, _ info: CommandInfo, _ shards: ShardMap?) -> CommandInfo.Reach? {
        let command: RESPCommand = RESPCommand(count: arguments.count) { arguments[$0] }
        guard let reach = try? info.reach(of: command, in: .zero) else { return nil }
        guard reach.spansSlots else { return reach }
        guard let shards, case let shard = shards(reach.slot) else { return nil }
        return info.keys(of: command).allSatisfy { shards(Slot(key: $0)) == shard } ? reach : nil
    }

    /// - Parameter step: the arguments that belong to one key.
    private mutating func split(_ arguments: Arguments, step: Int, _ merge: Merge, _ flags: CommandView.Flags) -> Bool {
        guard (arguments.count - 1).isMultiple(of: step) else { return false }
        var writer: RESPWriter = RESPWriter(.two)
        append(keyCount: (arguments.count - 1) / step, merge) { index, add in
            let key: Int = 1 + index * step
            writer.output.bytes.removeAll(keepingCapacity: true)
            writer.array(1 + step)
            writer.bulk(arguments[0])
            for argument in arguments[key..<(key + step)] { writer.bulk(argument) }
            writer.output.bytes.withUnsafeBytes { add(CommandView($0, in: .zero, flags), Slot(key: arguments[key])) }
        }
        return true
    }
}
