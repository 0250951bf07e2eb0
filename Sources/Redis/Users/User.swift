import TorcBase
import TorcRequests

/// One of Redis's access lists: how he logs in, and what he may do. A new one is off and may do nothing.
package struct User: Sendable {
    package static let defaultName = Array("default".utf8)
    package static let nameBytesMax = 256
    /// Each takes a slow hash to add.
    static let passwordsMax = 16
    /// His scripts carry them to their primaries.
    static let rulesBytesMax = Procedure.rightsBytesMax

    package let name: [UInt8]
    package private(set) var isOn = false
    package private(set) var needsPassword = true
    package private(set) var passwords: [PasswordHash] = []
    /// A flag of Redis that means nothing here, and is shown as it was set.
    private var sanitizesPayload: Bool = true
    /// The first selector is that of the rules outside of parentheses.
    private(set) var rules: Rights

    init(_ name: [UInt8]) { (self.name, rules) = (name, Rights([RuleSelector()], user: name)) }

    /// The default user of a new ring.
    static let everybody = {
        var user = User(defaultName)
        (user.isOn, user.needsPassword, user.rules) = (true, false, Rights(bytes: Array("~* &* +@all".utf8)))
        return user
    }()

    /// Nil: he may do everything.
    package var rights: Rights? { rules.selectors.contains(where: \.allowsAll) ? nil : rules }

    /// Whether who has shown that password, or none, would be let in.
    package func admits(_ proof: PasswordHash?) -> Bool { isOn && (!needsPassword || proof.map(passwords.contains) == true) }

    /// One, unless hashes were brought from elsewhere: so a login takes one slow hash however many passwords there are.
    package var salts: [[UInt8]] { passwords.reduce(into: []) { if !$0.contains($1.salt) { $0.append($1.salt) } } }

    mutating func setPassword(_ password: PasswordHash) { (needsPassword, passwords) = (true, [password]) }

    // MARK: Rules

    func applying(_ words: [[UInt8]], _ hasher: some PasswordHasher) throws(RedisFault) -> User {
        let tooLong = RedisFault("ERR the rules of a user may take \(Self.rulesBytesMax) bytes at most")
        let tooMany = RedisFault("ERR a user may have \(Self.passwordsMax) passwords at most")
        guard words.reduce(0, { $0 + $1.count + 1 }) <= 2 * Self.rulesBytesMax else { throw tooLong }
        guard words.count(where: { $0.first.map("<>#!".utf8.contains) == true }) <= 2 * Self.passwordsMax else { throw tooMany }
        var (user, selectors) = (self, rules.selectors)
        for rule in try Self.joiningSelectors(words) {
            do { try user.apply(rule[...], &selectors, hasher, usualSalt: salts.first) } catch {
                throw error.fault(in: rule[...])
            }
        }
        user.rules = Rights(selectors, user: name)
        guard user.rules.bytes.count <= Self.rulesBytesMax else { throw tooLong }
        guard user.passwords.count <= Self.passwordsMax else { throw tooMany }
        return user
    }

    /// A selector may come as one word or as several.
    private static func joiningSelectors(_ words: [[UInt8]]) throws(RedisFault) -> [[UInt8]] {
        var (rules, rest) = ([[UInt8]](), words[...])
        while let first = rest.first {
            guard let last = rest.firstIndex(where: { first.first != UInt8(ascii: "(") || $0.last == UInt8(ascii: ")") }) else {
                throw RedisFault("ERR Unmatched parenthesis in acl selector starting at '", first[...].withoutPassword, "'.")
            }
            rules.append(Array(rest[...last]).line)
            rest = rest[(last + 1)...]
        }
        return rules
    }

    private mutating func apply(
        _ rule: ArraySlice<UInt8>, _ selectors: inout [RuleSelector], _ hasher: some PasswordHasher, usualSalt: [UInt8]?
    ) throws(RuleFault) {
        if rule.isEmpty || setFlag(rule) { return }
        if rule.means("clearselectors") { return selectors = [selectors[0]] }
        if rule.means("reset") {
            (self, selectors) = (User(name), [RuleSelector()])
            return
        }
        switch rule.first.map(Unicode.Scalar.init) {
        case ">", "#":
            // With the salt that he had, setting the same password again changes nothing, and his tokens stay good.
            let hashes = try Self.hashes(of: rule, passwords.isEmpty ? [usualSalt ?? hasher.newSalt()] : salts, hasher)
            if !hashes.contains(where: passwords.contains) { passwords += hashes.prefix(1) }
            needsPassword = true
        case "<", "!":
            let hashes = try Self.hashes(of: rule, salts, hasher)
            guard hashes.contains(where: passwords.contains) else { throw .noSuchPassword }
            passwords.removeAll(where: hashes.contains)
        case "(": selectors.append(try RuleSelector(rule.dropFirst().dropLast(), isStored: false))
        default: try selectors[0].apply(rule, isStored: false)
        }
    }

    /// - Returns: whether it is one.
    private mutating func setFlag(_ rule: ArraySlice<UInt8>) -> Bool {
        if rule.means("on") || rule.means("off") {
            isOn = rule.means("on")
        } else if rule.means("nopass") || rule.means("resetpass") {
            (needsPassword, passwords) = (rule.means("resetpass"), [])
        } else if rule.means("sanitize-payload") || rule.means("skip-sanitize-payload") {
            sanitizesPayload = rule.means("sanitize-payload")
        } else {
            return false
        }
        return true
    }

    /// As what the password of a rule may be kept.
    private static func hashes(
        of rule: ArraySlice<UInt8>, _ salts: [[UInt8]], _ hasher: some PasswordHasher
    ) throws(RuleFault) -> [PasswordHash] {
        let (isPlain, text) = (rule.first.map("<>".utf8.contains) == true, rule.dropFirst())
        if !isPlain, let hash = PasswordHash(text: text) { return [hash] }
        guard let digest = isPlain ? hasher.digest(of: Array(text)) : Hex.decode(text), digest.count == 32 else { throw .badHash }
        let hashes = salts.compactMap { hasher.hash(of: digest, salt: $0) }
        guard hashes.count == salts.count else { throw .hashFailed }
        return hashes
    }

    // MARK: As he is shown and kept

    var flags: [String] {
        let payload: [String] = [sanitizesPayload ? "sanitize-payload" : "skip-sanitize-payload"]
        return [isOn ? "on" : "off"] + (needsPassword ? [] : ["nopass"]) + payload
    }

    /// The rules that say how he logs in.
    var loginText: [UInt8] { (flags.map { Array($0.utf8) } + passwords.map { [UInt8(ascii: "#")] + $0.text }).line }

    func write(to writer: inout ByteWriter) {
        writer.write(name)
        writer.write(loginText)
        writer.write(rules.bytes)
    }

    /// - Parameter earlier: rules that have not changed are taken from there.
    init(from reader: inout ByteReader, after earlier: UserBook?) throws(DecodeError) {
        self.init(try reader.readBytes(max: Self.nameBytesMax))
        for word in try reader.readBytes(max: Self.rulesBytesMax).split(whereSeparator: \.isBlank) where !setFlag(word) {
            guard let hash = PasswordHash(text: word.dropFirst()) else { throw .invalid("password") }
            passwords.append(hash)
        }
        let bytes = try reader.readBytes(max: Self.rulesBytesMax)
        if let known = earlier?[name]?.rules, known.bytes == bytes {
            rules = known
        } else {
            rules = Rights(bytes: bytes, user: name)
        }
        guard !rules.selectors.isEmpty else { throw .invalid("rules") }
    }
}
