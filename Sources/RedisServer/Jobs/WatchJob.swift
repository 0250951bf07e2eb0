import TorcModel
import TorcRedis
import TorcRequests

/// WATCH: reads the current versions of the keys.
final class WatchJob: RedisJob {
    private let keys: [[UInt8]]
    private let database: Database
    /// In the order of the keys.
    private var found: [RedisSession.Watched?] = []
    private var missing = 0
    private var fault: RedisFault?
    private weak var conversation: RedisConversation?

    init(_ keys: [[UInt8]], in database: Database) {
        self.keys = keys
        self.database = database
    }

    func begin(_ conversation: RedisConversation) {
        self.conversation = conversation
        missing = keys.count
        found = Array(repeating: nil, count: keys.count)
        for (index, key) in keys.enumerated() {
            let name = database.name(of: key)
            let slot: Slot = database.slot(of: key)
            conversation.ask(.query(.entriesSince([name], .zero)), key: name, slot: slot, at: conversation.readLevel(in: slot)) {
                self.add($0, at: index)
            }
        }
    }

    private func add(_ outcome: Outcome, at index: Int) {
        missing -= 1
        switch outcome {
        case .answer(.entriesAt(let entries, let position)):
            found[index] = RedisSession.Watched(key: keys[index], in: database, version: entries.first??.version)
            found[index]?.position = position
        default: fault = RedisFault(outcome)
        }
        guard missing == 0, let conversation else { return }
        if let fault { return fail(fault, conversation) }
        conversation.session.watch(found.compactMap(\.self))
        conversation.finish { $0.ok() }
    }

    /// A client that has not waited for the reply may have sent its transaction already. That must not run unguarded, so the keys
    /// are watched at a version that no entry has.
    private func fail(_ fault: RedisFault, _ conversation: RedisConversation) {
        if conversation.hasUntakenInput {
            conversation.session.watch(keys.map { RedisSession.Watched(key: $0, in: database, version: SeenVersions.unknown) })
        }
        conversation.fail(fault)
    }
}
