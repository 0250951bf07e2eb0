import TorcCommands
import TorcEngine
import TorcModel
import TorcRedis

/// Keeps commands from overtaking blocked clients (docs/design/procedures.md#waiting).
extension ProcedureRun {
    /// Gives the procedure up if the command would see, remove or displace what a blocked client is about to get.
    @inline(never)
    func giveWay(to awaited: any AwaitedKeys, _ info: CommandInfo) throws(RedisFault) {
        guard context.attempt != .again else { return }
        if awaited.areAnyPromised, info.name != "xack" {
            var isAdmitted: Bool = true
            forEachKey(info) { key in
                isAdmitted = isAdmitted && awaited.admits(key, in: database) { info.handsOver && context.addsBehind($0, info) }
            }
            guard isAdmitted else {
                awaitWaiters()
                throw RedisFault(.interrupted)
            }
        }
        if info.addsData || info.name.hasPrefix("rename") { forEachKey(info) { awaited.noteAddition(to: $0, in: database) } }
    }

    /// The same for a command that covers whole databases.
    @inline(never)
    func giveWayInDatabases(to awaited: any AwaitedKeys, _ info: CommandInfo) throws(RedisFault) {
        let coversOwn: Bool = if case .node(let kind) = info.kind { kind.isOfDatabase } else { false }
        guard coversOwn || info.replacesDatabases, awaited.areAnyPromised, !awaited.admitsAllKeys(of: coversOwn ? database : nil)
        else { return }
        awaitWaiters()
        throw RedisFault(.interrupted)
    }

    private func forEachKey(_ info: CommandInfo, _ body: (UnsafeRawBufferPointer) -> Void) {
        guard !info.hasOneKey else { return body(context.words[1]) }
        for key in info.keys(of: context.command) { key.withUnsafeBytes(body) }
    }
}
