import TorcInterface
import TorcModel
import TorcRequests

/// Routes answers to their connections by token.
extension Clients: Replies {
    package func complete(_ token: UInt64, with outcome: Outcome, servedBy server: NodeID) {
        if !orphans.isEmpty { orphans.removeValue(forKey: token)?(outcome) }
        let token = ClientToken(rawValue: token)
        connection(of: token)?.complete(token.sequence, with: outcome, servedBy: server)
    }

    package func answer(_ token: UInt64, _ answer: AnswerView, servedBy server: NodeID) {
        if !orphans.isEmpty { orphans[token] = nil }
        let token = ClientToken(rawValue: token)
        connection(of: token)?.answer(token.sequence, answer, servedBy: server)
    }

    package func take(_ piece: ArraySlice<UInt8>, ofReplyTo token: UInt64) -> PieceReception {
        let token = ClientToken(rawValue: token)
        guard let connection = connection(of: token) else { return .unwanted }
        let reception: PieceReception = connection.conversation.take(piece, ofReplyTo: token.sequence)
        if reception != .withTheLast { connection.onAnswer() }
        return reception
    }

    package func discardPieces(ofReplyTo token: UInt64) -> Bool {
        let token: ClientToken = ClientToken(rawValue: token)
        return connection(of: token)?.conversation.discardPieces(ofReplyTo: token.sequence) == true
    }

    package func noteTransaction(_ token: UInt64, writes: [KeyChange.Write], reported: KeyChange.Write) {
        connection(of: ClientToken(rawValue: token))?.conversation.noteTransaction(writes: writes, reported: reported)
    }

    package func confirm(_ token: UInt64) {
        let token = ClientToken(rawValue: token)
        connection(of: token)?.confirm(token.sequence)
    }

    /// Answers `requestStatus` and `requestLeaders`.
    /// - Parameter text: JSON (`StatusReport.jsonText`, `LeaderReport.jsonText`).
    package func completeStatus(_ token: UInt64, text: [UInt8]) {
        let token = ClientToken(rawValue: token)
        connection(of: token)?.completeStatus(token.sequence, text)
    }

    /// Answers `administer`.
    package func complete(_ token: UInt64, with answer: AdministrationAnswer) {
        let token = ClientToken(rawValue: token)
        switch answer {
        case .done(let text): connection(of: token)?.completeStatus(token.sequence, Array(text.utf8))
        case .told(let report): connection(of: token)?.completeStatus(token.sequence, report.jsonText)
        case .refused(let reason): connection(of: token)?.refuse(token.sequence, reason)
        case .unknown(let reason): connection(of: token)?.complete(token.sequence, with: .unknown(reason), servedBy: node)
        }
    }

    /// Nil if it has closed. A successor at the same index ignores the sequence.
    private func connection(of token: ClientToken) -> ClientConnection? { places.connection(of: token) }
}
