import Glibc
import TorcCrypto
import TorcProtocol

/// INIT: writes a folder for each machine of a new ring, with all that belongs in its /etc/torc (docs/install.md).
///
/// Invariant: it overwrites nothing, and only its user can read what it writes.
struct InitCommand {
    private static let validDays: Int = 3_650

    let plan: RingPlan
    let printsJSON: Bool
    let printer: Printer

    func run() -> ExitCode {
        do {
            try write(files())
        } catch {
            printer.error("\(error)")
            return .usage
        }
        var object: JSONObject = JSONObject()
        object.add("folder", plan.folder)
        object.add("hosts", plan.hosts)
        printer.line(printsJSON ? object.closed : Array(advice.utf8))
        if plan.hosts.count < 3 { printer.error("with fewer than three machines, the failure of one can stop the ring") }
        return .ok
    }

    private func files() throws(CryptoError) -> [(path: String, text: String)] {
        let (secret, password): (RingSecret, RingSecret) = (try .random(), try .random())
        let authority: Certificate = try .authority(named: "Torc ring \(secret)", days: Self.validDays)
        var files: [(path: String, text: String)] = [
            ("ca.crt", authority.text), ("ca.key", authority.key), ("password", password.text + "\n"),
        ]
        for host in plan.hosts {
            let hosts: [String] = Set([host, "localhost", "127.0.0.1", "::1"]).sorted()
            let own: Certificate = try authority.issue(
                to: plan.ids(on: host)[0], names: hosts.filter { !RingPlan.isIP($0) }, addresses: hosts.filter(RingPlan.isIP),
                days: Self.validDays)
            files += [
                ("torc.toml", plan.configuration(for: host)), ("ring.secret", secret.text + "\n"),
                ("password", password.text + "\n"),
                ("ca.crt", authority.text), ("node.crt", own.text), ("node.key", own.key), ("backup.env", plan.backupEnvironment),
            ].map { ("\(host)/\($0)", $1) }
        }
        return files
    }

    private func write(_ files: [(path: String, text: String)]) throws(PrivateFile.Failure) {
        for folder in [plan.folder] + plan.hosts.map({ "\(plan.folder)/\($0)" }) where mkdir(folder, 0o700) != 0 {
            throw PrivateFile(folder).failure(
                errno == EEXIST
                    ? "it exists, and is left as it is; name a new folder with -out" : String(cString: strerror(errno)))
        }
        for (path, text) in files { try PrivateFile("\(plan.folder)/\(path)").create(text) }
    }

    private var advice: String {
        let steps: [String] = plan.hosts.map { host in
            let ids: [String] = plan.ids(on: host)
            let units: String = ids.count == 1 ? "torc" : ids.map { "torc@\($0)" }.joined(separator: " ")
            return "  install -g torc -m 640 \(host)/* /etc/torc/ && systemctl enable --now \(units)"
        }
        return """
            wrote \(plan.folder). Copy each machine's folder to it, and run there as root:
            \(steps.joined(separator: "\n"))
            Clients need \(plan.folder)/password, and for TLS \(plan.folder)/ca.crt. Keep ca.key off the machines.
            """
    }
}
