import TorcProtocol
import TorcRedis
import TorcUV

/// A command that may wait.
///
/// Invariants:
/// - once it was sent it ends with the ring's answer, or with an error that says that there is none. So to cancel it is to have the node
///   answer now: what was taken for it in the last moment reaches its caller;
/// - one that writes is sent once. The ring knows no waiter again by a name.
final class WaitingCommand: SideTask {
    private unowned let session: Session
    private let request: JSONRequest
    private let command: LoneCommand
    private let finish: @Sendable (Exchange.Outcome) -> Void
    /// Nil: no node has taken it.
    private var exchange: Exchange?
    private var framer = JSONFramer(readsAnswers: true)
    private var isCancelled = false

    init(
        _ request: JSONRequest, _ command: LoneCommand, in session: Session,
        finish: @escaping @Sendable (Exchange.Outcome) -> Void
    ) {
        self.request = request
        self.command = command
        self.session = session
        self.finish = finish
    }

    var speaksJSON: Bool { true }
    var mayBeginAgain: Bool { exchange == nil || !command.isWrite }

    func begin(on line: SideLine) {
        if exchange == nil {
            var bytes: [UInt8] = []
            // `TorcClient.submit` has seen that it can be written.
            try? request.write(to: &bytes)
            exchange = Exchange(request, bytes: bytes, command: command, asker: .caller(finish))
        }
        var output: [UInt8] = []
        exchange?.write(to: &output, seen: session.seen)
        exchange?.sendings += 1
        framer = JSONFramer(readsAnswers: true)
        line.stream.write(output)
        if isCancelled { Self.hurry(line.stream) }
    }

    func take(_ bytes: UnsafeRawBufferPointer) -> SideStep {
        framer.append(bytes)
        guard let frame = framer.next(), let exchange else { return .goesOn }
        guard case .object(let range) = frame, case let text = Array(framer.bytes[range]),
            let response = try? JSONResponseParser().parse(text)
        else { return .broken("it does not answer as a node does") }
        if let error = response.error, error.hasPrefix(JSONFault.tooManyClients) {
            self.exchange = nil
            return .broken(error)
        }
        finish(.success(session.seen.take(Answer(text: text, response: response), to: exchange)))
        return .ended(leavesLineUsable: !isCancelled)
    }

    func cancel(on line: SideLine?) -> Bool {
        guard exchange != nil else {
            var response = JSONResponse()
            (response.isSuccess, response.result) = (true, Array("null".utf8))
            finish(.success(Answer(text: [], response: response)))
            return true
        }
        if !isCancelled, let line { Self.hurry(line.stream) }
        isCancelled = true
        return false
    }

    /// A node lets nobody wait who has closed his side.
    private static func hurry(_ stream: Stream) {
        if !stream.endWriting() { stream.onDrained = { [unowned stream] in _ = stream.endWriting() } }
    }

    func fail(_ error: TorcError) {
        if let exchange { exchange.giveUp(error) } else { finish(.failure(error)) }
    }
}
