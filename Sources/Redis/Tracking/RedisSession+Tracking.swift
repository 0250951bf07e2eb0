import TorcRequests

extension RedisSession {
    /// Whether every command has to go through `take`: to be tracked, to be sent to the leader, or to get a log entry of its own.
    var isTrackingCommands: Bool {
        tracking.map { $0.tracksReads || $0.isCachingSet || $0.ignoresOwnWrites || consistency == .one } ?? false
    }

    /// Uses up CLIENT CACHING as Redis does: it outlasts other CLIENT commands, and holds for a whole transaction.
    /// - Parameter step: what `take` has just made of `command`.
    /// - Returns: the keys to track for it. For a script these are the keys that it declares.
    package mutating func keysToTrack(for step: Step, of command: RESPCommand) -> [[UInt8]] {
        let tracksReads: Bool = tracking?.tracksReads == true
        if tracking?.isCachingSet == true, queue == nil, step != .node(.client) { tracking?.isCachingSet = false }
        guard tracksReads else { return [] }
        switch step {
        case .data(let info, _), .crossSlot(let info, _), .script(let info, _): return info.keysRead(by: command)
        case .procedure(let call): return call.transaction?.items.flatMap { $0.info.keysRead(by: $0.command) } ?? []
        case .answered, .closing, .reset, .denied, .logIn, .watch, .wait, .node: return []
        }
    }
}

extension CommandInfo {
    fileprivate func keysRead(by command: RESPCommand) -> [[UInt8]] {
        switch kind {
        case .data where !isWrite, .script: keys(of: command)
        case .data, .session, .node: []
        }
    }
}
