import TorcModel

/// A request that takes several questions. It ends with `HTTPConversation.finish`, once; nothing else is under way with it.
protocol HTTPJob: AnyObject {
    func begin(_ conversation: HTTPConversation)
    func take(_ outcome: Outcome, of tag: Int)
    /// Perhaps nobody waits for it any more.
    func hurry()
}

extension HTTPJob {
    func hurry() {}
}
