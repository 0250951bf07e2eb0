import Glibc

/// Talks to S3 or a store like it. Calls block, and repeat a request while its failure is transient.
package final class S3Client {
    /// An object of a listing. Its tag changes with its content.
    package typealias Item = (name: String, size: UInt64, tag: String)

    /// How long requests are repeated.
    struct Patience {
        var outage: Duration = .seconds(60)
        /// Until the store has answered once, the endpoint is more likely wrong than down.
        var firstContact: Duration = .seconds(5)
        var firstPause: Duration = .milliseconds(100)
        var pauseMax: Duration = .seconds(5)
    }

    private var settings: S3Settings
    private let patience: Patience
    private let transport: CredentialSource.Send
    private var credentials: Credentials?
    private var hasAnswered: Bool = false

    package convenience init(_ settings: S3Settings) throws(S3Error) {
        self.init(settings, patience: Patience(), transport: try HTTPConnection(trusting: settings.authoritiesPath).send)
    }

    init(_ settings: S3Settings, patience: Patience, transport: @escaping CredentialSource.Send) {
        (self.settings, self.patience, self.transport) = (settings, patience, transport)
    }

    /// The objects directly in a folder, with their names relative to it.
    /// - Parameter start: of the names.
    package func list(_ folder: S3Location, startingWith start: String = "") throws(S3Error) -> [Item] {
        let prefix: String = folder.asFolder.key
        var request: S3Request = S3Request("GET", bucket: folder.bucket)
        request.query = ["list-type": "2", "prefix": prefix + start, "delimiter": "/", "encoding-type": "url"]
        var objects: [Item] = []
        while true {
            let page: XMLTree = try ask(request, for: "ListBucketResult")
            let isEncoded: Bool = page["EncodingType"] == "url"
            for item in page.children where item.name == "Contents" {
                guard let text = item["Key"], let size = item["Size"].flatMap({ UInt64($0) }) else { throw .unexpected("key") }
                let key: [UInt8] = Array((isEncoded ? PercentEncoding.decode(text) : text).utf8)
                guard key.starts(with: prefix.utf8), key.count > prefix.utf8.count else { continue }
                objects.append((String(decoding: key.dropFirst(prefix.utf8.count), as: UTF8.self), size, item["ETag"] ?? ""))
            }
            guard page["IsTruncated"] == "true" else { return objects }
            guard let token = page["NextContinuationToken"], token != request.query["continuation-token"] else {
                throw .unexpected("token for the next page")
            }
            request.query["continuation-token"] = token
        }
    }

    /// Succeeds too if there is no such object.
    package func delete(_ object: S3Location) throws(S3Error) {
        do throws(S3Error) { _ = try send(S3Request("DELETE", object)) } catch {
            guard error.code == "NoSuchKey" else { throw error }
        }
    }

    /// For a request whose reply is a document with that root.
    func ask(_ request: S3Request, for root: String) throws(S3Error) -> XMLTree {
        try retrying { () throws(S3Error) in
            let document: XMLTree? = XMLTree(try sendOnce(request).body)
            // S3 sends the status of a long request before it knows the outcome.
            if document?.name == "Error" { throw S3Error(status: 200, body: document) }
            guard let document, document.name == root else { throw .unexpected(root) }
            return document
        }
    }

    func send(_ request: S3Request) throws(S3Error) -> S3Reply { try retrying { () throws(S3Error) in try sendOnce(request) } }

    /// After a denial it looks for new credentials, and tries those.
    func sendOnce(_ request: S3Request) throws(S3Error) -> S3Reply {
        // Credentials that cannot be renewed just now may still be valid.
        if credentials?.expiresSoon == true { _ = try? renewCredentials() }
        let used: Credentials = if let credentials { credentials } else { try renewCredentials() }
        do throws(S3Error) { return try send(request, with: used) } catch {
            guard error.isDenied, let new = try? renewCredentials(), new != used else { throw error }
            return try send(request, with: new)
        }
    }

    private func renewCredentials() throws(S3Error) -> Credentials {
        let new: Credentials = try settings.credentialSource().fetch(transport)
        credentials = new
        return new
    }

    private func send(_ request: S3Request, with credentials: Credentials, mayChangeRegion: Bool = true) throws(S3Error)
        -> S3Reply
    {
        let call: HTTPCall = request.call(to: settings.url(of: request.bucket))
        let reply: S3Reply = try transport(call.signed(with: credentials, region: settings.region, service: "s3"))
        hasAnswered = true
        guard !(200..<300).contains(reply.status) else { return reply }
        let body: XMLTree? = XMLTree(reply.body)
        if mayChangeRegion, [301, 307, 400].contains(reply.status),
            let region = reply.headers["x-amz-bucket-region"] ?? body?["Region"], region != settings.region,
            S3Settings.isRegion(region)
        {
            settings.region = region
            return try send(request, with: credentials, mayChangeRegion: false)
        }
        var error: S3Error = S3Error(status: reply.status, body: body)
        error.message = credentials.redacting(error.message)
        throw error
    }

    private func retrying<Reply>(_ attempt: () throws(S3Error) -> Reply) throws(S3Error) -> Reply {
        var (pause, firstFailure): (Duration, ContinuousClock.Instant?) = (patience.firstPause, nil)
        while true {
            do throws(S3Error) { return try attempt() } catch {
                let since: ContinuousClock.Instant = firstFailure ?? .now
                guard error.isTransient, .now - since < (hasAnswered ? patience.outage : patience.firstContact) else {
                    throw error
                }
                // At random, so that the clients of an overloaded store do not return together.
                usleep(UInt32(pause / .microseconds(1) * .random(in: 0.5...1)))
                (pause, firstFailure) = (min(pause * 2, patience.pauseMax), since)
            }
        }
    }
}
