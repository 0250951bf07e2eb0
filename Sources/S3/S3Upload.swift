import TorcCrypto

/// Writes an object whose size is not known beforehand: a small one in one request, a large one as a multipart upload.
///
/// Invariant: the object appears whole at `finish`, or not at all. Until then an older one of that name stays as it is.
package final class S3Upload {
    /// Tells this upload's object from an older one of the same name.
    static let markHeader: String = "x-amz-meta-torc-upload"
    private static let partsMax: Int = 10_000
    /// S3 may take minutes to join the parts.
    private static let joinSeconds: Int = 600

    private let client: S3Client
    private let object: S3Location
    private let partBytes: Int
    private let mark: String = PercentEncoding.hex(Crypto.randomBytes(16))
    private var unsent: [UInt8] = []
    private var uploadID: String?
    private var partTags: [String] = []

    package init(to object: S3Location, by client: S3Client, expectedBytes: UInt64 = 0) {
        (self.client, self.object, partBytes) = (client, object, Self.partBytes(expecting: expectedBytes))
    }

    /// S3 takes 10,000 parts of 5 MiB to 5 GiB, and Cloudflare R2 wants all but the last of one size. So they are made large enough for
    /// eight times the expected size.
    static func partBytes(expecting bytes: UInt64) -> Int {
        Int(min(max((bytes / UInt64(partsMax / 8)) >> 20 + 1, 8), 5 << 10)) << 20
    }

    package func write(_ bytes: [UInt8]) throws(S3Error) {
        unsent += bytes
        while unsent.count > partBytes {
            try send(part: Array(unsent[..<partBytes]))
            unsent.removeFirst(partBytes)
        }
    }

    package func finish() throws(S3Error) {
        guard let uploadID else {
            var request: S3Request = S3Request("PUT", object)
            request.body = unsent
            // Another kind of server may answer 200 to anything.
            guard try client.send(request).headers["etag"] != nil else { throw .unexpected("ETag") }
            return
        }
        try send(part: unsent)
        var request: S3Request = S3Request("POST", object)
        let parts: [String] = partTags.enumerated().map { index, tag in
            "<Part><PartNumber>\(index + 1)</PartNumber><ETag>\(XMLTree.escape(tag))</ETag></Part>"
        }
        request.body = Array("<CompleteMultipartUpload>\(parts.joined())</CompleteMultipartUpload>".utf8)
        (request.query, request.headers) = (["uploadId": uploadID], ["content-type": "application/xml"])
        request.silenceSeconds = Self.joinSeconds
        do throws(S3Error) { _ = try client.ask(request, for: "CompleteMultipartUploadResult") } catch {
            // An earlier attempt may have succeeded and lost its reply.
            guard error.code == "NoSuchUpload", isStored else { throw error }
        }
        self.uploadID = nil
    }

    /// Frees the parts that were sent, if the store answers at once.
    package func abort() {
        guard let id = uploadID.take() else { return }
        var request: S3Request = S3Request("DELETE", object)
        request.query = ["uploadId": id]
        _ = try? client.sendOnce(request)
    }

    private func send(part: [UInt8]) throws(S3Error) {
        guard partTags.count < Self.partsMax else { throw S3Error("the object is too large for S3") }
        var request: S3Request = S3Request("PUT", object)
        (request.query, request.body) = (["partNumber": String(partTags.count + 1), "uploadId": try beginOnce()], part)
        guard let tag = try client.send(request).headers["etag"] else { throw .unexpected("ETag") }
        partTags.append(tag)
    }

    private func beginOnce() throws(S3Error) -> String {
        if let uploadID { return uploadID }
        var request: S3Request = S3Request("POST", object)
        (request.query, request.headers, request.body) = (["uploads": ""], [Self.markHeader: mark], [])
        guard let id = try client.ask(request, for: "InitiateMultipartUploadResult")["UploadId"] else {
            throw .unexpected("UploadId")
        }
        uploadID = id
        return id
    }

    private var isStored: Bool {
        var request: S3Request = S3Request("GET", object)
        request.headers = ["range": "bytes=0-0"]
        return (try? client.send(request))?.headers[Self.markHeader] == mark
    }
}
