import TorcRequests

extension RedisSession {
    /// True with NOLOOP. The connection then knows its own writes by their versions, so they share no log entry with other clients'.
    package var commitsAlone: Bool { tracking?.ignoresOwnWrites == true }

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
    private var hasKeysToTrack: Bool {
        switch kind {
        case .data: !isWrite
        case .script: true
        case .session, .node: false
        }
    }

    fileprivate func keysRead(by command: RESPCommand) -> [[UInt8]] { hasKeysToTrack ? keys(of: command) : [] }

    /// Appends the keys to track for a command in the read buffer.
    package func appendKeysRead(by arguments: CommandBundle.Arguments, to keys: inout [[UInt8]]) {
        guard hasKeysToTrack else { return }
        guard !hasOneKey else { return keys.append(Array(arguments[1])) }
        keys += self.keys(of: RESPCommand(count: arguments.count) { arguments[$0] })
    }
}
