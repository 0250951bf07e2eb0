import Glibc

/// Where the object store is and how to log in, from the variables and files of AWS's tools (docs/operating/backup.md#s3).
///
/// Invariant: no error quotes a value, since any of them may be a misplaced secret.
package struct S3Settings {
    var region: String
    /// Without a final slash; nil for AWS.
    let endpoint: String?
    let authoritiesPath: String?
    private let environment: (String) -> String?

    package init() throws(S3Error) { try self.init { name in getenv(name).map { String(cString: $0) } } }

    init(environment: @escaping (String) -> String?) throws(S3Error) {
        let profile: AWSProfile = try AWSProfile(environment: environment)
        region = profile.variable("AWS_REGION") ?? profile.variable("AWS_DEFAULT_REGION") ?? profile["region"] ?? "us-east-1"
        guard Self.isRegion(region) else { throw S3Error("the region for S3 must be a name such as eu-west-1") }
        (endpoint, authoritiesPath) = (try profile.endpoint(of: "s3"), profile.variable("AWS_CA_BUNDLE") ?? profile["ca_bundle"])
        self.environment = environment
        _ = try credentialSource()
    }

    /// Reads the files again, since another program may have renewed them.
    func credentialSource() throws(S3Error) -> CredentialSource {
        try AWSProfile(environment: environment).credentialSource(in: region)
    }

    static func isRegion(_ text: String) -> Bool { !text.isEmpty && PercentEncoding.encode(text) == text && !text.contains(".") }

    static func host(of service: String, in region: String) -> String {
        "\(service).\(region).amazonaws.com" + (region.hasPrefix("cn-") ? ".cn" : "")
    }

    /// AWS wants the bucket in the host name, unless its certificate would not match then. Other stores take it in the path.
    func url(of bucket: String) -> String {
        if let endpoint { return "\(endpoint)/\(bucket)" }
        let host: String = Self.host(of: "s3", in: region)
        let fitsHost: Bool = bucket.allSatisfy { $0.isLowercase || $0.isNumber || $0 == "-" }
        return fitsHost ? "https://\(bucket).\(host)" : "https://\(host)/\(bucket)"
    }
}
