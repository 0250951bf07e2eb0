import CTorcOpenSSL

/// A certificate and its private key, both in PEM.
package struct Certificate {
    package let text: String
    package let key: String

    package init(reading file: PrivateFile, key keyFile: PrivateFile) throws(PrivateFile.Failure) {
        (text, key) = (try file.text() + "\n", try keyFile.text())
        guard torc_is_key_of_certificate(key, text) else {
            throw keyFile.failure("not the private key of \(file.path); both must be in PEM, and not encrypted")
        }
    }

    package static func authority(named name: String, days: Int) throws(CryptoError) -> Certificate {
        try Certificate(name, hosts: "", days: days, authority: nil)
    }

    /// A server's certificate, signed by this authority.
    /// - Parameters:
    ///   - names: host names, without commas.
    ///   - addresses: IP addresses.
    package func issue(to name: String, names: [String], addresses: [String], days: Int) throws(CryptoError) -> Certificate {
        let hosts: [String] = names.map { "DNS:" + $0 } + addresses.map { "IP:" + $0 }
        return try Certificate(name, hosts: hosts.joined(separator: ","), days: days, authority: text + key)
    }

    private init(_ name: String, hosts: String, days: Int, authority: String?) throws(CryptoError) {
        var text: [CChar] = Array(repeating: 0, count: Int(torc_pem_bytes_max))
        var key: [CChar] = text
        guard torc_issue_certificate(name, hosts, Int32(clamping: days), authority, &text, &key) else {
            throw CryptoError("a certificate")
        }
        func string(_ characters: [CChar]) -> String {
            String(decoding: characters.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
        }
        (self.text, self.key) = (string(text), string(key))
    }
}
