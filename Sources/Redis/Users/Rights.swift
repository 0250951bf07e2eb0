import TorcModel
import TorcProtocol
import TorcRequests

/// What a connection may do. Where it may do everything it has none of these, and nothing is looked at.
package final class Rights: Sendable {
    package static let ofGuest = Rights([], refusal: .notLoggedIn)
    package static let ofStranger = Rights([], refusal: .stranger)
    /// At a node that does not know the ring's users yet.
    package static let ofEarlyGuest = Rights([], refusal: .tooEarly)
    /// The same, for who is let in by what the node knows so far: the client may introduce itself and ask how the node is.
    package static let ofEarlyUser = Rights(
        bytes: Array("+ping +echo +info +command +cluster|info +cluster|slots +client|id +client|setname +client|setinfo".utf8),
        refusal: .tooEarly)

    /// Starts the line with the user's name. No rule starts with it.
    private static let userMark: UInt8 = UInt8(ascii: "=")
    private static let readOnlyMark: [UInt8] = Procedure.readOnlyRight
    private static let allButWrites: Rights? = readOnly(Rights(bytes: Array("~* &* +@all".utf8)))

    private static let placeOfGet = CommandTable.find(ArraySlice("get".utf8))?.place ?? 0
    private static let placeOfReplconf: Int = CommandTable.find(ArraySlice("replconf".utf8))?.place ?? 0
    private static let placeOfPublish = CommandTable.find(ArraySlice("publish".utf8))?.place ?? 0

    let selectors: [RuleSelector]
    /// What is said in the place of any other reason; nil: these are the rights of a user.
    package let refusal: Denial.Reason?
    /// The name that denials show.
    private let user: [UInt8]
    /// A line for each selector.
    package let bytes: [UInt8]
    /// As a procedure carries them.
    package let bytesWithUser: [UInt8]
    package let mayPublishAnywhere: Bool
    /// True on the read-only port, and in a standby. No selector allows a write there, and the refusal is a replica's.
    package let isReadOnly: Bool

    init(_ selectors: [RuleSelector], user: [UInt8] = [], refusal: Denial.Reason? = nil, isReadOnly: Bool = false) {
        self.isReadOnly = isReadOnly
        self.selectors = selectors
        self.refusal = refusal
        let lines: [[UInt8]] = selectors.map(\.text) + (isReadOnly ? [Self.readOnlyMark] : [])
        let text: [UInt8] = Array(lines.joined(separator: [UInt8(ascii: "\n")]))
        // Rules that were at their limit no longer fit into a procedure. Its scripts may then call nothing.
        bytes = isReadOnly && text.count > Procedure.rightsBytesMax ? Self.readOnlyMark : text
        self.user = user
        let named: [UInt8] = bytes + [UInt8(ascii: "\n"), Self.userMark] + user.filter { !$0.isBlank }
        bytesWithUser = named.count <= Procedure.rightsBytesMax ? named : bytes
        mayPublishAnywhere = selectors.contains { $0.hasAllChannels && $0.commands.allowed.contains(Self.placeOfPublish) }
    }

    /// A selector that cannot be read allows nothing.
    package convenience init(bytes: [UInt8], user: [UInt8] = [], refusal: Denial.Reason? = nil) {
        var lines: [ArraySlice<UInt8>] = bytes.split(separator: UInt8(ascii: "\n"))
        let user: [UInt8] = lines.last?.first == Self.userMark ? Array(lines.removeLast().dropFirst()) : user
        self.init(
            lines.map { (try? RuleSelector($0, isStored: true)) ?? RuleSelector() }, user: user, refusal: refusal,
            isReadOnly: lines.contains(Self.readOnlyMark[...]))
    }

    /// What is left of a user's rights on the read-only port.
    package static func readOnly(_ rights: Rights?) -> Rights? {
        guard let rights else { return allButWrites }
        guard rights.refusal == nil else { return rights }
        let selectors: [RuleSelector] = rights.selectors.map {
            (try? RuleSelector(ArraySlice($0.text + Array(" -@write".utf8)), isStored: true)) ?? RuleSelector()
        }
        return Rights(selectors, user: rights.user, isReadOnly: true)
    }

    package var isOfGuest: Bool { selectors.isEmpty }

    /// - Parameter place: of its page; that of its subcommand, where it has one.
    package func denial(of command: RESPCommand, at place: Int, in database: Database) -> Denial? {
        let needs = CommandNeeds.all[place]
        guard !needs.isFree else { return nil }
        let lookUp = needs.isSort ? CommandNeeds.lookUp(ofSort: command) : nil
        var furthest = (reason: Denial.Reason.database, word: 0)
        for selector in selectors {
            if let found = selector.objection(to: command, at: place, in: database, needs) {
                if (found.reason.rank, found.word) > (furthest.reason.rank, furthest.word) { furthest = found }
            } else if lookUp == nil || selector.allowsForAllKeys(.read) {
                return nil
            } else {
                furthest = (.sortOption, 0)
            }
        }
        if let refusal { return Denial(refusal) }
        if isReadOnly, needs.isWrite { return Denial(.readOnly) }
        switch furthest.reason {
        case .command: return Denial(.command, CommandTable.pages[place].name.utf8, user: user)
        case .sortOption: return Denial(.sortOption, (lookUp ?? "").utf8)
        default: return Denial(furthest.reason, command.slice(furthest.word))
        }
    }

    /// Of any words: what is no command is denied.
    package func denial(of command: RESPCommand, in database: Database) -> Denial? {
        guard let place = CommandTable.find(command)?.place(of: command) else {
            return Denial(refusal ?? .command, command.slice(0), user: user)
        }
        return denial(of: command, at: place, in: database)
    }

    /// False also where only `denial` can tell.
    package func allows(_ command: PlainCommand, key: UnsafeRawBufferPointer, in database: Database) -> Bool {
        allows(CommandTable.place(of: command), command.isWrite ? .write : .read, to: key, in: database)
    }

    /// In database 0.
    package func allowsGet(of key: UnsafeRawBufferPointer) -> Bool { allows(Self.placeOfGet, .read, to: key, in: .zero) }

    private func allows(_ place: Int, _ access: KeyAccess, to key: UnsafeRawBufferPointer, in database: Database) -> Bool {
        selectors.contains { $0.commands.allowed.contains(place) && $0.databases.allows(database) && $0.allows(access, to: key) }
    }

    package func allows(listeningTo topic: Topic) -> Bool {
        selectors.contains { $0.allows(channel: topic.name[...], isPattern: topic.kind == .pattern) }
    }

    /// - Parameter database: that of the first demand. A SELECT among them changes it for the rest.
    package func denial(of demands: [Demand], in database: Database = .zero) -> Denial? {
        var database: Database = database
        for demand in demands {
            if let denial = denial(of: demand, in: database) { return denial }
            if case .command(let command) = demand, command.count == 2, command.slice(0).means("select") {
                database = (try? command.database(1)) ?? database
            }
        }
        return nil
    }

    private func denial(of demand: Demand, in database: Database) -> Denial? {
        switch demand {
        case .login: self === Self.ofEarlyUser ? nil : refusal.map { Denial($0) }
        case .command(let command): denial(of: command, in: database)
        case .backup: denial(of: "dump", at: CommandSet.placeOfDump, forAllKeys: .read)
        case .restoration: denial(of: "restore", at: CommandSet.placeOfRestore, forAllKeys: .write)
        case .mirroring: denial(of: "replconf", at: Self.placeOfReplconf, forAllKeys: .write)
        }
    }

    private func denial(of name: String, at place: Int, forAllKeys access: KeyAccess) -> Denial? {
        let able = selectors.filter { $0.commands.allowed.contains(place) }
        guard !able.isEmpty else { return Denial(refusal ?? .command, name.utf8, user: user) }
        return able.contains { $0.allowsForAllKeys(access) && $0.databases.allowsAll } ? nil : Denial(.key, "*".utf8)
    }
}
