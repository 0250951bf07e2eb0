import TorcCluster
import TorcCrypto
import TorcProtocol
import TorcUV

/// The line about protection, sealed packets, and clients who lack TLS.
extension TorcNode {
    func tellProtection() {
        let protection = Protection(
            options: options, keyring: trust.keyring, isLoopback: sockets.listeners.allSatisfy(\.address.isLoopback),
            isOpen: isOpenToEverybody)
        guard protection.line != protectionTold else { return }
        protectionTold = protection.line
        if protection.isExposed { log.warning(protection.line) } else { log.info(protection.line) }
    }

    func sendPacket(_ bytes: [UInt8], to address: NodeAddress) {
        guard let target = book.first(of: address) else { return }
        let secret = links.secret(for: address)
        sockets.send(secret.isPlain ? bytes : seal.seal(bytes, to: address.description, with: secret), to: target)
    }

    func receivePacket(_ bytes: [UInt8], from sender: SocketAddress) {
        _ = now
        guard trust.keys.server != nil, PacketSeal.isSealed(bytes) else {
            return trust.keyring.accepts(.plain) ? ringNode.onPacket(bytes) : trust.count(.packet)
        }
        switch seal.open(bytes, with: trust.keyring) {
        case .deliver(let plain): ringNode.onPacket(plain)
        case .reply(let introduction): sockets.send(introduction, to: sender)
        case .resend(let packet, let address):
            if let target = NodeAddress(address).flatMap(book.first) { sockets.send(packet, to: target) }
        case .stale, .foreign: trust.count(.packet)
        }
    }

    /// With -tls-only. A container's health check has no certificate, so it is answered; but in its place stands a request that
    /// ends the connection, so that nothing can follow it.
    func takePlain(_ stream: Stream, _ firstBytes: [UInt8], _ kind: ProtocolKind) {
        let probe = "GET /healthz HTTP/1.1\r\n"
        guard firstBytes.starts(with: probe.utf8), stream.remoteAddress?.isLoopback == true else {
            return refusePlain(stream, kind)
        }
        clients.admit(stream, firstBytes: Array("\(probe)Host: localhost\r\nConnection: close\r\n\r\n".utf8), kind: .http)
    }

    /// One line in the client's own protocol.
    private func refusePlain(_ stream: Stream, _ kind: ProtocolKind) {
        let client = stream.remoteAddress?.description ?? "a client"
        trust.note(.plainClient, "refused \(client): it does not use TLS (-tls-only)", at: loop.turnTime, in: log)
        let reason = "TLSONLY this node accepts only TLS connections"
        switch kind {
        case .json:
            var answer: [UInt8] = []
            JSONResponseWriter.write(JSONRequestError(JSONFault(reason, closes: true)), node: ownID, into: &answer)
            stream.write(answer)
        case .http:
            let body = "\(reason): use https://\n"
            let head = "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: close\r\n"
            stream.write(Array("\(head)Content-Length: \(body.utf8.count)\r\n\r\n\(body)".utf8))
        case .resp, .tls, .peer: stream.write(Array("-\(reason): use rediss:// or --tls\r\n".utf8))
        }
        acceptor.dismiss(stream)
    }
}
