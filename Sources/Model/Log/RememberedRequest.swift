import TorcBase

/// A request id that a shard remembers, and how that write was answered.
package struct RememberedRequest: Equatable, Sendable {
    package let request: RequestID
    package let version: Version
    package let timestamp: Timestamp
    package let answer: BriefAnswer

    package init(request: RequestID, version: Version, timestamp: Timestamp, answer: BriefAnswer) {
        self.request = request
        self.version = version
        self.timestamp = timestamp
        self.answer = answer
    }

    /// Its id, or those of all the requests that share its entry.
    package func forEachID(_ body: (RequestID) -> Void) {
        guard let shared = answer.shared else { return body(request) }
        shared.forEachDistance { body(RequestID(origin: request.origin, number: request.number &- $0)) }
    }

    /// What it remembers of that request; nil if that is none of its ids.
    package func part(for id: RequestID) -> RememberedRequest? {
        guard let shared = answer.shared else { return id == request ? self : nil }
        guard id.origin == request.origin, let answer = shared.answer(at: request.number &- id.number) else { return nil }
        return RememberedRequest(request: id, version: version, timestamp: timestamp, answer: answer)
    }
}

/// `EncodedLogEntry.writeRemembered` writes the same bytes.
extension RememberedRequest: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(request)
        writer.write(version)
        writer.write(timestamp)
        writer.write(answer)
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        let request: RequestID = try reader.read()
        let version: Version = try reader.read()
        let timestamp: Timestamp = try reader.read()
        let answer: BriefAnswer = try reader.read()
        self.init(request: request, version: version, timestamp: timestamp, answer: answer)
    }
}

extension LogEntry {
    /// What the request table keeps of it.
    package var remembered: RememberedRequest {
        RememberedRequest(request: request.general, version: version, timestamp: timestamp, answer: answer)
    }
}
