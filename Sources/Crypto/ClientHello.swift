/// The first record of a TLS connection, judged by its lengths alone.
///
/// OpenSSL reserves as much as a hello announces, up to 128 KiB for nine bytes. So it is given only whole, small ones.
package enum ClientHello: Sendable {
    case incomplete, complete, invalid

    /// The alert `handshake_failure`, for a client that is not served.
    package static let refusal: [UInt8] = [0x15, 3, 3, 0, 2, 2, 40]
    private static let recordHeadBytes = 5, messageHeadBytes = 4
    /// Early data may follow it.
    private static let bytesMax = 20 * 1024

    package init(_ bytes: ArraySlice<UInt8>) {
        let head = bytes.prefix(Self.recordHeadBytes + Self.messageHeadBytes).map { Int($0) }
        guard head.count == Self.recordHeadBytes + Self.messageHeadBytes else {
            self = .incomplete
            return
        }
        let record = head[3] << 8 | head[4]
        let message = head[6] << 16 | head[7] << 8 | head[8]
        let isHello = head.starts(with: [0x16, 3]) && head[5] == 1 && record >= Self.messageHeadBytes
        if !isHello || max(record, message) > TLSSession.recordBytesMax || bytes.count > Self.bytesMax {
            self = .invalid
        } else {
            self = bytes.count < Self.recordHeadBytes + record ? .incomplete : .complete
        }
    }
}
