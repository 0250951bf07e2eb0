import TorcBase
import TorcCrypto

/// One request of S3's REST API.
struct S3Request {
    let method: String
    let bucket: String
    /// Empty for a request about the bucket.
    let key: String
    var query: [String: String] = [:]
    var headers: [String: String] = [:]
    var body: [UInt8]?
    /// How long the store may send and take next to nothing.
    var silenceSeconds: Int = 30

    init(_ method: String, _ object: S3Location) { self.init(method, bucket: object.bucket, key: object.key) }

    init(_ method: String, bucket: String, key: String = "") { (self.method, self.bucket, self.key) = (method, bucket, key) }

    /// As `HTTPCall.target`.
    var target: String {
        let pairs: [String] = query.sorted { $0.key < $1.key }.map { "\($0.key)=\(PercentEncoding.encode($0.value))" }
        return "/" + PercentEncoding.encode(key, keepsSlashes: true) + (pairs.isEmpty ? "" : "?" + pairs.joined(separator: "&"))
    }

    func call(to base: String) -> HTTPCall {
        var call: HTTPCall = HTTPCall(
            method: method, base: base, target: target, headers: headers, body: body, silenceSeconds: silenceSeconds)
        guard let body else { return call }
        call.headers["content-type"] = headers["content-type"] ?? "application/octet-stream"
        // A bucket with Object Lock takes no object or part without it.
        if method == "PUT" {
            call.headers["content-md5"] = Crypto.md5(body).map { String(decoding: Base64.encode($0), as: UTF8.self) }
        }
        return call
    }
}

struct S3Reply {
    let status: Int
    /// By their names in lower case.
    let headers: [String: String]
    let body: [UInt8]
}
