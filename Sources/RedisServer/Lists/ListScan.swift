import TorcBase
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

/// Consecutive commands in a connection's input that one leader can run on one write set: a pipeline, or the body of a MULTI.
/// It consumes nothing, and is valid only until more input arrives.
struct ListScan {
    /// The index of each command in the command table.
    private(set) var places: [Int] = []
    private(set) var size: Int = 0
    /// One for each command that runs a script.
    private(set) var scripts: [Script] = []
    private(set) var isOnStrings: Bool = true
    /// One of its commands that hands work to other clients, who expect to find the earlier writes.
    private var push: CommandInfo?
    private var slot: Slot?
    private var start: UnsafeRawPointer?
    private var flags: CommandView.Flags
    private var scriptBytes: Int = 0
    private unowned(unsafe) let conversation: RedisConversation

    /// - Parameter kind: `pipeline` or `transaction`.
    init(_ kind: CommandView.Flags, of conversation: RedisConversation) {
        (self.conversation, flags) = (conversation, kind.union(conversation.session.commandFlags))
    }

    /// False if it needs a `Procedure`, which can carry several scripts and the client's ACL, and has a log entry to itself.
    var mayBeBorrowed: Bool {
        scripts.allSatisfy { $0 === scripts[0] && conversation.session.rights == nil }
            && !(flags.contains(.writes) && conversation.session.commitsAlone)
    }

    /// Nil if it has no command.
    var request: RequestView? {
        guard let slot else { return nil }
        let list: CommandView = CommandView(
            UnsafeRawBufferPointer(start: start, count: size), script: scripts.first, in: conversation.session.database, flags)
        return RequestView(
            .command(list), slot: slot, key: UnsafeRawBufferPointer(start: nil, count: 0), consistency: conversation.levelOfLeader
        )
    }

    /// False if it has a push that must wait for the connection's earlier writes.
    /// - Parameter earlier: the requests that go with it.
    func mayHandOver(behind earlier: some Sequence<RequestView>) -> Bool {
        guard let push, let slot, !conversation.order.isStrict else { return true }
        return conversation.mayHandOver(push, in: slot, behind: earlier)
    }

    /// - Returns: false if the command may leave the list's slot, or needs the session. Nothing is added then. A pipeline takes blocking
    ///   commands, since its leader stops before one that finds nothing.
    @inline(__always)
    mutating func add(_ arguments: CommandBundle.Arguments, _ resp: UnsafeRawBufferPointer, _ info: CommandInfo) -> Bool {
        guard info.isForLists, !info.hasHiddenKeys, info.accepts(count: arguments.count),
            flags.contains(.pipeline) || !info.mayWait(with: arguments),
            let own = slot(of: arguments, info), own == slot ?? own, conversation.isAllowed(arguments, info)
        else { return false }
        // The values that were read before a write would be logged with its reply.
        if info.isWrite, isOnStrings, size > 0, flags.intersection([.pipeline, .writes]) == .pipeline { return false }
        var script: Script?
        if !info.kind.isData {
            script = conversation.provenScript(named: arguments[1], info)
            guard let script else { return false }
            if !scripts.reversed().contains(where: { $0 === script }) { scriptBytes += script.text.count }
            guard scriptBytes <= RedisConversation.scriptBytesMax else { return false }
            scripts.append(script)
        }
        if info.isWrite(running: script) { flags.insert(.writes) }
        // A transaction that adds data is refused whole where there is no room.
        if info.addsData, flags.contains(.transaction) { flags.insert(.addsData) }
        if info.handsOver { push = info }
        if places.isEmpty { places.reserveCapacity(16) }
        places.append(info.place)
        (slot, start, size, isOnStrings) = (own, start ?? resp.baseAddress, size + resp.count, isOnStrings && info.isOnStrings)
        return true
    }

    /// Within one log, the first command routes all others.
    @inline(__always)
    private func slot(of arguments: CommandBundle.Arguments, _ info: CommandInfo) -> Slot? {
        if let slot, conversation.session.isInOneLog { return slot }
        return info.evidentSlot(of: arguments, in: conversation.session.database) ?? conversation.anchor(of: arguments, info)
            ?? (try? info.slot(of: RESPCommand(count: arguments.count) { arguments[$0] }, in: .zero))
    }
}
