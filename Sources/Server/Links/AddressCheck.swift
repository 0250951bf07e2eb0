import TorcBase
import TorcCluster
import TorcConnections
import TorcCrypto
import TorcModel
import TorcUV
import TorcWire

/// Finds out whether a node answers where it says that others reach it: connects there, and asks who is there.
///
///     looks its name up ──▶ tries each address ──▶ ended: found, or what was met instead
final class AddressCheck: PeerLinkOwner {
    private static let patience = Duration.seconds(1)

    let record: RingRecord
    private let loop: Loop
    private let hello: Hello
    private let keys: LinkKeys
    private let secret: RingSecret
    private let clock: () -> Instant
    /// Nil: it was found.
    private let onEnd: (String?) -> Void
    private var rest: [SocketAddress] = []
    private var link: PeerLink?
    private var deadline: Timer?
    private var problem = "nobody answers there"
    private var isOver = false

    /// - Parameters:
    ///   - hello: introduces the one who asks, to look.
    ///   - clock: the time of the turn.
    ///   - onEnd: is called once, unless `cancel` was called before.
    init(
        of record: RingRecord, _ loop: Loop, hello: Hello, keys: LinkKeys, secret: RingSecret, clock: @escaping () -> Instant,
        onEnd: @escaping (String?) -> Void
    ) {
        self.record = record
        self.loop = loop
        self.hello = hello
        self.keys = keys
        self.secret = secret
        self.clock = clock
        self.onEnd = onEnd
    }

    func begin(_ book: AddressBook) {
        // Not where it was found some time ago.
        book.forget(record.address)
        book.resolve(record.address) { [weak self] result in
            guard let self, !isOver else { return }
            switch result {
            case .success(let addresses):
                rest = addresses
                tryNext()
            case .failure(let error): end(error.text)
            }
        }
    }

    func cancel() {
        isOver = true
        link?.abandon()
        deadline?.close()
    }

    private func end(_ problem: String?) {
        guard !isOver else { return }
        cancel()
        onEnd(problem)
    }

    private func tryNext() {
        guard !isOver else { return }
        guard !rest.isEmpty else { return end(problem) }
        let stream = keys.connect(loop, to: rest.removeFirst(), with: secret, timeout: AddressCheck.patience)
        let link = PeerLink(stream: stream, secret: secret, isDialled: true, intended: record.node, firstBytes: [], owner: self)
        self.link = link
        link.introduce(hello)
        let deadline =
            self.deadline ?? Timer(loop) { [weak self] in self?.link?.close(fault: "what listens there is no node of this ring") }
        self.deadline = deadline
        deadline.start(after: AddressCheck.patience * 2)
    }

    // MARK: What is there

    var now: Instant { clock() }

    func link(_ link: PeerLink, received welcome: Welcome) {
        link.abandon()
        guard case .refused(_, _, let respondent?) = welcome else {
            problem = "another program answers there"
            return tryNext()
        }
        if respondent.member == record.member { return end(nil) }
        problem = "\(respondent.member.node) answers there"
        tryNext()
    }

    func link(_ link: PeerLink, receivedPartOfFrame bytes: Int) {}

    func link(_ link: PeerLink, closed reason: CloseReason, fault: String?) {
        problem = fault ?? reason.description
        tryNext()
    }

    func link(_ link: PeerLink, received hello: Hello) {}
    func link(_ link: PeerLink, receivedHelloOf other: OtherProtocol) {}
    func link(_ link: PeerLink, received message: PeerMessage) {}
}
