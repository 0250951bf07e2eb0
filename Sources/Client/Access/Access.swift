import TorcBase
import TorcCrypto
import TorcProtocol
import TorcUV

/// What every connection to a ring begins with: TLS, and the login in each protocol.
package struct Access: Sendable {
    private let tls: TLSContext?
    private let serverName: String?
    let user: String
    /// Nil: there is no login.
    private let password: Password?

    /// Plain text, and no login.
    package init() { (tls, serverName, user, password) = (nil, nil, "default", nil) }

    /// Reads the files of TLS.
    package init(_ options: ClientOptions) throws(TorcError) {
        do throws(TLSError) {
            tls = try options.tls.map { files throws(TLSError) in
                try .client(authorityFile: files.caFile, certificateFile: files.certificateFile, keyFile: files.keyFile)
            }
        } catch {
            throw TorcError(.invalidRequest, error.text, cause: error)
        }
        serverName = options.tls?.serverName
        user = options.user ?? "default"
        // A user with `nopass` takes any password.
        password = options.user == nil && options.password == nil ? nil : Password(text: options.password ?? "")
    }

    /// With TLS, nothing that is written leaves before the server has proved its name.
    /// - Parameter host: that `address` was looked up by.
    package func connect(_ loop: Loop, to address: SocketAddress, of host: String, timeout: Duration) -> Stream {
        let stream = Stream(loop, connectingTo: address, timeout: timeout)
        if let tls { stream.startTLS(TLSSession(tls, host: serverName ?? host)) }
        return stream
    }

    /// The first request of a connection; nil: it needs none.
    package func login(in language: Language) -> [UInt8]? {
        guard let password else { return nil }
        switch language {
        case .json:
            let request = JSONValue.object([
                ("type", .string("AUTH")), ("user", .string(user)), ("password", .string(password.text)),
            ])
            return request.bytes + [0x0A]
        case .resp:
            var writer = RESPWriter(.two)
            writer.bulks(["AUTH", user, password.text])
            return writer.output.bytes
        case .http: return nil
        }
    }

    /// A line for the head of each request of HTTP; empty without a login.
    package var httpField: String {
        guard let password else { return "" }
        let basic = Base64.encode(Array("\(user):\(password.text)".utf8))
        return "Authorization: Basic \(String(decoding: basic, as: UTF8.self))\r\n"
    }
}
