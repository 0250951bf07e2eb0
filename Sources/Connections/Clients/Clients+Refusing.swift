import TorcProtocol
import TorcUV

/// Clients that are turned away or closed, and what the log says of them.
extension Clients {
    package func refuse(_ stream: TorcUV.Stream, _ kind: ProtocolKind) {
        complain(.clients, "refused \(Self.name(of: stream)): there are \(count) clients, as many as this node takes")
        let reason = "\(JSONFault.tooManyClients): this node has \(count)"
        switch kind {
        case .json:
            var answer: [UInt8] = []
            JSONResponseWriter.write(JSONRequestError(JSONFault(reason, closes: true)), node: node, into: &answer)
            stream.write(answer)
        case .http: stream.write(httpServer.refusal(reason))
        case .resp, .tls, .peer: stream.write(redisServer.refusal(reason))
        }
        // Not `shutdownAfterWrites`, which waits for the other side: its descriptor may be needed now.
        stream.close()
    }

    func refuseForeign(_ stream: TorcUV.Stream, _ kind: ProtocolKind) {
        complain(.foreign, "closed the connection of \(Self.name(of: stream)): it speaks TLS, which is not served")
        stream.close()
    }

    private static func name(of stream: TorcUV.Stream) -> String { stream.remoteAddress.map { "\($0)" } ?? "a client" }

    /// Closes a connection that uses too much of this node.
    package func drop(_ connection: ClientConnection, _ reason: String) {
        let client = connection.remoteAddress.map { "\($0)" } ?? "a client"
        connection.drop()
        forgetSlowReader(connection)
        complain(
            .answers,
            "closed the connection of \(client): \(reason); all clients together may leave "
                + "\(limits.outputBytesMax) bytes unread, one of them half of that (-output-buffer)")
    }

    /// Closes a subscriber that cannot keep up.
    package func dropSubscriber(_ connection: ClientConnection) {
        let client = connection.remoteAddress.map { "\($0)" } ?? "a client"
        complain(.answers, "closed the connection of \(client): \(connection.waitingBytes) bytes of messages wait for it")
        connection.drop()
        forgetSlowReader(connection)
    }

    /// Closes a connection that has switched to HTTP.
    func dropHTTP(_ connection: ClientConnection) {
        let client = connection.remoteAddress.map { "\($0)" } ?? "a client"
        connection.drop()
        complain(
            .foreign,
            "closed the connection of \(client): it goes on in HTTP, as a web page can have a browser do; nothing of that was done"
        )
    }

    private func complain(_ kind: Complaints.Kind, _ text: String) {
        if let line = complaints.line(kind, text, at: loop.turnTime) { onWarning?(line) }
    }
}
