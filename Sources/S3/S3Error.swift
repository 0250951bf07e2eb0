/// Why a request to an object store failed. The message is one line, and holds no credential.
package struct S3Error: Error, Equatable {
    package var message: String
    /// S3's name for the error, such as `NoSuchKey`; empty if it gave none.
    package var code: String = ""
    /// True if the same request may succeed later.
    package var isTransient: Bool = false
    /// True if the credentials are wrong or have expired, or lack a permission.
    package var isDenied: Bool = false

    init(_ message: String, code: String = "", isTransient: Bool = false, isDenied: Bool = false) {
        (self.message, self.code, self.isTransient, self.isDenied) = (message, code, isTransient, isDenied)
    }
}

extension S3Error {
    private static let transientStatuses: Set<Int> = [408, 429, 500, 502, 503, 504]
    private static let transientCodes: Set<String> = [
        "InternalError", "OperationAborted", "RequestTimeout", "ServiceUnavailable", "SlowDown",
    ]
    private static let advice: [String: String] = [
        "AccessDenied": "check the bucket's policy",
        "ExpiredToken": "renew the credentials",
        "InvalidAccessKeyId": "check AWS_ACCESS_KEY_ID or the credentials file",
        "NoSuchBucket": "create the bucket first",
        "PreconditionFailed": "the object was replaced while it was read, so try again",
        "RequestTimeTooSkewed": "set this machine's clock",
        "SignatureDoesNotMatch": "check AWS_SECRET_ACCESS_KEY or the credentials file",
    ]
    private static let messageLengthMax: Int = 200

    /// - Parameter body: the reply's `Error` element, if it has one.
    init(status: Int, body: XMLTree?) {
        let code: String = String(body?["Code"]?.prefix(Self.messageLengthMax) ?? "")
        let words: String = (body?["Message"] ?? "").split(whereSeparator: \.isWhitespace).joined(separator: " ")
        let reason: String = [code.isEmpty ? "HTTP status \(status)" : code, String(words.prefix(Self.messageLengthMax))]
            .filter { !$0.isEmpty }.joined(separator: ": ")
        self.init(
            "the store says \(reason)" + (Self.advice[code].map { " (\($0))" } ?? ""), code: code,
            isTransient: Self.transientStatuses.contains(status) || Self.transientCodes.contains(code),
            isDenied: [401, 403].contains(status) || ["ExpiredToken", "InvalidToken", "TokenRefreshRequired"].contains(code))
    }

    static func unexpected(_ what: String) -> S3Error { S3Error("the store's reply has no \(what): check the endpoint") }
}
