/// Reads an object from its beginning, in ranges, so that a failure repeats only one of them.
///
/// Invariant: all ranges come from one version of the object.
package final class S3Download {
    /// Ranges start small, for readers that want only the beginning.
    private static let rangeSizes: ClosedRange<Int> = (64 << 10)...(8 << 20)

    private let client: S3Client
    private let object: S3Location
    private var tag: String?
    private var fetchedCount: Int = 0
    private var unread: ArraySlice<UInt8> = []
    package private(set) var size: Int = 0

    package init(of object: S3Location, by client: S3Client) throws(S3Error) {
        (self.client, self.object) = (client, object)
        do throws(S3Error) { try fetch() } catch {
            // An empty object has no range.
            guard error.code == "InvalidRange" else { throw error }
        }
    }

    /// So many bytes, and fewer only at the end.
    package func read(_ count: Int) throws(S3Error) -> [UInt8] {
        var bytes: [UInt8] = []
        while bytes.count < count, !unread.isEmpty || fetchedCount < size {
            if unread.isEmpty { try fetch() }
            let piece: ArraySlice<UInt8> = unread.prefix(count - bytes.count)
            bytes += piece
            unread = unread.dropFirst(piece.count)
        }
        return bytes
    }

    private func fetch() throws(S3Error) {
        let count: Int = min(max(fetchedCount * 4, Self.rangeSizes.lowerBound), Self.rangeSizes.upperBound)
        var request: S3Request = S3Request("GET", object)
        request.headers["range"] = "bytes=\(fetchedCount)-\(fetchedCount + count - 1)"
        request.headers["if-match"] = tag
        let reply: S3Reply = try client.send(request)
        if reply.status == 200, fetchedCount == 0 {
            size = reply.body.count
        } else {
            // "bytes FIRST-LAST/SIZE"
            let numbers: [Int] = reply.headers["content-range"]?.split { !$0.isNumber }.compactMap { Int($0) } ?? []
            guard numbers.count == 3, numbers[0] == fetchedCount, !reply.body.isEmpty else { throw .unexpected("valid range") }
            size = numbers[2]
        }
        (tag, unread) = (tag ?? reply.headers["etag"], reply.body[...])
        fetchedCount += reply.body.count
    }
}
