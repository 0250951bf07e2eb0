import Glibc
import TorcBase
import TorcClient
import TorcConsole
import TorcCrypto
import TorcMigration
import TorcModel
import TorcProtocol
import TorcSnapshot
import TorcUV

/// SECRET: makes a ring secret, shows which secrets the nodes accept, or changes them node by node (`SecretStep`).
///
/// It speaks to one node, which passes each order on over the ring's own links.
struct SecretCommand {

    private struct Survey {
        var states: [String: SecretState] = [:]
        var membersHeard = 0
        var silent: [(node: TorcStatus.Node, reason: String)] = []
    }

    /// Links are made anew when a secret is retired, so a living node may be out of reach for a moment.
    private static let patience = Duration.seconds(3)
    /// A node puts off the last step while it moves its links to the new secret, for 20 s at most.
    private static let patienceToRetire: Duration = .seconds(30)
    /// A change takes three, or five behind an unfinished one. Nodes that join meanwhile add some.
    private static let stepsMax = 20

    let client: TorcClient
    /// That the user named.
    let servers: [NodeAddress]
    let printsJSON: Bool
    let printer: Printer

    func run(_ question: SecretQuestion) throws(CLIError) -> ExitCode {
        switch question {
        case .new(let path): try make(PrivateFile(path))
        case .status: show(try survey())
        case .change(let path, let skipsDead): try change(to: try read(PrivateFile(path)), skipsDead: skipsDead)
        }
        return .ok
    }

    // MARK: Files

    private func make(_ file: PrivateFile) throws(CLIError) {
        guard !file.exists else {
            throw CLIError(message: "\(file.path) exists, and is left as it is: name a new file", code: .usage)
        }
        let secret: RingSecret
        do { secret = try .random() } catch { throw CLIError(message: "\(error)", code: .usage) }
        do { try file.create(secret.text + "\n") } catch { throw CLIError(message: "cannot write \(error)", code: .usage) }
        printer.line(
            printsJSON ? "{\"fingerprint\":\"\(secret)\"}" : "wrote a secret with the fingerprint \(secret) to \(file.path)")
    }

    private func read(_ file: PrivateFile) throws(CLIError) -> RingSecret {
        do throws(PrivateFile.Failure) {
            let secrets = try Keyring(reading: file).secrets.filter { !$0.isPlain }
            guard secrets.count == 1 else { throw file.failure("holds two secrets; name a file with the new one alone") }
            return secrets[0]
        } catch {
            throw CLIError(message: "\(error)", code: .usage)
        }
    }

    // MARK: A change

    private func change(to secret: RingSecret, skipsDead: Bool) throws(CLIError) {
        for _ in 0..<Self.stepsMax {
            let survey = try survey()
            // To a node that is cut off, all others look dead.
            guard survey.membersHeard > survey.silent.count(where: { $0.node.status != "down" && !$0.node.isReader }) else {
                let names = survey.silent.map { "\($0.node.id): \($0.reason)" }.joined(separator: "; ")
                throw CLIError(message: "a change needs an answer from most members (\(names))", code: .unavailable)
            }
            if let (node, reason) = survey.silent.first(where: { !skipsDead || $0.node.liveness != "dead" }) {
                throw stopped(at: node.id, reason + (node.liveness == "dead" ? "; start it, or lock it out with -skip-dead" : ""))
            }
            let step: SecretStep?
            do { step = try .next(towards: secret, from: survey.states) } catch {
                throw CLIError(message: error.reason, code: .unavailable)
            }
            guard let step else { return conclude(survey, secret) }
            try take(step, among: survey.states.count)
        }
        throw CLIError(message: "the nodes' secrets keep changing: is another torc secret change running?", code: .unavailable)
    }

    private func take(_ step: SecretStep, among count: Int) throws(CLIError) {
        if step.order.carriesSecret, client.options.tls == nil, localServers.isEmpty {
            throw CLIError(
                message: "the secret would cross the network unencrypted: use -tls, or a -server on localhost", code: .usage)
        }
        for (index, node) in step.nodes.enumerated() {
            do { _ = try ask(node, step.order, insists: true) } catch { throw stopped(at: node, error.advised) }
            if !printsJSON {
                printer.line("\(Self.words(of: step.order)): \(node) (\(count - step.nodes.count + index + 1) of \(count))")
            }
        }
    }

