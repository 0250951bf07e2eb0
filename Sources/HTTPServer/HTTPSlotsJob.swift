import TorcBase
import TorcModel
import TorcProtocol

/// `GET /cluster/slots/…`: what is in some slots.
///
/// A few are asked at a time, each of its primary, until there is enough for one answer, and of several none gives a large value: so
/// neither a node nor its client ever has more of a ring in its memory than that.
final class HTTPSlotsJob: HTTPJob {
    private static let openMax = 32
    /// With so much no other slot is asked.
    private static let bytesMax = 1 << 20

    private let request: HTTPSlotsRequest
    private let exchange: HTTPExchange
    private var next: Int
    private var open = 0
    /// What came, by slot.
    private var pieces: [SlotPiece?] = []
    private var bytes = 0
    private var failure: HTTPResponse?
    /// Questions are being asked: one may be answered at once.
    private var isAsking = false
    private weak var conversation: HTTPConversation?

    init(_ request: HTTPSlotsRequest, _ exchange: HTTPExchange) {
        self.request = request
        self.exchange = exchange
        next = request.slots.lowerBound
    }

    func begin(_ conversation: HTTPConversation) {
        self.conversation = conversation
        goOn()
    }

    private func goOn() {
        guard !isAsking else { return }
        isAsking = true
        while failure == nil, open < Self.openMax, bytes < Self.bytesMax, next <= request.slots.upperBound,
            let slot = Slot(next)
        {
            let query = request.query(of: next)
            pieces.append(nil)
            open += 1
            next += 1
            conversation?.ask(.query(query), slot, tag: slot.index)
        }
        isAsking = false
        if open == 0 { finish() }
    }

    func take(_ outcome: Outcome, of tag: Int) {
        open -= 1
        switch outcome {
        case .answer(.piece(let piece?)):
            pieces[tag - request.slots.lowerBound] = piece
            bytes += piece.size
        case .answer(.piece(nil)) where request.after == nil && request.since == nil:
            failure = HTTPResponse(HTTPFault(.gone, "slot \(tag) cannot be read at that cut any more; begin again at a new one"))
        case .answer(.piece(nil)):
            failure = HTTPResponse(HTTPFault(.gone, "the slot's log does not reach back so far; begin with its first page"))
        default: failure = failure ?? HTTPResponse(HTTPFault(outcome))
        }
        goOn()
    }

    private func finish() {
        if let failure {
            conversation?.finish(failure, exchange)
            return
        }
        var writer = ByteWriter(reserving: bytes + 64)
        for index in pieces.indices {
            if let piece = pieces[index] { writer.write(piece) }
            // Not twice in memory for longer than it takes.
            pieces[index] = nil
        }
        conversation?.finish(HTTPResponse(.ok, .bytes, writer.bytes), exchange)
    }
}
