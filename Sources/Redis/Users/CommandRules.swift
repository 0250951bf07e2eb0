/// Which commands a selector allows.
///
/// Invariant: `words`, applied in their order, come to the same. They are what is kept, so that a command of a later release is in
/// its categories.
struct CommandRules: Sendable {
    private(set) var words = [Array("-@all".utf8)]
    private(set) var allowed = CommandSet()
    /// Of commands that are allowed only with these, in lower case.
    private var firstArguments: [(place: Int, word: [UInt8])] = []

    private static let bar = UInt8(ascii: "|")

    var allowsAll: Bool { words.allSatisfy { $0.first == UInt8(ascii: "+") } }

    func allows(_ place: Int, first: @autoclosure () -> ArraySlice<UInt8>?) -> Bool {
        allowed.contains(place) || firstArguments.contains { $0.place == place && $0.word == first()?.lowercased }
    }

    /// - Parameters:
    ///   - rule: begins with + or -.
    ///   - isStored: a name that is not known here is kept then, and means nothing: a later release has written it.
    mutating func apply(_ rule: ArraySlice<UInt8>, isStored: Bool) throws(RuleFault) {
        let word = rule.lowercased
        let (allows, name) = (word.first == UInt8(ascii: "+"), word.dropFirst())
        guard !name.hasBlank else { throw .unknownName }
        if let commands = CommandSet.named[name.text] {
            allowed.set(commands, to: allows)
            firstArguments.removeAll { commands.contains($0.place) }
        } else if !ForeignRuleNames.contains(name.text) {
            do { try allowFirstArgument(name, allows) } catch { if !isStored { throw error } }
        }
        if name.means("@all") { return words = [word] }
        let beneath = name + [Self.bar]
        if !isStored { words.removeAll { $0.dropFirst() == name || $0.dropFirst().starts(with: beneath) } }
        words.append(word)
    }

    private mutating func allowFirstArgument(_ name: ArraySlice<UInt8>, _ allows: Bool) throws(RuleFault) {
        guard allows, let bar = name.lastIndex(of: Self.bar), CommandTable.findPage(name[..<bar]) != nil else {
            throw .unknownName
        }
        guard let info = CommandTable.find(name[..<bar]) else { throw .firstArgumentBeneath }
        let argument = Array(name[(bar + 1)...])
        guard !argument.isEmpty else { throw .syntax }
        guard !info.isContainer else { throw .unknownName }
        firstArguments.append((info.place, argument))
    }
}
