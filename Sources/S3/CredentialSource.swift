import TorcBase
import TorcProtocol

/// Where credentials come from (docs/operating/backup.md#credentials).
indirect enum CredentialSource: Equatable {
    /// A role of AWS's Security Token Service.
    struct Role: Equatable {
        let name: String
        let session: String
        let externalID: String?
        let endpoint: String
        let region: String
    }

    typealias Send = (HTTPCall) throws(S3Error) -> S3Reply

    case given(Credentials)
    case webIdentity(tokenFile: String, Role)
    /// The endpoint of ECS or of EKS Pod Identity.
    case container(url: String, token: String?, tokenFile: String?)
    /// The instance metadata service, version 2.
    case instance(endpoint: String)
    case assumed(Role, by: CredentialSource)

    func fetch(_ send: Send) throws(S3Error) -> Credentials {
        switch self {
        case .given(let credentials): return credentials
        case .webIdentity(let file, let role):
            let call: HTTPCall = Self.call("AssumeRoleWithWebIdentity", role, ["WebIdentityToken": try Self.token(in: file)])
            return try Self.credentials(fromSTS: Self.answer(to: call, send))
        case .assumed(let role, let source):
            let call: HTTPCall = Self.call("AssumeRole", role, role.externalID.map { ["ExternalId": $0] } ?? [:])
            let signed: HTTPCall = try call.signed(with: source.fetch(send), region: role.region, service: "sts")
            return try Self.credentials(fromSTS: Self.answer(to: signed, send))
        case .container(let url, let token, let file):
            let value: String? = try file.map(Self.token) ?? token
            guard value?.contains(where: \.isNewline) != true else { throw S3Error("the container's token has several lines") }
            let headers: [String: String] = value.map { ["authorization": $0] } ?? [:]
            return try Self.credentials(
                fromJSON: Self.answer(to: HTTPCall(method: "GET", base: url, headers: headers, isLocal: true), send))
        case .instance(let endpoint): return try Self.fetch(fromInstance: endpoint, send)
        }
    }

    private static func fetch(fromInstance endpoint: String, _ send: Send) throws(S3Error) -> Credentials {
        func ask(_ method: String, _ path: String, _ headers: [String: String]) throws(S3Error) -> [UInt8] {
            let body: [UInt8]? = method == "PUT" ? [] : nil
            return try answer(
                to: HTTPCall(method: method, base: endpoint, target: path, headers: headers, body: body, isLocal: true), send)
        }
        func firstWord(_ bytes: [UInt8]) -> String { String(decoding: bytes.prefix { $0 > 0x20 && $0 < 0x7F }, as: UTF8.self) }
        let token: String = firstWord(try ask("PUT", "/latest/api/token", ["x-aws-ec2-metadata-token-ttl-seconds": "60"]))
        let (folder, headers): (String, [String: String]) = (
            "/latest/meta-data/iam/security-credentials/", ["x-aws-ec2-metadata-token": token]
        )
        return try credentials(fromJSON: ask("GET", folder + firstWord(ask("GET", folder, headers)), headers))
    }

    /// Read anew each time, since its issuer replaces it.
    private static func token(in path: String) throws(S3Error) -> String {
        guard let text = BlockingFile.text(at: path) else { throw S3Error("cannot read the token in \(path)") }
        return text.split(whereSeparator: \.isNewline).first.map(String.init) ?? ""
    }

    private static func call(_ action: String, _ role: Role, _ more: [String: String]) -> HTTPCall {
        let usual: [String: String] = [
            "Action": action, "Version": "2011-06-15", "RoleArn": role.name, "RoleSessionName": role.session,
        ]
        let form: [String] = usual.merging(more) { $1 }.map { "\($0.key)=\(PercentEncoding.encode($0.value))" }
        return HTTPCall(
            method: "POST", base: role.endpoint, target: "/", headers: ["content-type": "application/x-www-form-urlencoded"],
            body: Array(form.sorted().joined(separator: "&").utf8))
    }

    /// The error names only a code, since a message may quote the token.
    private static func answer(to call: HTTPCall, _ send: Send) throws(S3Error) -> [UInt8] {
        let reply: S3Reply = try send(call)
        guard reply.status != 200 else { return reply.body }
        let code: String? = XMLTree(reply.body)?.children.first { $0.name == "Error" }?["Code"]
        throw S3Error(
            "\(call.base) gives no credentials for S3: \(code?.prefix(100) ?? "HTTP status \(reply.status)")",
            isTransient: reply.status >= 500 || reply.status == 429, isDenied: true)
    }

    private static func credentials(fromSTS body: [UInt8]) throws(S3Error) -> Credentials {
        guard let found = XMLTree(body)?.children.flatMap(\.children).first(where: { $0.name == "Credentials" }) else {
            throw S3Error("the reply of STS has no credentials: check AWS_ENDPOINT_URL_STS")
        }
        return try Credentials(
            key: found["AccessKeyId"], secret: found["SecretAccessKey"], token: found["SessionToken"], expiry: found["Expiration"]
        )
    }

    private static func credentials(fromJSON body: [UInt8]) throws(S3Error) -> Credentials {
        guard let found = JSONReader.read(body), let key = found["AccessKeyId"]?.text else {
            throw S3Error("the reply of the container's or instance's endpoint has no credentials")
        }
        return try Credentials(
            key: key, secret: found["SecretAccessKey"]?.text, token: found["Token"]?.text, expiry: found["Expiration"]?.text)
    }
}
