import TorcBase
import TorcCrypto

/// One request to S3, or to a service that gives out credentials.
struct HTTPCall {
    let method: String
    /// A URL without a query.
    let base: String
    /// What follows it, in the canonical form of a signature: encoded, sorted, and each name of the query with `=`.
    var target: String = ""
    /// By their names in lower case.
    var headers: [String: String] = [:]
    var body: [UInt8]?
    /// How long the server may send and take next to nothing.
    var silenceSeconds: Int = 30
    /// True if no proxy may see it.
    var isLocal: Bool = false

    /// Adds AWS's Signature Version 4. The releases of libcurl that can sign disagree on paths and queries, so Torc does it itself.
    /// The signature covers the body's hash, so the server also refuses a body that was damaged on the way.
    /// - Parameter time: as 20260301T140259Z.
    func signed(
        with credentials: Credentials, region: String, service: String, at time: String = UTCTime.text("%Y%m%dT%H%M%SZ")
    ) throws(S3Error) -> HTTPCall {
        let address: Substring = (base + target).drop { $0 != "/" }.dropFirst(2)
        let (host, rest): (Substring, Substring) = (address.prefix { $0 != "/" }, address.drop { $0 != "/" })
        let (path, query): (Substring, Substring) = (rest.prefix { $0 != "?" }, rest.drop { $0 != "?" }.dropFirst())
        let bodyHash: String = Self.hash(body ?? [])
        var call: HTTPCall = self
        (call.headers["host"], call.headers["x-amz-date"]) = (String(host), time)
        (call.headers["x-amz-content-sha256"], call.headers["x-amz-security-token"]) = (bodyHash, credentials.token)
        let fields: [(key: String, value: String)] = call.headers.sorted { $0.key < $1.key }
        let names: String = fields.map(\.key).joined(separator: ";")
        let lines: [String] = [method, path.isEmpty ? "/" : String(path), String(query)] + fields.map { "\($0.key):\($0.value)" }
        let canonical: String = (lines + ["", names, bodyHash]).joined(separator: "\n")
        let scope: [String] = [String(time.prefix(8)), region, service, "aws4_request"]
        let summary: String = "AWS4-HMAC-SHA256\n\(time)\n\(scope.joined(separator: "/"))\n\(Self.hash(Array(canonical.utf8)))"
        var key: [UInt8] = Array("AWS4\(credentials.secret)".utf8)
        do { for text in scope + [summary] { key = try Crypto.hmac(Array(text.utf8), key: key) } } catch {
            throw S3Error(error.description)
        }
        call.headers["authorization"] =
            "AWS4-HMAC-SHA256 Credential=\(credentials.key)/\(scope.joined(separator: "/")), SignedHeaders=\(names), "
            + "Signature=\(PercentEncoding.hex(key))"
        return call
    }

    private static func hash(_ bytes: [UInt8]) -> String { PercentEncoding.hex(Crypto.sha256(bytes)) }
}
