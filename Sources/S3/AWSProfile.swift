import Glibc
import TorcBase

/// The variables and the chosen profile of AWS's tools. A variable counts before the credentials file, and that before the config file.
struct AWSProfile {
    private typealias Section = [String: String]

    private let environment: (String) -> String?
    private let configurations: [String: Section]
    private let logins: [String: Section]
    private let name: String

    init(environment: @escaping (String) -> String?) throws(S3Error) {
        func variable(_ name: String) -> String? { environment(name).flatMap { $0.isEmpty ? nil : $0 } }
        let folder: String? = variable("HOME").map { $0 + "/.aws" }
        (self.environment, name) = (variable, variable("AWS_PROFILE") ?? "default")
        configurations = try Self.read(variable("AWS_CONFIG_FILE"), orElse: folder.map { $0 + "/config" })
        logins = try Self.read(variable("AWS_SHARED_CREDENTIALS_FILE"), orElse: folder.map { $0 + "/credentials" })
        // Otherwise a typo would send the backup to AWS instead of the profile's endpoint.
        guard name == "default" || !sections(of: name).isEmpty else {
            throw S3Error("AWS_PROFILE names a profile that neither ~/.aws/config nor ~/.aws/credentials has")
        }
    }

    private func sections(of profile: String) -> [Section] {
        [logins[profile], configurations["profile \(profile)"] ?? (profile == "default" ? configurations[profile] : nil)]
            .compactMap(\.self)
    }

    func variable(_ name: String) -> String? { environment(name) }

    subscript(setting: String) -> String? { sections(of: name).lazy.compactMap { $0[setting] }.first }

    /// Without a final slash; nil for AWS's own.
    /// - Parameter service: in lower case.
    func endpoint(of service: String) throws(S3Error) -> String? {
        let key: String = "\(service).endpoint_url"
        let configured: String? =
            self["services"].flatMap { configurations["services \($0)"]?[key] } ?? self[key] ?? self["endpoint_url"]
        return try (variable("AWS_ENDPOINT_URL_\(service.uppercased())") ?? variable("AWS_ENDPOINT_URL") ?? configured).map(
            Self.checked)
    }

    private static func checked(_ url: String) throws(S3Error) -> String {
        guard url.hasPrefix("https://") || url.hasPrefix("http://"), Credentials.isOneWord(url),
            !url.contains(where: "@?#".contains)
        else {
            throw S3Error("an endpoint for S3 must be a URL such as https://s3.example.com, without a user or a query")
        }
        return url.hasSuffix("/") ? String(url.dropLast()) : url
    }

    // MARK: Credentials

    /// Invariant: it is a container's or an instance's endpoint only if a variable or the profile asks for that.
    func credentialSource(in region: String) throws(S3Error) -> CredentialSource {
        if variable("AWS_ACCESS_KEY_ID") != nil { return try keysOfEnvironment() }
        let role: CredentialSource.Role? = try (variable("AWS_ROLE_ARN") ?? self["role_arn"]).map { name throws(S3Error) in
            CredentialSource.Role(
                name: name, session: variable("AWS_ROLE_SESSION_NAME") ?? self["role_session_name"] ?? "torc",
                externalID: self["external_id"],
                endpoint: try endpoint(of: "sts") ?? "https://\(S3Settings.host(of: "sts", in: region))", region: region)
        }
        if let file = variable("AWS_WEB_IDENTITY_TOKEN_FILE") ?? self["web_identity_token_file"] {
            guard let role else { throw S3Error("a web identity needs a role: set AWS_ROLE_ARN") }
            return .webIdentity(tokenFile: file, role)
        }
        if let source = try namedSource() { return role.map { .assumed($0, by: source) } ?? source }
        if let keys = try keys(of: name) { return keys }
        if let container = try container() { return container }
        return variable("AWS_EC2_METADATA_SERVICE_ENDPOINT") == nil ? try keysOfEnvironment() : try instance()
    }

    private func namedSource() throws(S3Error) -> CredentialSource? {
        if let profile = self["source_profile"] {
            guard let keys = try keys(of: profile) else {
                throw S3Error("source_profile must name a profile that has aws_access_key_id")
            }
            return keys
        }
        switch self["credential_source"] {
        case nil: return nil
        case "Environment": return try keysOfEnvironment()
        case "Ec2InstanceMetadata": return try instance()
        case "EcsContainer":
            guard let container = try container() else {
                throw S3Error("credential_source = EcsContainer needs AWS_CONTAINER_CREDENTIALS_RELATIVE_URI or …_FULL_URI")
            }
            return container
        default: throw S3Error("credential_source must be Environment, Ec2InstanceMetadata or EcsContainer")
        }
    }

    private func keysOfEnvironment() throws(S3Error) -> CredentialSource {
        .given(
            try Credentials(
                key: variable("AWS_ACCESS_KEY_ID"), secret: variable("AWS_SECRET_ACCESS_KEY"),
                token: variable("AWS_SESSION_TOKEN")))
    }

    /// A key, its secret and its token belong together, so they come from one file.
    private func keys(of profile: String) throws(S3Error) -> CredentialSource? {
        guard let values = sections(of: profile).first(where: { $0["aws_access_key_id"] != nil }) else { return nil }
        return .given(
            try Credentials(
                key: values["aws_access_key_id"], secret: values["aws_secret_access_key"], token: values["aws_session_token"]))
    }

    private func container() throws(S3Error) -> CredentialSource? {
        let relative: String? = variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI").map {
            "http://169.254.170.2/" + $0.drop { $0 == "/" }
        }
        guard let url = relative ?? variable("AWS_CONTAINER_CREDENTIALS_FULL_URI") else { return nil }
        _ = try Self.checked(String(url.prefix { $0 != "?" }))
        return .container(
            url: url, token: variable("AWS_CONTAINER_AUTHORIZATION_TOKEN"),
            tokenFile: variable("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"))
    }

    private func instance() throws(S3Error) -> CredentialSource {
        guard variable("AWS_EC2_METADATA_DISABLED")?.lowercased() != "true" else {
            throw S3Error("no credentials for S3: AWS_EC2_METADATA_DISABLED forbids those of the instance")
        }
        let named: String? = variable("AWS_EC2_METADATA_SERVICE_ENDPOINT") ?? self["ec2_metadata_service_endpoint"]
        return .instance(endpoint: try Self.checked(named ?? "http://169.254.169.254"))
    }

    // MARK: Files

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
}
