import TorcBase

/// Reads the requests of one client, one behind another, in whatever pieces they come.
///
/// What cannot be read ends it: where the next request would begin is not known then, and what looks like one may be part of
/// a body that somebody else wrote.
package final class HTTPMessageReader {
    package enum Step: Equatable {
        case message(HTTPMessage)
        /// The client waits to hear that its body is wanted.
        case awaitsContinue
        case needsBytes
    }

    /// Of the request line and the headers together: the longest key fits in twice, escaped and as a cursor.
    package static let headBytesMax = 6 * Limits.keyBytesMax

    private let headBytesMax: Int
    private let bodyBytesMax: Int
    private var input = InputBuffer()
    private var draft: HTTPMessageDraft
    private var hasContinued = false
    /// Where the latest message lies in `input`, if it came in one piece.
    private var latest: Range<Int>?
    private var form: HTTPGetForm?
    private var isOver = false

    package init(headBytesMax: Int = headBytesMax, bodyBytesMax: Int = Limits.valueBytesMax) {
        self.headBytesMax = headBytesMax
        self.bodyBytesMax = bodyBytesMax
        draft = HTTPMessageDraft(headBytesMax: headBytesMax, bodyBytesMax: bodyBytesMax)
    }

    /// Bytes that have come and are no request yet.
    package var pendingBytes: Int { isOver ? 0 : input.pendingBytes + draft.bytes }
    /// Whether a request has begun, and whether its head has not ended.
    package var isWithinMessage: Bool { !isOver && draft.isBegun }
    package var isWithinHead: Bool { isWithinMessage && !draft.hasHead }
    /// Of the request whose body is being read.
    package var head: HTTPMessage? { isWithinMessage && draft.hasHead ? draft.message : nil }

    package func append(_ bytes: UnsafeRawBufferPointer) {
        guard !isOver else { return }
        _ = input.append(bytes)
        latest = nil
    }

    /// Nothing more is read.
    package func end() {
        isOver = true
        input.removeAll()
    }

    package func next() throws(HTTPFault) -> Step {
        while !isOver, input.pendingBytes > 0 {
            let start = draft.isBegun ? nil : Optional(input.start)
            do {
                try readOn()
            } catch {
                end()
                throw error
            }
            guard draft.isComplete else { continue }
            let message = draft.message
            latest = start.map { $0..<input.start }
            draft = HTTPMessageDraft(headBytesMax: headBytesMax, bodyBytesMax: bodyBytesMax)
            hasContinued = false
            if !message.keepsAlive { end() }
            return .message(message)
        }
        guard !isOver, draft.hasHead, !hasContinued, draft.message.body.isEmpty, draft.message[.expect] != nil,
            !draft.message.isVersion10
        else {
            return .needsBytes
        }
        hasContinued = true
        return .awaitsContinue
    }

    /// The latest message is a GET of a key, without a condition, and was understood.
    package func rememberForm() {
        form = input.bytes.withUnsafeBytes { bytes in latest.flatMap { HTTPGetForm(UnsafeRawBufferPointer(rebasing: bytes[$0])) }
        }
    }

    /// Takes the next request, if it is as the one whose form was remembered but for its key.
    /// - Parameter take: is given the key; returns whether it takes the request.
    package func nextOfForm(_ take: (UnsafeRawBufferPointer) -> Bool) -> Bool {
        guard let form, !isOver, !draft.isBegun else { return false }
        let taken = input.bytes.withUnsafeBytes { bytes in
            guard let found = form.match(UnsafeRawBufferPointer(rebasing: bytes[input.start...])), take(found.key) else {
                return 0
            }
            return found.bytes
        }
        input.start += taken
        return taken > 0
    }

    private func readOn() throws(HTTPFault) {
        let start = input.start
        let taken = try input.bytes.withUnsafeBufferPointer { (bytes: UnsafeBufferPointer<UInt8>) throws(HTTPFault) in
            try draft.read(UnsafeBufferPointer(rebasing: bytes[start...]))
        }
        input.start += taken
    }
}
