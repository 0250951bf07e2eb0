import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

/// Requests on keys of database 0 that hash to several slots. Any node can coordinate them. The client sends them as requests of
/// `Database.zeroInOneSlot`, so they keep their order among each other, and reach the leader at once in a ring with `-db0 single`.
extension TorcClient {
    func database(for operation: Operation) -> Database {
        guard database == .zero, case .batch(let items) = operation else { return database }
        return Set(items.map { Slot(key: $0.key) }).count > 1 ? .zeroInOneSlot : .zero
    }

    func loneCommand(_ words: RESPCommand) throws(RedisFault) -> LoneCommand {
        let command: LoneCommand = try LoneCommand(words, in: database)
        return command.spansSlots ? try LoneCommand(words, in: .zeroInOneSlot) : command
    }
}
