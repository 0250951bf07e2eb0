/// Every bound on what a client or a peer may send or make a node keep, in one place. Each is checked
/// before anything is allocated and has its own error.
package enum Limits {
    package static let keyBytesMax = 64 * 1024
    /// The name of an entry: a key behind the prefix of its `Space`.
    package static let nameBytesMax = keyBytesMax + 64
    /// A string, or an element of a collection.
    package static let valueBytesMax = 128 * 1024 * 1024
    /// The reply of one command, script or transaction.
    package static let replyBytesMax: Int = 512 * 1024 * 1024

    // The limits of 0.1.0. Stored names (`OwnEntry`) depend on the first two: do not change them. Some buffers and fast paths keep to them too.
    package static let formerKeyBytesMax: Int = 4 * 1024
    package static let formerNameBytesMax: Int = formerKeyBytesMax + 64
    package static let formerValueBytesMax: Int = 16 * 1024 * 1024
    package static let formerProcedureBytesMax: Int = formerValueBytesMax + 64 * 1024

    /// A value of so many bytes is a large one: it is not copied where it can be shared, and has a digest.
    package static let largeValueBytes = 64 * 1024
    /// A JSON request: a value may be escaped (`\u00XX`: six bytes for one) or base64, beside key and rest.
    package static let jsonObjectBytesMax = 6 * (valueBytesMax + keyBytesMax) + 64 * 1024
    /// The `client` of a JSON request, after escapes are undone.
    package static let clientNameBytesMax = 256
    /// Fields of one JSON object.
    package static let jsonFieldsMax = 64
    /// The `id` of a JSON request, as it was written.
    package static let jsonIDBytesMax = 1024
    /// How far the end of a JSON object that is refused anyhow (it nests, or has too many fields) is looked
    /// for, to go on behind it.
    package static let jsonRefusedBytesMax = 64 * 1024
    /// A hundred years.
    package static let ttlSecondsMax: UInt64 = 3_153_600_000
    /// One frame between two nodes: the largest request, reply or log entry, and room for what else the frame holds.
    package static let frameBytesMax = procedureBytesMax + valueBytesMax
    package static let clientsMax = 10_000
    /// At one node.
    package static let gatewaysMax: Int = 2_000
    /// Requests of one connection that are read ahead of their answers; then its socket is not read.
    package static let pipelinedRequestsMax = 4_096
    /// Answers that the clients of a node have not read; then the connection that has most of them is closed.
    package static let clientsOutputBytesMax = 1024 * 1024 * 1024
    /// Of unfinished requests on all connections of a node; then the one that has been silent longest is closed.
    package static let clientsInputBytesMax = 1024 * 1024 * 1024
    /// Requests that a node coordinates at a time; then `busy`.
    package static let requestsInFlightMax = 65_536
    /// Frames that wait for a peer; then its connection is closed, and sync mends the rest.
    package static let peerOutputBytesMax = 256 * 1024 * 1024
    /// What may wait for a peer on top of that because of large messages (`PeerLink.burstBytes`).
    package static let peerBurstBytesMax: Int = 3 * procedureBytesMax
    /// The most that one write or reply counts towards a bound on what is under way, so that it cannot use up the bound alone.
    package static let countedBytesMax: Int = 32 * 1024 * 1024
    /// Committed entries that a node keeps for peers that are away, unless it has a large shard (`Backlog`).
    package static let backlogBytesMax = 64 * 1024 * 1024
    /// Values that a primary holds for reads that wait for their majority. Further reads wait.
    package static let heldReadBytesMax = 256 * 1024 * 1024
    /// The pending writes of a shard. Even a short append logs the whole value.
    package static let pendingBytesPerSlotMax = 128 * 1024 * 1024
    /// Writes of one batch.
    package static let batchWritesMax = 4_096
    /// Keys and values of one batch together.
    package static let batchBytesMax = procedureBytesMax
    /// A value in an answer that is remembered with its request id; of a longer one the version is.
    package static let rememberedValueBytesMax = 128
    /// The words of one command, script or transaction, with the texts of its scripts.
    package static let procedureBytesMax = 512 * 1024 * 1024
    /// What one command, script or transaction writes: names, values and pages.
    package static let effectBytesMax: Int = 512 * 1024 * 1024
    /// Several changes in one entry of the log. Larger effects are staged.
    package static let procedureEntryBytesMax = 24 * 1024 * 1024
    /// Pages of a collection that a COPY of JSON, HTTP or `TorcClient` copies.
    package static let procedureNamesMax = 100_000
    /// The reply of a procedure that is remembered with its request id; a longer one is an entry of the slot.
    package static let rememberedReplyBytesMax = 256
    /// Such entries of one slot; then `busy`.
    package static let keptReplyBytesPerSlotMax = 512 * 1024 * 1024
    /// What SWAPDB, MOVE or COPY takes to other shards.
    package static let relocationBytesMax = 1024 * 1024 * 1024
    /// Request ids that a slot remembers however old they are.
    package static let requestIDsPerSlotMin = 64
    /// Request ids that a shard keeps once no coordinator retries their writes any more.
    package static let idleRequestIDsMax: Int = 16_384
    /// Request ids that a shard keeps in any case: those of two seconds at half a million writes a second.
    package static let requestIDsPerSlotMax: Int = 1 << 20
    /// Clients of which a slot knows the highest id that it has forgotten.
    package static let requestMarksPerSlotMax = 256
    /// One piece of a slot's copy.
    package static let chunkBytesMax = 256 * 1024
    /// Keys and values of a piece of a slot that is asked for together with others.
    package static let piecePayloadMax = 1024 * 1024
    /// A SWIM packet.
    package static let packetBytesMax = 1_400
}
