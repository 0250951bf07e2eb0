import TorcBase
import TorcEngine
import TorcModel
import TorcRedis

/// Keeps commands from overtaking blocked clients (docs/design/procedures.md#waiting).
extension ProcedureRun {
    /// Gives the procedure up if the command would see or remove what a blocked client is about to get.
    @inline(never)
    func giveWay(to awaited: any AwaitedKeys, _ info: CommandInfo) throws(RedisFault) {
        guard context.attempt != .again else { return }
        if awaited.areAnyPromised, info.name != "xack" {
            let additionsMax: Int = additionsMax(info)
            var isAdmitted: Bool = true
            forEachKey(info) { isAdmitted = isAdmitted && awaited.admits($0, in: database, additionsMax: additionsMax) }
            guard isAdmitted else {
                awaitWaiters()
                throw RedisFault(.interrupted)
            }
        }
        if info.addsData || info.name.hasPrefix("rename") { forEachKey(info) { awaited.noteAddition(to: $0, in: database) } }
    }

    private func forEachKey(_ info: CommandInfo, _ body: (UnsafeRawBufferPointer) -> Void) {
        guard !info.hasOneKey else { return body(context.words[1]) }
        for key in info.keys(of: context.command) { key.withUnsafeBytes(body) }
    }

    /// An addition takes nothing from a blocked client, unless it also trims. If additions waited, a pipeline to idle workers would need a
    /// commit for each job.
    private func additionsMax(_ info: CommandInfo) -> Int {
        guard info.handsOver else { return 0 }
        guard info.name == "xadd" else { return .max }
        let command: RESPCommand = context.command
        let option: Int = command.slice(2).means("nomkstream") ? 3 : 2
        guard command.slice(option).means("maxlen") else { return command.slice(option).means("minid") ? 0 : .max }
        return (command.slice(option + 1).integer ?? command.slice(min(option + 2, command.count - 1)).integer).map(
            Int.init(clamping:)) ?? 0
    }
}
