import Glibc
import TorcClient
import TorcConsole
import TorcFlags
import TorcModel
import TorcRingAccess

/// The arguments of IMPORT.
package struct ImportOptions: Equatable {
    enum Source: Equatable {
        case file(String)
        case server(SourceURL)
    }

    var source: Source = .file("")
    package var follows: Bool = false
    var isDryRun: Bool = false
    var verifies: Bool = false
    var scans: Bool = false
    package var flushes: Bool = false
    var merges: Bool = false
    var skipsUnsupported: Bool = false
    var acceptsPart: Bool = false
    var importsUsers: Bool = false
    var importsSettings: Bool = false
    var replacesUsers: Bool = false
    var skipsKeys: Bool = false
    var configFile: String?
    var aclFile: String?
    /// 0 means no limit.
    var bytesPerSecond: Int = 0
    /// The ring's database for each of the source's that gets another number.
    package var moves: [Int: Int] = [:]
    private var pairs: [String] = []
    package var passwordFile: String?
    var sentinelPasswordFile: String?
    var caFile: String?
    private var certificateFile: String?
    private var keyFile: String?

    private static var flags: [Flag<ImportOptions>] {
        [
            .toggle("follow", \.follows, "keeps applying the source's writes"),
            .toggle("dry-run", \.isDryRun, "says what would be imported, and writes nothing"),
            .toggle("verify", \.verifies, "compares the source with the ring, and writes nothing"),
            .toggle("scan", \.scans, "reads key by key instead of asking for a snapshot"),
            .toggle("flush", \.flushes, "first empties the databases that it writes to"),
            .toggle("merge", \.merges, "keeps the ring's other keys in those databases"),
            .toggle("skip-unsupported", \.skipsUnsupported, "leaves out what Torc cannot hold"),
            .toggle("alone", \.acceptsPart, "reads one file of an AOF without the others"),
            .toggle("users", \.importsUsers, "also imports the source's users"),
            .toggle("settings", \.importsSettings, "also imports the source's settings"),
            .toggle("replace-users", \.replacesUsers, "overwrites users that the ring already has"),
            .toggle("no-keys", \.skipsKeys, "imports only users or settings"),
            .value("source-config", "FILE", \.configFile, .text, "the source's redis.conf"),
            .value("source-acl", "FILE", \.aclFile, .text, "the source's ACL file"),
            .value("rate", "BYTES", \.bytesPerSecond, .bytes, "of copied keys in a second at most"),
            .value("map", "FROM:TO[,…]", \.pairs, .list(of: .text), "gives databases other numbers"),
            .value("source-password-file", "FILE", \.passwordFile, .text, "has the source's password"),
            .value("sentinel-password-file", "FILE", \.sentinelPasswordFile, .text, "has the Sentinels' password"),
            .value("source-tls-ca", "FILE", \.caFile, .text, "the authorities to trust"),
            .value("source-tls-cert", "FILE", \.certificateFile, .text, "a certificate to show to the source"),
            .value("source-tls-key", "FILE", \.keyFile, .text, "the private key of that certificate"),
        ]
    }

    /// - Returns: nil if the help is wanted.
    package static func read(_ words: [[UInt8]]) throws(UsageError) -> ImportOptions? {
        let set: FlagSet<ImportOptions> = FlagSet(
            program: "torc IMPORT", summary: "copies a Redis into the ring", operands: "SOURCE", flags: flags)
        guard case (var options, let operands)? = try set.read(words, of: "IMPORT", into: ImportOptions()) else { return nil }
        try options.setSource(operands)
        for pair in options.pairs {
            let numbers: [Int?] = pair.split(separator: ":", omittingEmptySubsequences: false).map { Int($0) }
            guard numbers.count == 2, let from = numbers[0], let to = numbers[1], from >= 0, (0..<Database.count).contains(to),
                options.moves.updateValue(to, forKey: from) == nil
            else { throw UsageError("-map takes pairs such as 0:1, with each database once and targets below \(Database.count)") }
        }
        try options.checkCombination()
        return options
    }

    private mutating func setSource(_ operands: [String]) throws(UsageError) {
        if operands.isEmpty, configFile ?? aclFile != nil { return skipsKeys = true }
        guard operands.count == 1, let name = operands.first, !name.isEmpty else {
            throw UsageError("IMPORT takes one redis:// URL, file or folder; HELP IMPORT")
        }
        source = try SourceURL(name).map(Source.server) ?? .file(name)
        guard case .file = source else { return }
        if name.hasSuffix(".conf"), configFile == nil { (configFile, skipsKeys) = (name, true) }
        if name.hasSuffix(".acl"), aclFile == nil { (aclFile, skipsKeys) = (name, true) }
    }

    private func checkCombination() throws(UsageError) {
        let exclusive: [[(name: String, isSet: Bool)]] = [
            [("-follow", follows), ("-dry-run", isDryRun), ("-verify", verifies)], [("-follow", follows), ("-scan", scans)],
            [("-flush", flushes), ("-merge", merges), ("-verify", verifies)],
            [("-users", importsUsers), ("-verify", verifies)], [("-settings", importsSettings), ("-verify", verifies)],
        ]
        for case let names in exclusive.map({ $0.filter(\.isSet).map(\.name) }) where names.count > 1 {
            throw UsageError("\(names[0]) and \(names[1]) do not go together; HELP IMPORT")
        }
        if skipsKeys, follows || verifies || flushes {
            throw UsageError("-follow, -verify and -flush need keys to import; HELP IMPORT")
        }
        if skipsKeys, !(importsUsers || importsSettings || isDryRun) {
            throw UsageError("an import without keys needs -users, -settings or -dry-run")
        }
        if replacesUsers, !importsUsers { throw UsageError("-replace-users needs -users") }
        if case .file = source, follows || scans {
            throw UsageError("\(follows ? "-follow" : "-scan") needs a redis:// URL, not a file")
        }
        if case .server(let url) = source, !url.usesTLS, caFile ?? certificateFile ?? keyFile != nil {
            throw UsageError("-source-tls-… needs a URL that begins with rediss")
        }
    }

    /// - Returns: the logins to try at the server, and that of the Sentinels.
    package func access(to url: SourceURL) throws(TorcError) -> (server: [ClientOptions], sentinels: Access) {
        let tls: TorcTLS? = url.usesTLS ? TorcTLS(caFile: caFile, certificateFile: certificateFile, keyFile: keyFile) : nil
        var password: String? = url.password ?? getenv("TORC_SOURCE_PASSWORD").map { String(cString: $0) }
        var sentinelPassword: String?
        if let passwordFile { password = try PasswordSource.file(passwordFile, namedBy: "-source-password-file") }
        if let sentinelPasswordFile {
            sentinelPassword = try PasswordSource.file(sentinelPasswordFile, namedBy: "-sentinel-password-file")
        }
        return (
            url.logins(password: password).map { ClientOptions(user: $0.user, password: $0.password, tls: tls) },
            try Access(ClientOptions(password: sentinelPassword, tls: tls))
        )
    }
}
