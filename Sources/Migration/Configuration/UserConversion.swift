import TorcBackups
import TorcCrypto
import TorcRedis
import TorcSnapshot

/// Applies the source's ACL rules to a copy of the ring's users. That finds every bad rule before anything is written, shows which
/// users the ring already has, and keeps plain passwords off the network.
struct UserConversion {
    private struct Hasher: PasswordHasher {
        func digest(of password: [UInt8]) -> [UInt8] { Crypto.sha256(password) }
        func newSalt() -> [UInt8] { Crypto.randomBytes(PasswordHash.saltBytes) }

        func hash(of digest: [UInt8], salt: [UInt8]) -> PasswordHash? {
            let (logN, r, p): (Int, Int, Int) = PasswordHash.cost
            return Crypto.scrypt(digest, salt: salt, logN: logN, r: r, p: p, count: PasswordHash.hashBytes).map {
                PasswordHash(salt: salt, hash: $0)
            }
        }
    }

    /// The users that the ring lacks or has with other rules.
    private(set) var changes: [SavedUser] = []
    private(set) var obstacles: [String] = []

    init(_ source: SourceConfiguration, ring existing: [SavedUser]) {
        let clearing: [[UInt8]] = (SavedUser.clearingRules + ["off"]).map { word($0) }
        let opensChannels: Bool = source.settings["acl-pubsub-default"]?.lowercased() == "allchannels"
        for (name, rules) in source.users.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
            var book: UserBook = UserBook(tokenKey: [])
            let present: SavedUser? = existing.first { $0.name == name }
            do throws(RedisFault) {
                // With the ring's salt, the same password gets the same hash.
                if let present { try? book.set(name, clearing + present.rules, Hasher()) }
                try book.set(name, clearing + (opensChannels ? Self.openingChannels(rules) : rules), Hasher())
            } catch {
                obstacles.append("the user \(KeyName.shown(name)) cannot be imported: \(error.message.text)")
                continue
            }
            changes += book.lines.compactMap(SavedUser.init(line:)).filter {
                $0.name == name && $0 != present && !$0.isUnrestrictedDefault
            }
        }
    }

    /// With `acl-pubsub-default allchannels`, each new or reset set of rules starts with all channels.
    private static func openingChannels(_ rules: [[UInt8]]) -> [[UInt8]] {
        var result: [[UInt8]] = [word("allchannels")]
        for rule in rules {
            result.append(rule.first == UInt8(ascii: "(") ? word("(allchannels ") + rule.dropFirst() : rule)
            if rule[...].means("reset") { result.append(word("allchannels")) }
        }
        return result
    }
}
