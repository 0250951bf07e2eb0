import CTorcGNU
import Glibc

/// An access key of AWS. No error quotes any part of it.
struct Credentials: Equatable {
    /// Temporary credentials are renewed so long before they expire.
    private static let renewalLeadSeconds: Int = 300

    let key: String
    let secret: String
    let token: String?
    /// In seconds since 1970.
    private var expiry: Int?

    /// - Parameter expiry: in ISO 8601 and UTC, as AWS's services write it.
    init(key: String?, secret: String?, token: String? = nil, expiry: String? = nil) throws(S3Error) {
        guard let key, let secret else {
            throw S3Error(
                "no credentials for S3: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or put them into ~/.aws/credentials")
        }
        guard [key, secret, token ?? ""].allSatisfy(Self.isOneWord) else {
            throw S3Error("the credentials for S3 contain a space or a character that is not ASCII: copy them again")
        }
        (self.key, self.secret, self.token) = (key, secret, token)
        var parts: tm = tm()
        if let expiry, torc_parse_time(String(expiry.prefix(19)), "%Y-%m-%dT%H:%M:%S", &parts) { self.expiry = timegm(&parts) }
    }

    var expiresSoon: Bool { expiry.map { $0 - time(nil) < Self.renewalLeadSeconds } ?? false }

    static func isOneWord(_ text: String) -> Bool { text.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F } }

    /// A store may quote a request in its error.
    func redacting(_ text: String) -> String {
        let secrets: [[UInt8]] = [token, secret, key].compactMap { $0.map { Array($0.utf8) } }
        var (rest, shown): (ArraySlice<UInt8>, [UInt8]) = (Array(text.utf8)[...], [])
        while let byte = rest.first {
            let hidden: Int? = secrets.first { $0.count >= 8 && rest.starts(with: $0) }?.count
            shown += hidden == nil ? [byte] : Array("***".utf8)
            rest = rest.dropFirst(hidden ?? 1)
        }
        return String(decoding: shown, as: UTF8.self)
    }
}
