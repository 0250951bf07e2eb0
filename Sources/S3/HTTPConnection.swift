import CTorcCurl

/// Sends requests through libcurl, one at a time, and keeps the connection between them.
final class HTTPConnection {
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
    private let authoritiesPath: String?
    private var received: [UInt8] = []

    init(trusting authoritiesPath: String?) throws(S3Error) {
        guard let handle = curl_easy_init() else { throw S3Error("libcurl cannot start") }
        (curl, self.authoritiesPath) = (handle, authoritiesPath)
    }

    deinit { curl_easy_cleanup(curl) }

    /// - Throws: if no whole reply came.
    func send(_ request: HTTPCall) throws(S3Error) -> S3Reply {
        var headers: UnsafeMutablePointer<curl_slist>?
        for (name, value) in request.headers { headers = curl_slist_append(headers, "\(name): \(value)") }
        defer {
            curl_easy_reset(curl)
            curl_slist_free_all(headers)
            received = []
        }
        configure(for: request)
        torc_curl_set_pointer(curl, CURLOPT_HTTPHEADER, headers)
        let code: CURLcode = perform(with: request.body)
        guard code == CURLE_OK else {
            let hint: String = code == CURLE_PEER_FAILED_VERIFICATION ? " (AWS_CA_BUNDLE names your own authorities)" : ""
            throw S3Error(
                "no answer from \(request.base): \(String(cString: curl_easy_strerror(code)))\(hint)",
                isTransient: !Self.lastingFailures.contains(code))
        }
        return S3Reply(status: torc_curl_status(curl), headers: replyHeaders, body: received)
    }

    private func configure(for request: HTTPCall) {
        torc_curl_set_text(curl, CURLOPT_URL, request.base + request.target)
        torc_curl_set_text(curl, CURLOPT_CUSTOMREQUEST, request.method)
        torc_curl_set_text(curl, CURLOPT_USERAGENT, "torc")
        if let authoritiesPath { torc_curl_set_text(curl, CURLOPT_CAINFO, authoritiesPath) }
        if request.isLocal { torc_curl_set_text(curl, CURLOPT_NOPROXY, "*") }
        torc_curl_set_number(curl, CURLOPT_PATH_AS_IS, 1)
        torc_curl_set_number(curl, CURLOPT_CONNECTTIMEOUT, Self.connectSeconds)
        torc_curl_set_number(curl, CURLOPT_LOW_SPEED_LIMIT, 100)
        torc_curl_set_number(curl, CURLOPT_LOW_SPEED_TIME, request.silenceSeconds)
        torc_curl_set_pointer(curl, CURLOPT_WRITEDATA, Unmanaged.passUnretained(self).toOpaque())
        torc_curl_set_writer(curl) { start, _, count, pointer in
            guard let connection = pointer.map({ Unmanaged<HTTPConnection>.fromOpaque($0).takeUnretainedValue() }),
                connection.received.count + count <= HTTPConnection.replyBytesMax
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
