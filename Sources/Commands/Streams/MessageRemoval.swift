import TorcRedis

/// XDELEX and XACKDEL, which delete messages with regard to the groups that still need them.
struct MessageRemoval {
    private enum Policy {
        /// KEEPREF: the message stays pending where it is, as after XDEL.
        case keepReferences
        /// DELREF: it is no longer pending in any group.
        case deleteReferences
        /// ACKED: it is deleted only if every group has read and acknowledged it.
        case ifAcknowledged

        init?(option word: Bytes) {
            if word.means("keepref") {
                self = .keepReferences
            } else if word.means("delref") {
                self = .deleteReferences
            } else if word.means("acked") {
                self = .ifAcknowledged
            } else {
                return nil
            }
        }
    }

    /// The reply for one id.
    private enum Verdict: Int { case notFound = -1, deleted = 1, stillNeeded = 2 }

    private let context: Context
    private var policy: Policy?
    /// The arguments that are ids.
    private var ids: Range<Int> = 0..<0

    static func delete(_ context: Context) throws(RedisFault) {
        let stream: Stream? = try Stream(1, in: context)
        let removal: MessageRemoval = try MessageRemoval(context, optionsFrom: 2)
        guard let stream else { return removal.replyNotFound() }
        try removal.run(on: stream, acknowledgingIn: nil)
    }

    static func acknowledgeAndDelete(_ context: Context) throws(RedisFault) {
        let stream: Stream? = try Stream(1, in: context)
        let removal: MessageRemoval = try MessageRemoval(context, optionsFrom: 3)
        guard let group = try ConsumerGroup(context[2], of: stream) else { return removal.replyNotFound() }
        try removal.run(on: group.stream, acknowledgingIn: group)
    }

    private init(_ context: Context, optionsFrom first: Int) throws(RedisFault) {
        self.context = context
        var index: Int = first
        while index < context.count {
            if policy == nil, let chosen = Policy(option: context[index]) {
                (policy, index) = (chosen, index + 1)
                continue
            }
            guard context[index].means("ids"), index + 1 < context.count else { throw .syntax }
            let count: Int = try context.integer(index + 1, atLeast: 1, or: "ERR Number of IDs must be a positive integer")
            guard count <= context.count - index - 2 else {
                throw RedisFault("ERR The `numids` parameter must match the number of arguments")
            }
            ids = index + 2..<index + 2 + count
            index = ids.upperBound
        }
        guard !ids.isEmpty else { throw RedisFault("ERR IDS option is required") }
    }

    private func replyNotFound() {
        context.reply.array(ids.count)
        for _ in ids { context.reply.integer(Verdict.notFound.rawValue) }
    }

    /// With a group, an id counts as found if it was pending there, whether or not the stream still has the message.
    private func run(on stream: Stream, acknowledgingIn own: ConsumerGroup?) throws(RedisFault) {
        let groups: [ConsumerGroup] = policy ?? .keepReferences == .keepReferences ? [] : try groups(of: stream)
        var hasDeleted: Bool = false
        context.draft.beginQuietChanges()
        defer { context.draft.endQuietChanges() }
        context.reply.array(ids.count)
        for index in ids {
            try context.spend(8)
            let id: StreamID = try context.streamID(index)
            let verdict: Verdict
            if try own?.acknowledge(id) == false {
                verdict = .notFound
            } else if try !release(id, from: groups) {
                verdict = .stillNeeded
            } else if try stream.delete(id) {
                (verdict, hasDeleted) = (.deleted, true)
            } else {
                verdict = own == nil ? .notFound : .deleted
            }
            context.reply.integer(verdict.rawValue)
        }
        guard hasDeleted else { return }
        context.draft.endQuietChanges()
        stream.head.touch()
        stream.head.note(.xdel)
    }

    /// Applies the policy to the groups.
    /// - Returns: false if one of them keeps the message from being deleted.
    private func release(_ id: StreamID, from groups: [ConsumerGroup]) throws(RedisFault) -> Bool {
        for group in groups {
            if policy == .deleteReferences {
                try group.acknowledge(id)
            } else {
                guard id <= group.lastID, try group.delivery(of: id) == nil else { return false }
            }
        }
        return true
    }

    private func groups(of stream: Stream) throws(RedisFault) -> [ConsumerGroup] {
        var groups: [ConsumerGroup] = []
        try stream.names.forEachItem(in: stream.names.ranks(of: 0)) { item throws(RedisFault) in
            try context.spend()
            groups.append(ConsumerGroup(key: try stream.names.key(of: item), value: item.shortValue, of: stream))
        }
        return groups
    }
}
