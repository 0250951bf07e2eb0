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
}
