import TorcRequests

/// CLIENT PAUSE: which commands wait, and for how long.
package struct Pause: Equatable, Sendable {
    package enum Scope: Sendable { case writes, all }

    package let scope: Scope
    package let length: Duration

    package init(_ command: RESPCommand) throws(RedisFault) {
        guard let milliseconds = command.slice(2).integer else {
            throw RedisFault("ERR timeout is not an integer or out of range")
        }
        try RedisFault.check(timeoutMilliseconds: milliseconds)
        length = .milliseconds(milliseconds)
        guard command.count > 3 else {
            scope = .all
            return
        }
        guard command.count == 4 else { throw .unknownForm(command.slice(1), of: "CLIENT") }
        if command.slice(3).means("write") {
            scope = .writes
        } else if command.slice(3).means("all") {
            scope = .all
        } else {
            throw RedisFault("ERR CLIENT PAUSE mode must be WRITE or ALL")
        }
    }

}

extension Pause.Scope {
    /// Whether a command waits. What is refused anyway is refused at once.
    package func holds(_ command: RESPCommand, of session: borrowing RedisSession) -> Bool {
        guard let info = CommandTable.find(command.slice(0)), info.accepts(count: command.count),
            info.page(of: command)?.accepts(count: command.count) == true
        else { return false }
        if case .session(.exec) = info.kind { return self == .all || session.hasQueuedWrite }
        if case .node(.function) = info.kind { return self == .all || info.page(of: command)?.flags.contains("write") == true }
        return self == .all || info.mayWrite
    }
}

extension RedisSession {
    fileprivate var hasQueuedWrite: Bool { queue?.transaction.items.contains(where: \.info.mayWrite) ?? false }
}

extension CommandInfo {
    /// False for scripts: they are held later, once their flags are known.
    fileprivate var mayWrite: Bool { isWrite || publishes }
}
