import Glibc
import TorcUV

/// Signals: two that end the node, as it was told to, and those that some send to have a server read or write its files anew.
extension TorcNode {
    static let endings = [SIGINT, SIGTERM]
    static let hints = [(SIGHUP, "SIGHUP"), (SIGUSR1, "SIGUSR1"), (SIGUSR2, "SIGUSR2")]

    func listenToSignals() throws(IOError) {
        signals = [
            try Signal(loop, SIGINT) { [unowned self] in onSignal(options.onInt) },
            try Signal(loop, SIGTERM) { [unowned self] in onSignal(options.onTerm) },
        ]
        for (number, name) in TorcNode.hints {
            signals.append(
                try Signal(loop, number) { [unowned self] in
                    if number == SIGHUP, let certificates = trust.certificates { return certificates.reload() }
                    log.info("\(name) changes nothing: the log goes to stderr, and settings are read at a start")
                })
        }
        Signal.endOnSecond(
            of: TorcNode.endings, saying: "torc-node: a second signal: stops at once; data kept in \(identity.place)")
    }

    private func onSignal(_ departure: NodeOptions.Departure) {
        _ = now
        switch departure {
        case .leave: ringNode.leave()
        case .stop: ringNode.stop()
        }
    }
}
