import TorcModel
import TorcRequests

/// Commands, keys, channels and databases that are allowed together. A command has to be allowed whole by one selector of its user.
struct RuleSelector: Sendable {
    private(set) var commands = CommandRules()
    private(set) var databases: DatabaseRules = DatabaseRules()
    private var keys: [(pattern: NamePattern, access: KeyAccess)] = []
    private var channels: [NamePattern] = []
    private(set) var hasAllKeys = false
    private(set) var hasAllChannels = false

    var allowsAll: Bool { hasAllKeys && hasAllChannels && commands.allowsAll && databases.allowsAll }

    // MARK: Rules

    init() {}

    /// - Parameter text: rules with blanks between them.
    init(_ text: ArraySlice<UInt8>, isStored: Bool) throws(RuleFault) {
        for rule in text.split(whereSeparator: \.isBlank) { try apply(rule, isStored: isStored) }
    }

    mutating func apply(_ rule: ArraySlice<UInt8>, isStored: Bool) throws(RuleFault) {
        if rule.means("allkeys") || rule.means("~*") { return (hasAllKeys, keys) = (true, []) }
        if rule.means("resetkeys") { return (hasAllKeys, keys) = (false, []) }
        if rule.means("allchannels") || rule.means("&*") { return (hasAllChannels, channels) = (true, []) }
        if rule.means("resetchannels") { return (hasAllChannels, channels) = (false, []) }
        if rule.means("allcommands") { return try commands.apply(ArraySlice("+@all".utf8), isStored: isStored) }
        if rule.means("nocommands") { return commands = CommandRules() }
        switch rule.first.map(Unicode.Scalar.init) {
        case "+", "-": try commands.apply(rule, isStored: isStored)
        case "~", "%": try addKeys(rule, isStored: isStored)
        case "&":
            guard !hasAllChannels else { throw .afterAllChannels }
            guard !rule.hasBlank else { throw .syntax }
            let pattern = NamePattern(rule.dropFirst())
            if isStored || !channels.contains(where: { $0.text == pattern.text }) { channels.append(pattern) }
        default: try databases.apply(rule)
        }
    }

    private mutating func addKeys(_ rule: ArraySlice<UInt8>, isStored: Bool) throws(RuleFault) {
        guard !hasAllKeys else { throw .afterAllKeys }
        let head = rule.prefix { $0 != UInt8(ascii: "~") }
        var access: KeyAccess = head.isEmpty ? .both : []
        for letter in head.dropFirst().lowercased {
            guard "rw".utf8.contains(letter) else { throw .syntax }
            access.insert(letter == UInt8(ascii: "r") ? .read : .write)
        }
        guard !access.isEmpty, !rule.hasBlank else { throw .syntax }
        let pattern = NamePattern(rule.dropFirst(head.count + 1))
        guard !isStored, let index = keys.firstIndex(where: { $0.pattern.text == pattern.text }) else {
            return keys.append((pattern, access))
        }
        keys[index].access.formUnion(access)
    }

    var keyWords: [[UInt8]] {
        guard !hasAllKeys else { return [Array("~*".utf8)] }
        return keys.map { pattern, access in
            // Behind `~*` no other pattern would be taken.
            let head = access == .read ? "%R~" : access == .write ? "%W~" : pattern.matchesAll ? "%RW~" : "~"
            return Array(head.utf8) + pattern.text
        }
    }

    var channelWords: [[UInt8]] { hasAllChannels ? [Array("&*".utf8)] : channels.map { [UInt8(ascii: "&")] + $0.text } }

    /// Rules that make it.
    var text: [UInt8] {
        let channels: [[UInt8]] = (hasAllChannels ? [] : [Array("resetchannels".utf8)]) + channelWords
        return (keyWords + channels + databases.words + commands.words).line
    }

    // MARK: Checks

    func allows(_ access: KeyAccess, to key: UnsafeRawBufferPointer) -> Bool {
        hasAllKeys || keys.contains { $0.access.isSuperset(of: access) && $0.pattern.matches(key) }
    }

    func allowsForAllKeys(_ access: KeyAccess) -> Bool {
        hasAllKeys || keys.contains { $0.access.isSuperset(of: access) && $0.pattern.matchesAll }
    }

    /// A pattern to listen to has to stand in a rule as it is.
    func allows(channel: ArraySlice<UInt8>, isPattern: Bool) -> Bool {
        hasAllChannels || channels.contains { isPattern ? $0.text[...] == channel : channel.withUnsafeBytes($0.matches) }
    }

    /// The first word that it does not allow.
    func objection(to command: RESPCommand, at place: Int, in database: Database, _ needs: CommandNeeds) -> (
        reason: Denial.Reason, word: Int
    )? {
        if let word = databases.deniedArgument(of: command, in: database, needs.databases) { return (.database, word) }
        guard commands.allows(place, first: command.count > 1 ? command.slice(1) : nil) else { return (.command, 0) }
        if !hasAllKeys, let word = firstForeignKey(of: command, needs) { return (.key, word) }
        guard needs.channels != .none else { return nil }
        return (1..<command.count).prefix(needs.channels == .first ? 1 : command.count).first {
            !allows(channel: command.slice($0), isPattern: needs.channels == .patterns)
        }.map { (.channel, $0) }
    }

    private func firstForeignKey(of command: RESPCommand, _ needs: CommandNeeds) -> Int? {
        for (positions, fixed) in needs.keys {
            let (words, access) = (positions.words(of: command), fixed ?? KeyAccess(flags: positions.flags(in: command)))
            for index in stride(from: words.lowerBound, to: words.upperBound, by: positions.step) {
                var isAllowed = false
                command.withWord(index) { isAllowed = allows(access, to: $0) }
                if !isAllowed { return index }
            }
        }
        return nil
    }
}

extension [[UInt8]] {
    var line: [UInt8] { [UInt8](joined(separator: [UInt8(ascii: " ")])) }
}
