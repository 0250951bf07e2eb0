/// Why a rule of ACL SETUSER is not taken, in Redis's words.
enum RuleFault: String, Error {
    case syntax = "Syntax error"
    case unknownName = "Unknown command or category name in ACL"
    case firstArgumentBeneath = "Allowing first-arg of a subcommand is not supported"
    case noSuchPassword = "The password you are trying to remove from the user does not exist"
    case badHash = "The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters"
    case databaseOutOfRange = "The provided database ID is out of range"
    case hashFailed = "The password could not be hashed; this node may be short of memory"
    case afterAllKeys = """
        Adding a pattern after the * pattern (or the 'allkeys' flag) is not valid and does not have any effect. \
        Try 'resetkeys' to start with an empty list of patterns
        """
    case afterAllChannels = """
        Adding a pattern after the * pattern (or the 'allchannels' flag) is not valid and does not have any effect. \
        Try 'resetchannels' to start with an empty list of channels
        """

    /// Unlike Redis's it repeats no password: errors end up in logs.
    func fault(in rule: ArraySlice<UInt8>) -> RedisFault {
        RedisFault("ERR Error in ACL SETUSER modifier '", rule.withoutPassword, "': \(rawValue)", upTo: 1_024)
    }
}

extension ArraySlice<UInt8> {
    var lowercased: [UInt8] { map { (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains($0) ? $0 | 0x20 : $0 } }
    var hasBlank: Bool { contains(where: \.isBlank) }

    var withoutPassword: ArraySlice<UInt8> {
        firstIndex(where: "<>".utf8.contains).map { self[...$0] + "(redacted)".utf8 } ?? self
    }
}

extension UInt8 {
    var isBlank: Bool { self == 0 || self == 0x20 || (9...13).contains(self) }
}
