import TorcAdmin
import TorcModel

/// Answers clients' requests about the node and its ring. Each token is answered once, at once or in a later turn.
package protocol NodeDesk: AnyObject {
    /// Draws a node, weighted by the keys that it leads. The answer is a count: the number of one of its slots, or a number
    /// beyond the last slot if the ring has no keys.
    func requestSlotOfDrawnNode(token: UInt64)
    /// Asks for the ring's `StatusReport`.
    func requestStatus(token: UInt64)
    /// Asks which nodes lead which slots, or one slot (`LeaderReport`).
    func requestLeaders(of slot: Slot?, token: UInt64)
    func perform(_ operation: AdminOperation, token: UInt64)
    /// Runs an admin operation that is given as text.
    func administer(_ text: String, token: UInt64)
}
