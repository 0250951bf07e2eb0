import TorcCluster
import TorcCrypto
import TorcModel
import TorcProtocol
import TorcUV

/// The line about protection, sealed packets, and clients who lack TLS.
extension TorcNode {
    var protection: Protection {
        Protection(
            options: options, keyring: trust.keyring, isLoopback: sockets.listeners.allSatisfy(\.address.isLoopback),
            isOpen: isOpenToEverybody)
    }

    func tellProtection() {
        guard protection.line != protectionTold else { return }
        protectionTold = protection.line
        if protection.isExposed { log.warning(protection.line) } else { log.info(protection.line) }
    }

    func sendPacket(_ bytes: [UInt8], to address: NodeAddress) {
        guard let target = book.first(of: address) else { return }
        let secret = links.secret(for: address)
        guard !secret.isPlain else { return sockets.send(bytes, to: target) }
        do { sockets.send(try seal.seal(bytes, to: address.description, with: secret), to: target) } catch { dropPacket(error) }
    }

    func receivePacket(_ bytes: [UInt8], from sender: SocketAddress) {
        _ = now
        guard trust.keys.server != nil, PacketSeal.isSealed(bytes) else {
            let isAdmitted: Bool = trust.keyring.accepts(.plain) && automaticSecret.admitsPlainPackets
            return isAdmitted ? ringNode.onPacket(bytes) : trust.count(.packet)
        }
        let verdict: PacketSeal.Verdict
        do { verdict = try seal.open(bytes, with: trust.keyring) } catch { return dropPacket(error) }
        switch verdict {
        case .deliver(let plain): ringNode.onPacket(plain)
        case .reply(let introduction): sockets.send(introduction, to: sender)
        case .resend(let packet, let address):
            if let target = NodeAddress(address).flatMap(book.first) { sockets.send(packet, to: target) }
        case .stale, .foreign: trust.count(.packet)
        }
    }

    private func dropPacket(_ error: CryptoError) {
        trust.note(.crypto, "dropped a packet: \(error)", at: loop.turnTime, in: log)
    }

    /// With -tls-only. A health check from this machine, such as a container's, has no certificate and is answered anyway.
    func takePlain(_ stream: Stream, _ firstBytes: [UInt8], _ kind: ProtocolKind) {
        guard let probe = HTTPProbe.request(replacing: firstBytes), let client = stream.remoteAddress,
            client.isLoopback || NetworkInterface.all.contains(where: { $0.address == client.with(port: 0) })
        else { return refusePlain(stream, kind) }
        clients.admit(stream, firstBytes: probe, kind: .http)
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
