import TorcProtocol

/// What a data command asks: steps on keys, and how their results make its reply.
package struct Call: Equatable, Sendable {
    package enum Unity: Equatable, Sendable {
        /// Each key on its own, also of several slots; those of one slot in one step.
        case loose
        /// All keys are of one slot, and all is one step.
        case whole
    }

    /// Once it is placed in a database they have names in the place of keys.
    package private(set) var steps: [Step]
    package let unity: Unity
    package let reply: Reply
    package private(set) var database = Database.zero
    var elsewhere: Elsewhere?

    package init(_ steps: [Step], _ unity: Unity = .loose, reply: Reply) {
        self.steps = steps
        self.unity = unity
        self.reply = reply
    }

    static func read(_ key: [UInt8], reply: Reply) -> Call { Call([.read(key)], reply: reply) }

    static func write(_ key: [UInt8], _ write: Write, reply: Reply) -> Call {
        Call([.write(KeyedWrite(key: key, write: write, isRequired: false))], reply: reply)
    }

    /// The slot of all its keys; nil: they are of several.
    package var slot: Slot? {
        if let slot = database.slot { return steps.isEmpty ? nil : slot }
        guard let first = steps.first.map({ database.slot(of: $0.key) }) else { return nil }
        return steps.dropFirst().allSatisfy { database.slot(of: $0.key) == first } ? first : nil
    }

    /// Has it be about the keys of that database.
    package mutating func place(in database: Database) throws(RedisFault) {
        guard elsewhere == nil || elsewhere == .destination(database) else { throw .otherDatabase }
        if case .write(let item)? = steps.first, let source = item.write.source {
            guard source != item.key else { throw RedisFault("ERR source and destination objects are the same") }
            guard database.slot(of: source) == database.slot(of: item.key) else { throw .crossSlot }
        }
        guard database != .zero else { return }
        self.database = database
        for index in steps.indices {
            switch steps[index] {
            case .read(let key): steps[index] = .read(database.name(of: key))
            case .write(let item): steps[index] = .write(database.named(item))
            }
        }
    }

    package var isWrite: Bool { steps.contains(where: \.isWrite) }
}
