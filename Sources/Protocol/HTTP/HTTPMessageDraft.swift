import CTorcHTTP

/// A request that is being read. It is bounded whatever comes: `fault` says at which bound it ended.
final class HTTPMessageDraft {
    /// What reads it; it outlives this.
    private let http: OpaquePointer
    private let headBytesMax: Int
    private var bodyBytesMax: Int
    private(set) var message = HTTPMessage()
    private(set) var fault: HTTPFault?
    private(set) var hasHead = false
    private(set) var isWhole = false
    private var name: [UInt8] = []
    private var value: [UInt8] = []
    private var hasValue = false
    private var headBytes = 0
    /// Of the body, as announced.
    private var bodyBytes: UInt64 = 0

    init(_ http: OpaquePointer, headBytesMax: Int, bodyBytesMax: Int) {
        self.http = http
        self.headBytesMax = headBytesMax
        self.bodyBytesMax = bodyBytesMax
    }

    var isBegun: Bool { headBytes > 0 }
    /// What it holds.
    var bytes: Int { min(headBytes, headBytesMax) + message.body.count }

    /// For the calls of C, while this is kept.
    var asContext: UnsafeMutableRawPointer { Unmanaged.passUnretained(self).toOpaque() }

    static func of(context: UnsafeMutableRawPointer?) -> HTTPMessageDraft? {
        context.map { Unmanaged<HTTPMessageDraft>.fromOpaque($0).takeUnretainedValue() }
    }

    /// - Returns: whether it can be read on.
    func hear(_ part: torc_http_part, _ bytes: UnsafeBufferPointer<UInt8>) -> Bool {
        switch part {
        case TORC_HTTP_TARGET: hearHead(bytes) { message.target += bytes }
        case TORC_HTTP_FIELD_NAME:
            // Behind the body are fields too, which mean nothing.
            hearHead(bytes) {
                if hasValue { endField() }
                name += bytes
            }
        case TORC_HTTP_FIELD_VALUE:
            hearHead(bytes) {
                value += bytes
                hasValue = true
            }
        case TORC_HTTP_HEAD_END: endHead()
        case TORC_HTTP_BODY: take(bytes)
        default: isWhole = true
        }
        return fault == nil
    }

    private func hearHead(_ bytes: UnsafeBufferPointer<UInt8>, _ take: () -> Void) {
        headBytes += bytes.count
        guard headBytes <= headBytesMax else {
            fault =
                name.isEmpty
                ? HTTPFault(
                    .uriTooLong, "the URL is over the limit of \(headBytesMax) bytes: send a value as the body", closes: true)
                : HTTPFault(.headTooLarge, "the head of the request is over the limit of \(headBytesMax) bytes", closes: true)
            return
        }
        take()
    }

    private func endField() {
        defer {
            name.removeAll(keepingCapacity: true)
            value.removeAll(keepingCapacity: true)
            hasValue = false
        }
        // The colon and the end of its line: fields without text are bounded too.
        headBytes += 2
        // Some take `Content-Length :` for a length, and others do not.
        if name.contains(where: { $0 == 0x20 || $0 == 0x09 }) {
            fault = HTTPFault(.badRequest, "a space in the name of a field", closes: true)
        }
        guard !hasHead, let field = HTTPFieldName(name) else { return }
        while let last = value.last, last == 0x20 || last == 0x09 { value.removeLast() }
        let text = String(decoding: value, as: UTF8.self)
        guard let before = message[field] else { return message[field] = text }
        if field == .host || field == .origin || field == .authorization {
            fault = HTTPFault(.badRequest, "two fields \(field) in one request", closes: true)
        } else {
            message[field] = before + ", " + text
        }
    }

    private func endHead() {
        endField()
        hasHead = true
        message.method = String(cString: torc_http_method(http))
        message.isVersion10 = torc_http_is_version_1_0(http) != 0
        message.keepsAlive = torc_http_keeps_alive(http) != 0
        // A list of entries has room for any one of them.
        if message.target.prefix(while: { $0 != UInt8(ascii: "?") }).elementsEqual(HTTPNodeRequest.entriesPath.utf8) {
            bodyBytesMax += Limits.nameBytesMax + EntryRun.headBytesMax
        }
        let announced = torc_http_body_bytes(http)
        bodyBytes = announced == .max ? 0 : announced
        if bodyBytes > UInt64(bodyBytesMax) { fault = tooLarge }
        if let expected = message[.expect], expected.lowercased() != "100-continue" {
            fault = HTTPFault(.expectationFailed, "Expect may be 100-continue only", closes: true)
        }
    }

    private func take(_ bytes: UnsafeBufferPointer<UInt8>) {
        guard message.body.count + bytes.count <= bodyBytesMax else { return fault = tooLarge }
        let count = message.body.count + bytes.count
        // Not for what is only announced: in a few steps, then for all.
        if message.body.capacity < count, bodyBytes > 0 {
            message.body.reserveCapacity(count >= Int(bodyBytes) / 64 ? Int(bodyBytes) : 4 * count)
        }
        message.body += bytes
    }

    private var tooLarge: HTTPFault {
        HTTPFault(.contentTooLarge, "the body is over the limit of \(bodyBytesMax) bytes, that of a value", closes: true)
    }
}
