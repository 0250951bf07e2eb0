import TorcModel

/// What an operator can ask of a ring. Each operation is declared here, with its text form, its effect and its help.
///
/// JSON's `ADMIN`, ACL checks, client retries and `torc` derive from this declaration. A new operation also needs a handler, in
/// `Administration.perform` or `TorcNode.perform`, and a route in `AdminOperation+HTTP.swift` if HTTP is to offer it.
package enum AdminOperation: Equatable, Sendable {
    /// The part of the settings that `torc` prints. A node always sends all of them.
    package enum SettingsPart: Sendable { case all, replicas, pins }

    case settings(SettingsPart)
    case change(SettingsChange)
    /// What a change would move.
    case plan(RingChange)
    case history
    /// The ring after that change of its history. Negative numbers count from the end.
    case query(Int)
    case leave(NodeID, isCancelled: Bool)
    /// The progress of a leaving node, and the proof once it has left.
    case departure(NodeID)
    case forget(id: String, evenIfAlive: Bool)
    case repair(RepairWord)
    /// Drops the copies that this node no longer needs.
    case purge
    /// The checkups of all nodes, for `torc doctor`; or the state and log of one, for `torc support`.
    case inspect(id: String?)
    /// One step of `torc secret`, as the text of a `SecretOrder`. It may hold a secret: never log or echo it.
    case secret(id: String, order: String)

    package enum Effect: Sendable {
        /// Reads what anyone with the permission for STATUS may see. The others need the permission for CONFIG SET.
        case status
        case read
        /// May change the ring, so its outcome is unknown if the connection breaks.
        case write
    }

    package var effect: Effect {
        switch self {
        case .settings, .history, .query, .plan(.none): .status
        case .plan, .departure, .repair(.ask), .inspect: .read
        case .change, .leave, .forget, .repair, .purge, .secret: .write
        }
    }

    /// False if the answer is a sentence.
    package var answersWithJSON: Bool {
        switch self {
        case .settings, .change, .plan, .history, .query, .departure, .purge, .inspect: true
        case .leave, .forget, .repair, .secret: false
        }
    }

    // MARK: Text

    /// As clients send it: do not change it.
    package var command: String {
        switch self {
        case .settings(let part): part == .replicas ? "REPLICAS" : "PINS"
        case .change(let change): change.command
        case .plan(let change): change.command
        case .history: "HISTORY"
        case .query(let number): "QUERY \(number)"
        case .leave(let node, let isCancelled): "LEAVE \(node)" + (isCancelled ? " -cancel" : "")
        case .departure(let node): "LEAVE \(node) -proof"
        case .forget(let id, let evenIfAlive): "FORGET \(id)" + (evenIfAlive ? " -even-if-alive" : "")
        case .repair(.ask): "REPAIR"
        case .repair(.acceptLoss): "REPAIR -accept-loss"
        case .repair(.acceptIncomplete): "REPAIR -accept-incomplete"
        case .repair(.take(let node)): "REPAIR -take \(node)"
        case .purge: "PURGE"
        case .inspect(let id): id.map { "INSPECT \($0)" } ?? "INSPECT"
        case .secret(let id, let order): "SECRET \(id) \(order)"
        }
    }

    package static func read(_ command: String) throws(BadCommand) -> AdminOperation {
        // SECRET comes first, because the errors of other operations quote their arguments.
        let parts: [String] = command.split(maxSplits: 2, whereSeparator: \.isWhitespace).map(String.init)
        if parts.first?.uppercased() == "SECRET" {
            guard parts.count == 3 else { throw badSecretOrder }
            return .secret(id: parts[1], order: parts[2])
        }
        if let change = try RingChange.read(command) { return .plan(change) }
        if let operation = try read(words: command.split(separator: " ").map(String.init)) { return operation }
        throw BadCommand("unknown command; it is \(usages.dropLast().joined(separator: ", ")) or \(usages.last ?? "")")
    }

    package static let badSecretOrder: BadCommand = BadCommand("not a valid order about secrets: use torc secret")

    /// Reads any operation but a plan or SECRET. Nil if the words fit none.
    package static func read(words: [String]) throws(BadCommand) -> AdminOperation? {
        if let change = try SettingsChange.read(words) { return .change(change) }
        let flags: [String] = words.dropFirst(2).map { $0.lowercased() }
        switch (words.first?.uppercased(), words.count - 1) {
        case ("RING", 0): return .settings(.all)
        case ("REPLICAS", 0): return .settings(.replicas)
        case ("PINS", 0): return .settings(.pins)
        case ("HISTORY", 0): return .history
        case ("QUERY", 1): return Int(words[1]).map(query)
        case ("LEAVE", 1...) where [[], ["-cancel"], ["-proof"]].contains(flags):
            guard let node = NodeID(words[1]) else { throw BadCommand("there is no node \(words[1]) in this ring") }
            return flags == ["-proof"] ? .departure(node) : .leave(node, isCancelled: !flags.isEmpty)
        case ("FORGET", 1...) where [[], ["-even-if-alive"]].contains(flags):
            return .forget(id: words[1], evenIfAlive: !flags.isEmpty)
        case ("REPAIR", _): return RepairWord(Array(words.dropFirst())).map(repair)
        case ("PURGE", 0): return .purge
        case ("INSPECT", 0): return .inspect(id: nil)
        case ("INSPECT", 1) where NodeID(words[1]) != nil: return .inspect(id: words[1])
        default: return nil
        }
    }

    // MARK: Help

    package static let usages: [String] = [
        "REPLICAS [n [-when-possible]]", "PIN slot id …", "UNPIN slot", "PINS", "HISTORY", "QUERY n", "FORGET id",
        "LEAVE id [-cancel]", "DRAIN id", "UNDRAIN id", "RING [key=value …]", "REPAIR [-accept-loss|-accept-incomplete|-take id]",
    ]

    /// The commands that `torc` offers and completes: those that have a line of help.
    package static let names: Set<String> = Set(
        [historyHelp, changesHelp, recoveryHelp].flatMap { $0.split(separator: "\n") }.map { String($0.prefix { $0 != " " }) })

    package static let historyHelp: String = """
        HISTORY                      lists the changes of nodes and settings, and who has sent FLUSHDB, FLUSHALL or SWAPDB
        QUERY n                      shows the ring after change n; -1: after the latest
        """

    package static let changesHelp: String = """
        RING                         the settings that all nodes share
        RING key=value …             changes some, such as notify-keyspace-events, read-leases, script-time-limit or timeout
        RING maxmemory=1gb           bounds all databases together; maxmemory-policy=allkeys-lru evicts at that bound
        RING db1.maxmemory=100mb     bounds one; also db1.maxmemory-policy and db1.durability; =default resets a setting
        RING leader-zone=NAME        lets the nodes of that zone lead; an empty name prefers none
        DRAIN id                     moves leadership and Sentinel clients away from a node, which keeps its data
        UNDRAIN id                   ends that
        REPLICAS                     how many copies each key has
        REPLICAS n                   keeps each key on n nodes
        REPLICAS n -when-possible    … as soon as the ring has that many
        REPLICAS n -dry-run          what that would move
        MOVE slot|key id             pins the slot, or that of a key or {tag}, to this leader
        MOVE slot|key -copies a,b,c  … and its copies to these nodes
        MOVE slot|key id -dry-run    what that would move
        UNPIN slot|key               removes the pin
        UNPIN slot|key -dry-run      what that would move
        PINS                         lists the pinned slots
        LEAVE id                     moves a node's slots to the others, removes it from the ring and stops it
        LEAVE id -dry-run            what that would move
        LEAVE id -cancel             cancels that, if it has not finished
        PLAN -join id                what would move if a node joined, and how long it would take; also -weight n -zone name
        PLAN -leave id               … if one left
        PLAN                         what is moving now
        """

    package static let recoveryHelp: String = """
        FORGET id                    removes a dead node for good; its data folder cannot be used again
        FORGET id -even-if-alive     … also a running one, without moving its data
        REPAIR                       lists the slots that need an operator, and what is left of them; changes nothing
        REPAIR -accept-loss          resumes slots that lost their majority, from the remaining copies
        REPAIR -accept-incomplete    … also from incomplete copies
        REPAIR -take id              where copies differ, overwrites the others with this node's
        """
}
