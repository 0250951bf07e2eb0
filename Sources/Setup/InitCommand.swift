import Glibc
import TorcConsole
import TorcCrypto
import TorcProtocol

/// INIT: writes a folder for each new machine of a ring, with its /etc/torc (docs/getting-started/install.md).
///
/// Invariant: it overwrites nothing, only its user can read what it writes, and a failure removes what it has written.
package struct InitCommand {
    let options: InitOptions
    let printsJSON: Bool
    let printer: Printer

    package init(options: InitOptions, printsJSON: Bool, printer: Printer) {
        (self.options, self.printsJSON, self.printer) = (options, printsJSON, printer)
    }

    package func run() -> ExitCode {
        let ring: RingFiles
        var created: [String] = []
        do {
            ring = try options.adds ? RingFiles(extending: options) : RingFiles(founding: options)
            if !options.adds { try write(ring.topLevel, to: options.folder, &created) }
            for host in options.hosts { try write(ring.files(for: host), to: "\(options.folder)/\(host)", &created) }
        } catch {
            for path in created.reversed() { remove(path) }
            printer.error((error as? UsageError)?.message ?? "\(error)")
            return .usage
        }
        var object: JSONObject = JSONObject()
        object.add("folder", options.folder)
        object.add("hosts", options.hosts)
        printer.line(printsJSON ? object.closed : Array(advice(for: ring).utf8))
        if Set(ring.plan.nodes.map(\.address.host)).count < 3 {
            printer.error("with fewer than three machines, the failure of one can stop the ring")
        }
        return .ok
    }

    private func write(_ files: [RingFiles.File], to folder: String, _ created: inout [String]) throws(PrivateFile.Failure) {
        let remedy: String = options.adds ? "move it away" : "name a new folder with -out, or add a machine with -add"
        guard mkdir(folder, 0o700) == 0 else {
            throw PrivateFile(folder).failure(
                errno == EEXIST ? "it exists, and is left as it is; \(remedy)" : String(cString: strerror(errno)))
        }
        created.append(folder)
        try PrivateFile(folder).syncName()
        for (name, text) in files {
            try PrivateFile("\(folder)/\(name)").create(text)
            created.append("\(folder)/\(name)")
        }
    }

    private func advice(for ring: RingFiles) -> String {
        // The package's trial node may be running as `torc`.
        let steps: [String] = options.hosts.map { host in
            let ids: [String] = ring.plan.nodes(on: host).map(\.id)
            let start: String =
                ids.count == 1
                ? "systemctl enable torc && systemctl restart torc"
                : "systemctl disable --now torc && systemctl enable --now " + ids.map { "torc@\($0)" }.joined(separator: " ")
            return "  install -g torc -m 640 \(host)/* /etc/torc/ && \(start)"
        }
        let folder: String = options.folder
        let written: String = options.adds ? options.hosts.map { "\(folder)/\($0)" }.joined(separator: ", ") : folder
        let note: String =
            ring.template.map { "The secret, password and settings come from \($0). Update them if the ring's have changed." }
            ?? "Clients need \(folder)/password, and for TLS \(folder)/ca.crt. Keep ca.key off the machines."
        return """
            wrote \(written). Copy each machine's folder to it, and run there as root:
            \(steps.joined(separator: "\n"))
            \(note)
            """
    }
}
