import TorcBackups
import TorcClient
import TorcConsole
import TorcFlags
import TorcModel
import TorcRingAccess

/// The arguments of STANDBY and PROMOTE.
package struct StandbyOptions: Equatable {
    /// Nodes of the source ring.
    package var servers: [String] = []
    package var flushes: Bool = false
    package var forces: Bool = false
    package var bytesPerSecond: Int = BackupQuestion.backupBytesPerSecond
    private var user: String?
    private var passwordFile: String?
    private var caFile: String?

    private static var loginFlags: [Flag<StandbyOptions>] {
        [
            .value("source-user", "NAME", \.user, .text, "the user at the source"),
            .value("source-password-file", "FILE", \.passwordFile, .text, "has the password at the source"),
            .value("source-tls-ca", "FILE", \.caFile, .text, "the authorities to trust for the source"),
        ]
    }

    /// Both return nil if the help is wanted.
    package static func standby(_ words: [[UInt8]]) throws(UsageError) -> StandbyOptions? {
        let flags: [Flag<StandbyOptions>] = [
            .toggle("flush", \.flushes, "deletes the keys that the standby has"),
            .value("rate", "BYTES", \.bytesPerSecond, .bytes, "of a snapshot in a second at most; 0: no limit"),
        ]
        let set: FlagSet<StandbyOptions> = FlagSet(
            program: "torc STANDBY", summary: "keeps the ring a copy of another", operands: "SOURCE", flags: flags + loginFlags)
        guard case (var options, let operands)? = try set.read(words, of: "STANDBY", into: StandbyOptions()) else { return nil }
        options.servers = operands.flatMap { $0.split(separator: ",").map(String.init) }
        guard operands.count == 1, !options.servers.isEmpty, options.servers.allSatisfy({ NodeAddress($0) != nil }) else {
            throw UsageError("STANDBY takes nodes of the source ring, as host:port[,host:port…]; HELP STANDBY")
        }
        return options
    }

    package static func promote(_ words: [[UInt8]]) throws(UsageError) -> StandbyOptions? {
        let flags: [Flag<StandbyOptions>] = [
            .value("from", "ADDR[,ADDR…]", \.servers, .list(of: .address), "the source, which is made read-only first"),
            .toggle("force", \.forces, "also if the source is alive, or the copy is incomplete"),
        ]
        let set: FlagSet<StandbyOptions> = FlagSet(
            program: "torc PROMOTE", summary: "lets a standby take writes", operands: "SOURCE", flags: flags + loginFlags)
        guard let (options, operands) = try set.read(words, of: "PROMOTE", into: StandbyOptions()) else { return nil }
        guard operands.isEmpty, !options.forces || options.servers.isEmpty else {
            throw UsageError("PROMOTE takes either -from host:port or -force; HELP PROMOTE")
        }
        return options
    }

    /// Logs in as `client` does, except where a flag says otherwise.
    package func source(like client: TorcClient, _ usualPasswordFile: String?, _ timeout: Duration) throws(CLIError) -> RingPlace
    {
        var login: ClientOptions = client.options
        let source: TorcClient
        do throws(TorcError) {
            login.user = user ?? login.user
            if let passwordFile { login.password = try PasswordSource.file(passwordFile, namedBy: "-source-password-file") }
            if let caFile {
                login.tls = TorcTLS(caFile: caFile, certificateFile: login.tls?.certificateFile, keyFile: login.tls?.keyFile)
            }
            source = try TorcClient(servers: servers, options: login)
        } catch { throw CLIError(error) }
        return try RingPlace(
            client: source, passwordFile: passwordFile ?? usualPasswordFile, servers: servers.compactMap { NodeAddress($0) },
            timeout: timeout)
    }
}
