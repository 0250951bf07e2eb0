import Glibc
import TorcBase

/// Where the object store is and how to log in, from the variables and files of AWS's tools (docs/operating/backup.md#s3).
///
/// Invariant: no error quotes a value, since any of them may be a misplaced secret.
package struct S3Settings {
    private typealias Section = [String: String]

    let accessKey: String
    let secretKey: String
    let sessionToken: String?
    var region: String
    /// Without a final slash; nil for AWS.
    let endpoint: String?
    let authoritiesPath: String?

    package init() throws(S3Error) { try self.init { name in getenv(name).map { String(cString: $0) } } }

    init(environment: (String) -> String?) throws(S3Error) {
        func variable(_ name: String) -> String? { environment(name).flatMap { $0.isEmpty ? nil : $0 } }
        let profile: String = variable("AWS_PROFILE") ?? "default"
        let folder: String? = variable("HOME").map { $0 + "/.aws" }
        let sections: [String: Section] = try Self.read(variable("AWS_CONFIG_FILE"), orElse: folder.map { $0 + "/config" })
        let logins: [String: Section] = try Self.read(
            variable("AWS_SHARED_CREDENTIALS_FILE"), orElse: folder.map { $0 + "/credentials" })
        let chosen: Section? = sections["profile \(profile)"] ?? (profile == "default" ? sections[profile] : nil)
        // Otherwise a typo would send the backup to AWS instead of the profile's endpoint.
        guard chosen != nil || logins[profile] != nil || profile == "default" else {
            throw S3Error("AWS_PROFILE names a profile that neither ~/.aws/config nor ~/.aws/credentials has")
        }
        let configuration: Section = chosen ?? [:]
        // A key, its secret and its token belong together, so they come from one place.
        let login: (key: String?, secret: String?, token: String?)
        if let key = variable("AWS_ACCESS_KEY_ID") {
            login = (key, variable("AWS_SECRET_ACCESS_KEY"), variable("AWS_SESSION_TOKEN"))
        } else {
            let values: Section = logins[profile].flatMap { $0["aws_access_key_id"] == nil ? nil : $0 } ?? configuration
            login = (values["aws_access_key_id"], values["aws_secret_access_key"], values["aws_session_token"])
        }
        guard let key = login.key, let secret = login.secret else {
            throw S3Error(
                "no credentials for S3: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or put them into ~/.aws/credentials")
        }
        guard [key, secret, login.token ?? ""].allSatisfy(Self.isOneWord) else {
            throw S3Error("the credentials for S3 contain a space or a character that is not ASCII: copy them again")
        }
        (accessKey, secretKey, sessionToken) = (key, secret, login.token)
        region = variable("AWS_REGION") ?? variable("AWS_DEFAULT_REGION") ?? configuration["region"] ?? "us-east-1"
        guard Self.isRegion(region) else { throw S3Error("the region for S3 must be a name such as eu-west-1") }
        let service: Section = configuration["services"].flatMap { sections["services \($0)"] } ?? configuration
        let configured: String? = service["s3.endpoint_url"] ?? configuration["endpoint_url"]
        let url: String? = variable("AWS_ENDPOINT_URL_S3") ?? variable("AWS_ENDPOINT_URL") ?? configured
        endpoint = try url.map(Self.endpoint)
        authoritiesPath = variable("AWS_CA_BUNDLE") ?? configuration["ca_bundle"]
    }

    static func isRegion(_ text: String) -> Bool { !text.isEmpty && PercentEncoding.encode(text) == text && !text.contains(".") }

    private static func isOneWord(_ text: String) -> Bool { text.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F } }

    private static func endpoint(_ url: String) throws(S3Error) -> String {
        guard url.hasPrefix("https://") || url.hasPrefix("http://"), isOneWord(url), !url.contains(where: "@?#".contains) else {
            throw S3Error("the endpoint for S3 must be a URL such as https://s3.example.com, without a user or a query")
        }
        return url.hasSuffix("/") ? String(url.dropLast()) : url
    }

    /// A file of `[section]` and `name = value` lines. Indented lines below `outer =` are named `outer.name`.
    /// Only a file that the user has named must exist and be readable.
    private static func read(_ named: String?, orElse usual: String?) throws(S3Error) -> [String: Section] {
        guard let path = named ?? usual, named != nil || access(path, R_OK) == 0 else { return [:] }
        guard let text = BlockingFile.text(at: path) else {
            throw S3Error("cannot read \(path): \(String(cString: strerror(errno)))")
        }
        var sections: [String: Section] = [:]
        var (current, outer): (String, String?) = ("", nil)
        for line in text.split(whereSeparator: \.isNewline) {
            if case let plain = words(line), plain.hasPrefix("[") {
                (current, outer) = (words(plain.dropFirst().prefix { $0 != "]" }), nil)
                sections[current] = sections[current] ?? [:]
            } else if let equals = line.firstIndex(of: "="), !"#;".contains(words(line).first ?? " ") {
                let (name, value): (String, String) = (words(line[..<equals]).lowercased(), words(line[equals...].dropFirst()))
                if line.first?.isWhitespace != true { outer = value.isEmpty ? name : nil }
                if !value.isEmpty { sections[current]?[outer.map { "\($0).\(name)" } ?? name] = value }
            }
        }
        return sections
    }

    private static func words(_ text: Substring) -> String { text.split(whereSeparator: \.isWhitespace).joined(separator: " ") }

    /// AWS wants the bucket in the host name, unless its certificate would not match then. Other stores take it in the path.
    func url(of bucket: String) -> String {
        if let endpoint { return "\(endpoint)/\(bucket)" }
        let host: String = "s3.\(region).amazonaws.com" + (region.hasPrefix("cn-") ? ".cn" : "")
        let fitsHost: Bool = bucket.allSatisfy { $0.isLowercase || $0.isNumber || $0 == "-" }
        return fitsHost ? "https://\(bucket).\(host)" : "https://\(host)/\(bucket)"
    }

    /// A store may quote a request in its error.
    func redacting(_ text: String) -> String {
        let secrets: [[UInt8]] = [sessionToken, secretKey, accessKey].compactMap { $0.map { Array($0.utf8) } }
        var (rest, shown): (ArraySlice<UInt8>, [UInt8]) = (Array(text.utf8)[...], [])
        while let byte = rest.first {
            let hidden: Int? = secrets.first { $0.count >= 8 && rest.starts(with: $0) }?.count
            shown += hidden == nil ? [byte] : Array("***".utf8)
            rest = rest.dropFirst(hidden ?? 1)
        }
        return String(decoding: shown, as: UTF8.self)
    }
}
