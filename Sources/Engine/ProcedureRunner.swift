import TorcModel
import TorcRequests

/// Knows what commands mean. Replication is handed one, as it is handed a store.
package protocol ProcedureRunner: AnyObject {
    /// - Parameter view: valid within the call.
    /// - Returns: the bytes of a `ProcedureReply`.
    /// - Throws: where it takes too much: nothing of it is to count.
    func run(_ procedure: Procedure, on view: any SlotView) throws(OperationFault) -> [UInt8]

    /// Runs one command after whatever the view's draft holds already. No member of the slot may be short of room.
    /// - Returns: nil if nothing was done: the reply needs pieces, or the command needs a draft of its own or more time.
    func run(_ command: CommandView, on view: any SlotView) -> CommandResult?

    /// A runner with an interpreter of its own, for the thread of one long command. It runs until the gate is abandoned.
    func makeRunner(behind gate: Gate) -> any ProcedureRunner

    /// Changes a string as the command of the same meaning does, and keeps its expiry. Changes nothing if it throws, unless the
    /// string is paged and damaged.
    func edit(_ entry: DraftEntry, in draft: Draft, by action: Write.Action) throws(OperationFault) -> WriteResult

    /// Removes up to `countMax` expired fields of a hash, and the key with its last field.
    /// - Returns: how many it has removed; nil if the hash is damaged, and then nothing has changed.
    func removeExpiredFields(of entry: DraftEntry, in draft: Draft, countMax: Int) -> Int?

    /// The score of each member in a set or sorted set, or NaN if it is missing. Empty if the key is neither, or is damaged.
    func scores(of members: [[UInt8]], at entry: DraftEntry, in draft: Draft) -> [Double]

    /// The keys that the procedure's commands and scripts declare.
    func declaredKeys(of procedure: Procedure, in layout: DatabaseLayout) -> [(key: [UInt8], database: Database)]

    /// The end from which the blocking command of a waiter pops; nil if it reads streams.
    func side(poppedBy procedure: Procedure) -> Side?

    /// The procedure's commands as a bundle; nil if one of them needs keys of several shards together.
    /// - Parameter shards: says which shard has a slot.
    func bundle(of procedure: Procedure, shards: @escaping (Slot) -> ShardID) -> CommandBundle?

    /// The ways to run some of the transaction's commands at their leaders, best first.
    func divisions(of procedure: Procedure, in layout: DatabaseLayout, shards: @escaping (Slot) -> ShardID)
        -> [DividedTransaction]

    /// Nil unless the procedure is a lone FLUSHALL, or FLUSHDB of the sharded database 0.
    func flushScope(of procedure: Procedure) -> FlushScope?
}

package struct CommandResult {
    /// In RESP; valid until the runner is used again.
    package let reply: UnsafeRawBufferPointer
    /// The bytes of the whole `ProcedureReply`, if a script has published something.
    package let withMessages: [UInt8]?
    package let lookups: (all: UInt16, misses: UInt16)

    package init(reply: UnsafeRawBufferPointer, withMessages: [UInt8]?, lookups: (all: UInt16, misses: UInt16)) {
        self.reply = reply
        self.withMessages = withMessages
        self.lookups = lookups
    }
}