    private static func words(of order: SecretOrder) -> String {
        switch order {
        case .show: "asked"
        case .add(let secret): "step 1 of 3, accept \(secret)"
        case .use(let fingerprint): "step 2 of 3, use \(fingerprint)"
        case .keep: "step 3 of 3, retire the other"
        }
    }

    private func stopped(at node: String, _ reason: String) -> CLIError {
        CLIError(message: "stopped at \(node): \(reason). Run the command again to go on", code: .unavailable)
    }

    private func conclude(_ survey: Survey, _ secret: RingSecret) {
        guard !printsJSON else { return show(survey) }
        printer.line("done: the ring accepts only \(secret)")
        func advise(_ nodes: some Collection<String>, _ advice: String) {
            if !nodes.isEmpty { printer.line("\(nodes.sorted().joined(separator: ", ")): \(advice)") }
        }
        advise(
            survey.states.filter { $0.value.source == .folder }.keys,
            "kept in the data folder; update -secret-file when convenient")
        advise(
            survey.states.filter { $0.value.source == .memory }.keys, "kept in memory only; update -secret-file before a restart")
        advise(survey.silent.map(\.node.id), "locked out until restarted with the new -secret-file")
    }

    private var localServers: [NodeAddress] {
        servers.filter { $0.host == "localhost" || SocketAddress(ip: $0.host, port: $0.port)?.isLoopback == true }
    }

    /// Without TLS a secret must stay on this machine. A client learns of other nodes with its second request, and may move on
    /// to them, so each try gets a new one.
    private func carrier(of order: SecretOrder) throws(TorcError) -> TorcClient {
        guard order.carriesSecret, client.options.tls == nil else { return client }
        var options = client.options
        options.learnDelay = .seconds(86_400)
        return try TorcClient(servers: localServers.map(\.description), options: options)
    }

    // MARK: Asking

    private func survey() throws(CLIError) -> Survey {
        var survey = Survey()
        do throws(TorcError) {
            for node in try client.awaitAnswer(to: JSONRequest(kind: .status)).status().nodes where node.status != "gone" {
                do throws(TorcError) {
                    survey.states[node.id] = try ask(node.id, .show, insists: node.liveness != "dead")
                    if !node.isReader { survey.membersHeard += 1 }
                } catch {
                    guard error.denial == nil else { throw error }
                    survey.silent.append((node, error.message))
                }
            }
        } catch {
            throw CLIError(error)
        }
        return survey
    }

    private func ask(_ node: String, _ order: SecretOrder, insists: Bool) throws(TorcError)
        -> SecretState
    {
        var end = ContinuousClock.now + Self.patience
        if case .keep = order { end = .now + Self.patienceToRetire }
        while true {
            do throws(TorcError) {
                let answer = try carrier(of: order).awaitAnswer(to: JSONRequest(.secret(id: node, order: order.text)))
                if let state = SecretState(String(word: answer.response.value ?? [])) { return state }
                throw answer.error ?? TorcError(.invalidRequest, "its answer is unreadable")
            } catch {
                guard insists, error.denial == nil, ContinuousClock.now < end else { throw error }
                poll(nil, 0, 50)
            }
        }
    }

    private func show(_ survey: Survey) {
        let states = survey.states.sorted { $0.key < $1.key }
        guard !printsJSON else {
            // Ids and fingerprints have no character that JSON would escape.
            let quoted = { (texts: [String]) in texts.map { "\"\($0)\"" }.joined(separator: ",") }
            let nodes = states.map {
                "{\"id\":\"\($0)\",\"accepts\":[\(quoted($1.fingerprints))],\"kept_in\":\"\($1.source.rawValue)\"}"
            }
            return printer.line(
                "{\"nodes\":[\(nodes.joined(separator: ","))],\"silent\":[\(quoted(survey.silent.map(\.node.id)))]}")
        }
        let rows = states.map { [$0, $1.fingerprints[0], $1.fingerprints.dropFirst().first ?? "-", $1.source.rawValue] }
        for line in Columns.lines([["node", "uses", "also accepts", "kept in"]] + rows, firstNumber: 4) { printer.line(line) }
        for (node, reason) in survey.silent { printer.line("\(node.id): \(reason)") }
    }
}
