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
        // A script that has never run may be what kills a node, so it must not be retried at one leader after the other.
        guard procedure.database == .zero, procedure.manner == .whole || procedure.manner == .alone,
            !procedure.isInquiry, procedure.rights == nil, procedure.need != .nothing, procedure.lossesMax > 1
        else { return nil }
        self.init()
        var scripts: ArraySlice<Script?> = procedure.scripts[...]
        for command in procedure.commands {
            guard !command.hasLargeWords, commands.size + command.size <= Self.procedureBytesMax,
                let info = CommandTable.find(command), info.accepts(count: command.count),
                slots.count + (info.merge == nil ? 0 : command.count / info.keyStep) <= Self.keysMax
            else { return nil }
            let script: Script? = if case .script = info.kind { scripts.popFirst() ?? nil } else { nil }
            var isAppended: Bool = false
            command.withWords { isAppended = append($0, resp: nil, info, script, procedure.version, shards: shards) }
            guard isAppended else { return nil }
        }
        watch(procedure.watchedKeys)
    }

    /// - Parameter resp: the command as the client sent it, if that is at hand.
    /// - Returns: false if the command may block or use keys of several shards together. Nothing is appended then.
    package mutating func append(
        _ arguments: Arguments, resp: UnsafeRawBufferPointer?, _ info: CommandInfo, _ script: Script?, _ version: RESPVersion,
        shards: ShardMap?
    ) -> Bool {
        // Only the session checks a subcommand, so one that is still in the read buffer stays out.
        guard info.isForLists || info.isContainerOnKeys && resp == nil, !info.hasHiddenKeys, !info.mayWait(with: arguments)
        else { return false }
        var flags: CommandView.Flags = version == .three ? .resp3 : []
        guard info.kind.isData || script != nil else { return false }
        if info.isWrite(running: script) { flags.insert(.writes) }
        if let merge = info.merge, arguments.count > 1 + info.keyStep {
            return split(arguments, step: info.keyStep, merge, flags)
        }
        guard
            let (slot, isWide) = info.evidentSlot(of: arguments, in: .zero).map({ ($0, false) })
                ?? Self.reach(of: arguments, info, shards)
        else { return false }
        func add(_ resp: UnsafeRawBufferPointer) {
            append(CommandView(resp, script: script, in: .zero, flags), in: slot, hasOtherSlots: isWide)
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
