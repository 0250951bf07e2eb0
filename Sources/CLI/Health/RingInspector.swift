import Glibc
import TorcAdmin
import TorcClient
import TorcConsole
import TorcProtocol

/// Asks a ring about its state.
struct RingInspector {
    private static let pollMilliseconds: Int32 = 200
    /// A ring must be settled this many times in a row, since its nodes may not know yet what they have to do next.
    private static let settledPollsMin: Int = 2

    let client: TorcClient

    func status() throws(CLIError) -> TorcStatus {
        do { return try askForStatus() } catch { throw CLIError(error) }
    }

    /// - Returns: the first status that `isWanted`, or else the last.
    func status(waitingAtMost timeout: Duration, for isWanted: (TorcStatus) -> Bool) throws(CLIError) -> TorcStatus {
        let end: ContinuousClock.Instant = .now + timeout
        while true {
            let status: TorcStatus = try status()
            if isWanted(status) || ContinuousClock.now >= end { return status }
            usleep(UInt32(Self.pollMilliseconds) * 1_000)
        }
    }

    private func askForStatus() throws(TorcError) -> TorcStatus {
        try client.awaitAnswer(to: JSONRequest(kind: .status)).status()
    }

    /// The JSON answer to an administrative question.
    func ask(_ operation: AdminOperation) throws(TorcError) -> JSONValue {
        let answer: Answer = try client.awaitAnswer(to: JSONRequest(operation))
        if let error = answer.error { throw error }
        return answer.response.value.flatMap(JSONReader.read) ?? .null
    }

    /// Nodes may come and go meanwhile, also the one that is asked. Only the timeout, a denied login or `obstacle` ends the wait.
    /// - Parameter obstacle: what else has to be waited for, or nil. It throws if waiting cannot help.
    func waitUntilSettled(
        timeout: Duration, _ obstacle: (TorcStatus) throws(CLIError) -> String?
    ) throws(CLIError) -> TorcStatus {
        let end: ContinuousClock.Instant = .now + timeout
        var polls: Int = 0
        while true {
            let failure: CLIError
            switch Result(catching: askForStatus) {
            case .success(let status):
                let reason: String? = try obstacle(status) ?? status.unrest
                polls = reason == nil ? polls + 1 : 0
                if polls == Self.settledPollsMin { return status }
                failure = CLIError(message: "not settled: \(reason ?? "it has only just calmed down")", code: .keyNotFound)
            case .failure(let error):
                guard error.denial == nil else { throw CLIError(error) }
                (polls, failure) = (0, CLIError(error))
            }
            guard ContinuousClock.now < end else { throw failure }
            poll(nil, 0, Self.pollMilliseconds)
        }
    }
}
