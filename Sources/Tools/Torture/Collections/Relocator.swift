import TorcBase
import TorcProtocol
import TorcUV

/// A client that swaps two databases and moves keys between two others while the other clients work on them.
///
/// Its commands are not in the history: they change where a key is, never what it holds (`CollectionTalk`).
final class Relocator {
    private let workload: Workload
    private var client: CommandClient?
    /// Whether the marker of the swapped databases is in place. No fault may come before that: a SET whose outcome is unknown could
    /// take effect after a swap, and mark both.
    private(set) var isPrepared: Bool = false

    init(_ loop: Loop, _ workload: Workload, seed: UInt64) {
        self.workload = workload
        client = CommandClient(
            loop, workload, seed: seed &+ 3, pauseMilliseconds: 20...300, draw: { [unowned self] in draw(using: &$0) },
            hear: { [unowned self] name, reply, _ in onReply(reply, to: name) })
        client?.start()
    }

    func end() { client?.stop() }

    private func draw(using random: inout Random) -> [[String]] {
        let swapped: [String] = CollectionKey.Location.swapped.databases.map(String.init)
        guard isPrepared else { return [["SELECT", swapped[0]], ["SET", CollectionTalk.marker, "1"]] }
        guard Int.random(in: 0..<3, using: &random) != 0, let key = workload.movableKey else { return [["SWAPDB"] + swapped] }
        let ends: [String] = CollectionKey.Location.moved.databases.shuffled(using: &random).map(String.init)
        return [["SELECT", ends[0]], ["MOVE", key, ends[1]]]
    }

    private func onReply(_ reply: RedisReply, to name: String) -> Bool {
        switch (name, reply) {
        case ("SELECT", .status("OK")), ("MOVE", .integer(0)): break
        case ("SET", .status("OK")): isPrepared = true
        case ("SWAPDB", .status("OK")): workload.noteSwap()
        case ("MOVE", .integer(1)): workload.noteMove()
        default:
            if case .wrong(let text) = TalkStep(unexpected: reply, mayHaveWritten: true) {
                workload.fail("\(client?.node ?? "a node") answered \(name) with: \(text)")
            }
            return false
        }
        return true
    }
}
