import TorcBase
import TorcModel
import TorcRequests

/// An operation that a client waits for.
struct AwaitedAnswer {
    let client: Int
    let plan: ClientOperation
    let operation: Operation
    /// Index of the key's ledger.
    let ledger: Int
    /// Of the history; nil: it is not part of it.
    let history: Int?
    /// How far the key's order had been shown when it began.
    let floor: Int
    let request: RequestID
    let begin: Instant
    /// Of which burst it is, and its place there.
    var burst: (number: Int, place: Int)?
    var retriesLeft: Int
    /// The node that was asked last, and its life.
    var node: Int
    var life: Int
    /// As which it is sent; nil: as it is.
    var script: ScriptedOperation?
    /// Whether a read at `one` is sent as a command.
    var isCommandOnCopy: Bool = false
    /// Whether its coordinator named it, not the client.
    var isUnnamed = false
    /// Whether that one has been there and awake all the while.
    var wasThere = true
    /// When a leader last told that node to wait for it.
    var toldToWaitAt: Instant?
    /// Of its shard when it began.
    var shapeEpoch: Epoch?
}

extension AwaitedAnswer {
    var isSentOnce: Bool { plan.retries == 0 && plan.patience == nil }
}
