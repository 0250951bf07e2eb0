import TorcBase
import TorcModel
import TorcProtocol
import TorcRequests

/// An MGET, EXISTS or TOUCH as one read for each slot, for a connection that asks for no common moment: one that reads from copies, or has
/// `pipeline-order=per-key`. The outcomes of the parts come in any order.
package struct SplitRead {
    package struct Part: Equatable {
        package let slot: Slot
        /// The indices of the arguments that are its keys.
        package fileprivate(set) var keys: [Int]
    }

    /// All parts are under way at once, so a larger command goes whole.
    private static let keysMax: Int = 16_384

    package let command: RESPCommand
    package let info: CommandInfo
    package private(set) var parts: [Part] = []
    /// The error of the first part that failed.
    package private(set) var fault: RedisFault?
    /// One for each key of an MGET.
    private var values: [ArraySlice<UInt8>?]
    private var bytesLeft: Int
    private var sum: Int64 = 0
    private var answeredCount: Int = 0

    /// Nil if the command has to go whole.
    package init?(_ command: RESPCommand, _ info: CommandInfo, replyBytesMax: Int = Limits.replyBytesMax) {
        guard info.merge != nil, !info.isWrite, command.count <= Self.keysMax else { return nil }
        (self.command, self.info, bytesLeft) = (command, info, replyBytesMax)
        values = Array(repeating: nil, count: info.merge == .values ? command.count - 1 : 0)
        var partIndices: [Slot: Int] = [:]
        for index in 1..<command.count {
            guard command.slice(index).count <= Limits.keyBytesMax, let slot = command.slot(of: index) else { return nil }
            if let known = partIndices[slot] {
                parts[known].keys.append(index)
            } else {
                partIndices[slot] = parts.count
                parts.append(Part(slot: slot, keys: [index]))
            }
        }
    }

    package var isComplete: Bool { answeredCount == parts.count }

    package func command(of part: Part) -> RESPCommand { command.selecting([0] + part.keys) }

    /// - Parameter outcome: of the part's command, or of the bare GET that stood for it.
    package mutating func add(_ outcome: Outcome, ofPart part: Int) {
        answeredCount += 1
        if case .found(let entry) = outcome { return entry.isCollection ? () : keep(entry.value[...], for: parts[part].keys[0]) }
        guard outcome != .notFound else { return }
        var reply: ProcedureReply? = outcome.procedureReply
        guard let bytes = reply?.next(publish: { _ in }) else { return fault = fault ?? RedisFault(ofProcedure: outcome) }
        var tokens: RESPTokens = RESPTokens(bytes)
        switch tokens.next() {
        case .array: for key in parts[part].keys { if case .string(let value) = tokens.next() { keep(value, for: key) } }
        case .number(let digits): sum &+= digits.integer ?? 0
        case .error(let text): fault = fault ?? RedisFault(bytes: Array(text))
        default: fault = fault ?? .unexpected
        }
    }

    private mutating func keep(_ value: ArraySlice<UInt8>, for key: Int) {
        bytesLeft -= value.count
        if bytesLeft >= 0, key <= values.count {
            values[key - 1] = value
        } else {
            fault = fault ?? RedisFault(.procedureTooLarge)
        }
    }

    package func write(to writer: inout RESPWriter) {
        if let fault { return writer.refuse(fault.withoutRetry) }
        guard info.merge == .values else { return writer.integer(sum) }
        writer.array(values.count)
        for value in values { if let value { writer.bulk(slice: value) } else { writer.null() } }
    }
}
