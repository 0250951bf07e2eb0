import TorcBase
import TorcModel
import TorcProtocol

extension CommandBundle {
    package typealias Arguments = UnsafeBufferPointer<UnsafeRawBufferPointer>

    private static let procedureBytesMax: Int = 32 << 20
    /// A leader runs its part within one turn.
    private static let keysMax: Int = 100_000

    /// Nil if the procedure needs more than a bundle offers.
    package init?(_ procedure: Procedure) {
        // A script that has never run may be what kills a node, so it must not be retried at one leader after the other.
        guard procedure.database == .zero, procedure.manner == .whole || procedure.manner == .alone,
            procedure.expectations.isEmpty, procedure.rights == nil, procedure.need != .nothing, procedure.lossesMax > 1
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
            command.withWords { isAppended = append($0, resp: nil, info, script, procedure.version) }
            guard isAppended else { return nil }
        }
    }

    /// - Parameter resp: the command as the client sent it, if that is at hand.
    /// - Returns: false if the command may block or use keys of several slots together. Nothing is appended then.
    package mutating func append(
        _ arguments: Arguments, resp: UnsafeRawBufferPointer?, _ info: CommandInfo, _ script: Script?, _ version: RESPVersion
    ) -> Bool {
        guard info.isForSeries, !info.hasHiddenKeys, !info.mayWait(with: arguments) else { return false }
        var flags: CommandView.Flags = version == .three ? .resp3 : []
        if info.isWrite { flags.insert(.writes) }
        if case .script(let kind) = info.kind {
            guard let script else { return false }
            if !kind.isReadOnly, !script.isReadOnly { flags.insert(.writes) }
        }
        if let merge = info.merge, arguments.count > 1 + info.keyStep {
            return split(arguments, step: info.keyStep, merge, flags)
        }
        guard let slot = info.evidentSlot(of: arguments, in: .zero) ?? Self.slot(of: arguments, info) else { return false }
        guard let resp else {
            var writer: RESPWriter = RESPWriter(.two)
            writer.array(arguments.count)
            for argument in arguments { writer.bulk(argument) }
            writer.output.bytes.withUnsafeBytes { append(CommandView($0, script: script, in: .zero, flags), in: slot) }
            return true
        }
        append(CommandView(resp, script: script, in: .zero, flags), in: slot)
        return true
    }

    private static func slot(of arguments: Arguments, _ info: CommandInfo) -> Slot? {
        try? info.slot(of: RESPCommand(count: arguments.count) { arguments[$0] }, in: .zero)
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
