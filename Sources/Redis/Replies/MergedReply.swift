import TorcBase
import TorcModel
import TorcProtocol

/// Builds the reply of a `SplitCommand` from the outcomes of its parts, which come in any order.
///
/// Invariant: the reply says that nothing was done only if no part can have taken effect.
package struct MergedReply {
    package let split: SplitCommand
    /// One for each key of an MGET.
    private var values: [ArraySlice<UInt8>?]
    /// How many more bytes of values the reply may have.
    private var bytesLeft: Int
    private var sum: Int64 = 0
    private var missing: Int
    /// The error of the first part that failed.
    private var fault: RedisFault?
    private var mayHaveWritten: Bool = false

    package init(_ split: SplitCommand, bytesMax: Int = Limits.replyBytesMax) {
        self.split = split
        bytesLeft = bytesMax
        values = split.merge == .values ? Array(repeating: nil, count: split.command.count - 1) : []
        missing = split.parts.count
    }

    package var isComplete: Bool { missing == 0 }
    package var hasFailed: Bool { fault != nil }

    /// The reply, if it is an error after which the whole command may be sent again.
    package var retryableFault: RedisFault? { !mayHaveWritten && fault?.isRetryable == true ? fault : nil }

    /// - Parameter outcome: of the part's command, or of the bare GET or SET that stood for it.
    package mutating func add(_ outcome: Outcome, ofPart part: Int) {
        missing -= 1
        switch (outcome, split.merge) {
        case (.found(let entry), .values): if !entry.isCollection { keep(entry.value[...], for: split.parts[part].keys[0]) }
        case (.notFound, .values): break
        case (.written(_, _, .none), .ok): mayHaveWritten = true
        default:
            var reply: ProcedureReply? = outcome.procedureReply
            if let bytes = reply?.next(publish: { _ in }) { return add(bytes, for: split.parts[part].keys) }
            fault = fault ?? RedisFault(ofProcedure: outcome)
            mayHaveWritten = mayHaveWritten || outcome.mayHaveWritten
        }
    }

    private mutating func add(_ reply: ArraySlice<UInt8>, for keys: [Int]) {
        var tokens: RESPTokens = RESPTokens(reply)
        switch (tokens.next(), split.merge) {
        case (.array, .values): for key in keys { if case .string(let value) = tokens.next() { keep(value, for: key) } }
        case (.number(let digits), .sum):
            sum &+= digits.integer ?? 0
            mayHaveWritten = mayHaveWritten || split.info.isWrite && sum > 0
        case (.string, .ok): mayHaveWritten = true
        case (.error(let text), _): fault = fault ?? RedisFault(bytes: Array(text))
        default: fault = fault ?? .unexpected
        }
    }

    private mutating func keep(_ value: ArraySlice<UInt8>, for key: Int) {
        bytesLeft -= value.count
        if bytesLeft >= 0 { values[key - 1] = value } else { fault = fault ?? RedisFault(.procedureTooLarge) }
    }

    package func write(to writer: inout RESPWriter) {
        if let fault { return writer.refuse(mayHaveWritten ? fault.afterPartialWrite : fault.withoutRetry) }
        switch split.merge {
        case .ok: writer.ok()
        case .sum: writer.integer(sum)
        case .values:
            writer.array(values.count)
            for value in values { if let value { writer.bulk(slice: value) } else { writer.null() } }
        }
    }
}
