import CTorcCurl
import TorcCrypto

/// Sends signed requests through libcurl, one at a time, and keeps the connection between them.
final class S3Connection {
    /// Above the largest range that is read, and any page of a listing.
    private static let replyBytesMax: Int = 16 << 20
    private static let connectSeconds: Int = 10
    private static let headerNames: [String] = ["content-range", "etag", "x-amz-bucket-region", S3Upload.markHeader]
    /// These come from the settings or the store's certificate, and do not pass.
    private static let lastingFailures: [CURLcode] = [
        CURLE_URL_MALFORMAT, CURLE_UNSUPPORTED_PROTOCOL, CURLE_PEER_FAILED_VERIFICATION, CURLE_SSL_CACERT_BADFILE,
        CURLE_WRITE_ERROR,
    ]

    private let curl: UnsafeMutableRawPointer
    private var received: [UInt8] = []

    init() throws(S3Error) {
        guard let handle = curl_easy_init() else { throw S3Error("libcurl cannot start") }
        curl = handle
    }

    deinit { curl_easy_cleanup(curl) }

    /// - Throws: if no whole reply came.
    func send(_ request: S3Request, with settings: S3Settings) throws(S3Error) -> S3Reply {
        var headers: UnsafeMutablePointer<curl_slist>?
        for (name, value) in Self.headers(of: request, settings) { headers = curl_slist_append(headers, "\(name): \(value)") }
        defer {
            curl_easy_reset(curl)
            curl_slist_free_all(headers)
            received = []
        }
        configure(for: request, settings)
        torc_curl_set_pointer(curl, CURLOPT_HTTPHEADER, headers)
        let code: CURLcode = perform(with: request.body)
        guard code == CURLE_OK else {
            let hint: String = code == CURLE_PEER_FAILED_VERIFICATION ? " (AWS_CA_BUNDLE names your own authorities)" : ""
            throw S3Error(
                "no answer from \(settings.url(of: request.bucket)): \(String(cString: curl_easy_strerror(code)))\(hint)",
                isTransient: !Self.lastingFailures.contains(code))
        }
        return S3Reply(status: torc_curl_status(curl), headers: replyHeaders, body: received)
    }

    /// The hash is part of the signature, so the store also refuses a body that was damaged on the way.
    private static func headers(of request: S3Request, _ settings: S3Settings) -> [String: String] {
        var headers: [String: String] = request.headers
        headers["x-amz-content-sha256"] = PercentEncoding.hex(Crypto.sha256(request.body ?? []))
        headers["x-amz-security-token"] = settings.sessionToken
        if request.body != nil, headers["content-type"] == nil { headers["content-type"] = "application/octet-stream" }
        return headers
    }

    private func configure(for request: S3Request, _ settings: S3Settings) {
        torc_curl_set_text(curl, CURLOPT_URL, settings.url(of: request.bucket) + request.target)
        torc_curl_set_text(curl, CURLOPT_CUSTOMREQUEST, request.method)
        torc_curl_set_text(curl, CURLOPT_AWS_SIGV4, "aws:amz:\(settings.region):s3")
        torc_curl_set_text(curl, CURLOPT_USERNAME, settings.accessKey)
        torc_curl_set_text(curl, CURLOPT_PASSWORD, settings.secretKey)
        torc_curl_set_text(curl, CURLOPT_USERAGENT, "torc")
        if let path = settings.authoritiesPath { torc_curl_set_text(curl, CURLOPT_CAINFO, path) }
        torc_curl_set_number(curl, CURLOPT_PATH_AS_IS, 1)
        torc_curl_set_number(curl, CURLOPT_CONNECTTIMEOUT, Self.connectSeconds)
        torc_curl_set_number(curl, CURLOPT_LOW_SPEED_LIMIT, 100)
        torc_curl_set_number(curl, CURLOPT_LOW_SPEED_TIME, request.silenceSeconds)
        torc_curl_set_pointer(curl, CURLOPT_WRITEDATA, Unmanaged.passUnretained(self).toOpaque())
        torc_curl_set_writer(curl) { start, _, count, pointer in
            guard let connection = pointer.map({ Unmanaged<S3Connection>.fromOpaque($0).takeUnretainedValue() }),
                connection.received.count + count <= S3Connection.replyBytesMax
            else { return 0 }
            connection.received += UnsafeRawBufferPointer(start: start, count: count)
            return count
        }
    }

    private func perform(with body: [UInt8]?) -> CURLcode {
        guard let body else { return curl_easy_perform(curl) }
        torc_curl_set_number(curl, CURLOPT_POSTFIELDSIZE, body.count)
        // With a null pointer libcurl would read the body from standard input.
        return (body.isEmpty ? [0] : body).withUnsafeBytes { bytes in
            torc_curl_set_pointer(curl, CURLOPT_POSTFIELDS, bytes.baseAddress)
            return curl_easy_perform(curl)
        }
    }

    private var replyHeaders: [String: String] {
        var found: [String: String] = [:]
        for name in Self.headerNames {
            var header: UnsafeMutablePointer<curl_header>?
            guard curl_easy_header(curl, name, 0, UInt32(CURLH_HEADER), -1, &header) == CURLHE_OK else { continue }
            found[name] = header?.pointee.value.map { String(cString: $0) }
        }
        return found
    }
}
