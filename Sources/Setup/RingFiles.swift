import Glibc
import TorcBase
import TorcConsole
import TorcCrypto

/// The contents of INIT's folder: made for a new ring, or read back to add machines.
struct RingFiles {
    typealias File = (name: String, text: String)

    private static let validDays: Int = 3_650
    /// Files that are made for each machine. All others are copied.
    private static let ownNames: Set<String> = ["torc.toml", "node.crt", "node.key", "backup.env"]

    private(set) var plan: RingPlan
    /// The machine's folder that the secrets and settings come from; nil for a new ring.
    let template: String?
    /// What is still to be written beside the machines' folders.
    let topLevel: [File]
    private let common: [File]
    private let authority: Certificate

    init(founding options: InitOptions) throws {
        let (secret, password): (RingSecret, RingSecret) = (try .random(), try .random())
        authority = try .authority(named: "Torc ring \(secret)", days: Self.validDays)
        let forClients: [File] = [("ca.crt", authority.text), ("password", password.text + "\n")]
        topLevel = forClients + [("ca.key", authority.key)]
        common = forClients + [("ring.secret", secret.text + "\n")]
        template = nil
        plan = RingPlan(layout: options.layout ?? .sharded, masterName: options.masterName ?? "mymaster")
        try plan.add(options)
    }

    init(extending options: InitOptions) throws {
        let machines: [String] = try Self.names(in: options.folder).map { "\(options.folder)/\($0)" }
            .filter { PrivateFile("\($0)/torc.toml").exists }
        let plans: [RingPlan] = try machines.map { try RingPlan(reading: PrivateFile("\($0)/torc.toml")) }
        guard let any = plans.first else {
            throw UsageError("\(options.folder) has no HOST/torc.toml; name the folder that torc init wrote with -out")
        }
        let first: Int = any.nodes.compactMap { machines.firstIndex(of: "\(options.folder)/\($0.address.host)") }.first ?? 0
        let source: String = machines[first]
        let key: PrivateFile = PrivateFile(options.authorityKey ?? "\(options.folder)/ca.key")
        guard key.exists else { throw key.failure("no such file; say where the ring's ca.key is with -ca-key") }
        authority = try Certificate(reading: PrivateFile("\(source)/ca.crt"), key: key)
        let names: Set<String> = Set(try Self.names(in: source) + ["ring.secret", "password"])
        common = try names.subtracting(Self.ownNames).subtracting(["ca.key"]).sorted().map {
            ($0, try PrivateFile("\(source)/\($0)").text())
        }
        (template, topLevel, plan) = (source, [], plans[first])
        for other in plans { plan.merge(other) }
        try plan.add(options)
    }

    /// All that belongs in the /etc/torc of one of the new machines.
    func files(for host: String) throws(CryptoError) -> [File] {
        let hosts: [String] = Set([host, "localhost", "127.0.0.1", "::1"]).sorted()
        let own: Certificate = try authority.issue(
            to: plan.nodes(on: host)[0].id, names: hosts.filter { !InitOptions.isIP($0) },
            addresses: hosts.filter(InitOptions.isIP), days: Self.validDays)
        return common + [
            ("node.crt", own.text), ("node.key", own.key), ("backup.env", plan.backupEnvironment),
            ("torc.toml", plan.configuration(for: host)),
        ]
    }

    private static func names(in folder: String) throws(UsageError) -> [String] {
        guard let names = BlockingFile.names(in: folder) else {
            let reason: String = String(cString: strerror(errno))
            throw UsageError("\(folder): \(reason); name the folder that torc init wrote with -out")
        }
        return names.filter { !$0.hasPrefix(".") }.sorted()
    }
}
