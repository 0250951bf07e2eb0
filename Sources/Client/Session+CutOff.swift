import TorcProtocol
import TorcRequests

/// Leaving a node that says it is cut off from the majority of its ring.
///
/// Such a node stays the last resort: it still answers reads at `one`, and if no other server does better its error is the
/// caller's answer.
extension Session {
    /// Whether `exchange` should go to another server, instead of being answered with `answer`.
    func shouldLeave(_ connection: Connection, after answer: Answer, to exchange: Exchange) -> Bool {
        guard answer.isFromCutOffNode(to: exchange), exchange.mayRepeat || answer.error?.code == .unavailable else {
            return false
        }
        let time = now
        let isNews = !servers.isCutOff(connection.server, at: time)
        if isNews { servers.noteCutOff(connection.server, at: time) }
        return connections.contains { $0.isProven && !servers.isCutOff($0.server, at: time) }
            || isNews && servers.hasOther(than: connection.server)
    }
}

extension Answer {
    fileprivate func isFromCutOffNode(to exchange: Exchange) -> Bool {
        switch exchange.asker {
        case .caller: response.error.map { $0.hasPrefix("unavailable: \(Outcome.cutOff)") } ?? false
        case .sideLines: response.value.flatMap { JSONReader.read($0) }?["cut_off"] != nil
        case .session, .nobody: false
        }
    }
}
