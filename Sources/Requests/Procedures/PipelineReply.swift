import TorcModel

/// The one reply to a pipeline: the replies of the commands that have run, then their number in a byte. Only the first can be an error.
package struct PipelineReply {
    /// A later write finds a pending record by a scan of its log entry, so lists stay short.
    package static let commandsMax: Int = 128

    package let resp: ArraySlice<UInt8>
    package let count: Int

    /// Nil if the outcome has no reply.
    /// - Parameter publish: gets what the commands have published.
    package init?(_ outcome: Outcome, publish: (RESPCommand) -> Void) {
        guard var reply = outcome.procedureReply, let bytes = reply.next(publish: publish), let last = bytes.last else {
            return nil
        }
        (resp, count) = (bytes.dropLast(), Int(last))
    }

    /// How many commands a pipeline with that answer has run. It is an upper bound if they have published anything.
    package static func countMax(in answer: BriefAnswer) -> Int {
        var count: Int = commandsMax
        _ = answer.withReply { count = Int($0.last ?? 0) }
        return count
    }
}

extension Operation {
    package var isPipeline: Bool { if case .procedure(let procedure) = self { procedure.manner == .pipeline } else { false } }
}
