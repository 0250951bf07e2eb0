import TorcModel

/// Who answers what clients ask of the node and its ring. Each token is answered once, at once or in a later turn.
package protocol NodeDesk: AnyObject {
    /// Asks how many keys the ring has; the answer is a count.
    func requestKeyCount(token: UInt64)
    /// Draws a node, each as often as it leads keys; the answer is the number of a slot that it leads, as a count, or beyond
    /// the last slot where there are no keys.
    func requestSlotOfDrawnNode(token: UInt64)
    /// Asks how the ring is (`StatusReport`).
    func requestStatus(token: UInt64)
    /// Asks which nodes lead which slots, or one slot (`LeaderReport`).
    func requestLeaders(of slot: Slot?, token: UInt64)
    func perform(_ operation: AdminOperation, token: UInt64)
    /// An operator's command in words.
    func administer(_ text: String, token: UInt64)
}
