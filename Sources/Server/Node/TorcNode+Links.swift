import TorcBase
import TorcModel
import TorcUV
import TorcWire

/// Hands on what links ask and say, each with the time first.
extension TorcNode: LinksOwner {
    var ownID: NodeID { identity.node }

    /// The links that descriptors are kept for. A gateway's tunnels need none.
    var linkCount: Int { ringNode.ring.nodeCount + (options.role == .gateway ? 0 : ringNode.linkedGateways.count) }

    func hello(to node: NodeID?) -> Hello { ringNode.hello(to: node) }

    func judge(_ hello: Hello) -> Welcome {
        _ = now
        if hello.isGateway, !links.isOpen(to: hello.record.node), descriptors.clientsMax(nodes: linkCount + 1) == 0 {
            return .refused(reason: "it has no file descriptors left for another gateway: raise its ulimit -n", isFinal: false)
        }
        return ringNode.judge(hello)
    }

    func admitsPlainLink(with record: RingRecord) -> Bool { automaticSecret.admitsPlainLink(with: record) }

    func secretDemanded(at address: SocketAddress) -> Bool { enroller.enrol(at: address) }

    func secretMissing(of node: NodeID, at address: SocketAddress) { enroller.claim(node, at: address) }

    func objection(to ring: RingID, of record: RingRecord) -> String? {
        ringNode.objection(to: ring, of: record)
    }

    func linkOpened(with record: RingRecord, isGateway: Bool) {
        _ = now
        log.debug("connected to \(record.node) at \(record.address)")
        ringNode.onLinkOpened(with: record, isGateway: isGateway)
        if isGateway { secretDesk.update(gateway: record.node) }
        followIsolation()
    }

    func linkClosed(with node: NodeID) {
        _ = now
        insights.recorder.onLinkClosed(with: node)
        ringNode.onLinkClosed(with: node)
    }

    func connectionRefused(by node: NodeID) {
        _ = now
        ringNode.onLinkRefused(by: node)
    }

    func received(_ message: PeerMessage, from node: NodeID) {
        _ = now
        switch message {
        case .secret(let body):
            ringNode.noteActivity()
            secretDesk.receive(body, from: node)
        case .question(0, .command(let question)) where InsightQuestion(question) == .sample:
            // It counts only as a sign of life. As a question it would make an idle node tick quickly for a second.
            ringNode.onPartOfMessage(of: 0, from: node)
            insights.recorder.onSample(question)
        default: ringNode.onMessage(message, from: node)
        }
    }

    func receivedLate(_ message: PeerMessage, from node: NodeID) {
        _ = now
        ringNode.onLateMessage(message, from: node)
    }

    func receivedPart(ofFrame bytes: Int, from node: NodeID) {
        _ = now
        ringNode.onPartOfMessage(of: bytes, from: node)
    }

    func isSending(bytes: Int) { ringNode.replicator.onTransfer(of: bytes) }

    func refused(by whom: String, because reason: String, isFinal: Bool, introducedAs incarnation: UInt64) {
        ringNode.onRefusal(by: whom, because: reason, isFinal: isFinal, introducedAs: incarnation)
    }

    func seedAnswered(_ respondents: [Respondent], at address: NodeAddress, askedAt: Instant) {
        _ = now
        ringNode.onSeedAnswer(respondents, from: address, askedAt: askedAt)
    }
}
