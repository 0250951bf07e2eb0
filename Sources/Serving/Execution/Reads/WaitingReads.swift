/// Reads that wait until a majority has confirmed this node, or for writes before them.
struct WaitingReads {
    var single = RoundQueue<WaitingRead>()
    var groups = RoundQueue<ReadGroup>()
    /// Whether something that they wait for may have happened.
    private(set) var areDue = false

    /// Of the values that they hold.
    var bytes: Int { single.bytes + groups.bytes }

    mutating func hurry() { areDue = true }
    /// Writes have been committed.
    mutating func noteCommit() { areDue = areDue || single.hasOthers || groups.hasOthers }
    mutating func beginLook() { areDue = false }
}
