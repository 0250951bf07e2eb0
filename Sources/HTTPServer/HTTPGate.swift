import TorcConnections
import TorcCrypto
import TorcProtocol
import TorcRedis

/// Authenticates and authorizes the requests of one HTTP connection.
///
/// Invariant: only a request's own `Authorization` header counts, since a proxy sends many users' requests on one connection. A
/// header that equals the previous one merely skips the check.
final class HTTPGate {
    private unowned let clients: Clients
    private let place: Int
    private(set) var rights: Rights?
    /// The permissions that the latest request needs.
    private var demands: [Demand] = []
    /// The header that the connection's current login came from.
    private var accepted: [UInt8]?
    /// The token's expiry in Unix seconds, or nil without a token.
    private var tokenEnd: UInt64?

    init(_ clients: Clients, place: Int) { (self.clients, self.place) = (clients, place) }

    private var seconds: UInt64 { (clients.time?.milliseconds ?? clients.loop.walltime) / 1_000 }

    var isExpired: Bool { tokenEnd.map { seconds >= $0 } ?? false }

    /// - Returns: whether the latest request would still be allowed.
    func obey(_ rights: Rights?) -> Bool {
        self.rights = rights
        if rights?.isOfGuest == true { (accepted, tokenEnd) = (nil, nil) }
        return rights?.denial(of: demands) == nil
    }

    /// True if the connection's login is valid for this request. A ring without users ignores the header, which may be meant for
    /// a proxy.
    func knows(_ message: HTTPMessage) -> Bool {
        guard clients.access.hasUsers || rights?.isOfGuest == true else { return true }
        guard let accepted, !isExpired else { return false }
        return Crypto.areEqual(accepted, Array((message[.authorization] ?? "").utf8))
    }

    /// Logs the connection in with this request's credentials. Calls `take` at once or later.
    func identify(_ message: HTTPMessage, _ take: @escaping (Denial?) -> Void) {
        guard let connection = clients.connection(at: place) else { return }
        let (access, field): (Access, String) = (clients.access, message[.authorization] ?? "")
        access.set(nil, of: connection)
        let end = { [self] (denial: Denial?) in
            if denial == nil { accepted = Array(field.utf8) }
            take(denial)
        }
        switch HTTPCredentials(field) {
        case .basic(let user, let password): access.logIn(at: place, as: user.isEmpty ? User.defaultName : user, password, end)
        case .bearer(let text):
            guard let token = LoginToken(text: text) else { return access.logIn(at: place, as: User.defaultName, text, end) }
            let denial = access.logIn(connection, with: token, at: seconds)
            if denial == nil { tokenEnd = token.end }
            end(denial)
        case nil:
            guard field.isEmpty else { return end(Denial(.wrongPassword)) }
            access.logOut(connection)
            end(connection.login == nil ? Denial(rights?.refusal ?? .notLoggedIn) : nil)
        }
    }

    /// - Parameter failure: why authentication failed, if it did.
    func check(_ request: HTTPRequest, failure: Denial?) throws(HTTPFault) {
        // Only long-lived requests are checked again when the ACL changes.
        demands = rights != nil || request.mayLast ? Demand.all(of: request) : []
        guard rights != nil else { return }
        // A probe may keep its connection.
        guard !demands.isEmpty else { return clients.access.guests.renew(place, at: clients.loop.turnTime) }
        if let failure { throw HTTPFault(failure) }
        try check(demands)
    }

    func check(_ demands: [Demand]) throws(HTTPFault) {
        guard let denial = rights?.denial(of: demands) else { return }
        clients.access.note(denial, at: place)
        throw HTTPFault(denial)
    }

    /// `POST /login`.
    var token: HTTPResponse {
        guard clients.access.isKnown else { return HTTPResponse(HTTPFault(Denial(.tooEarly))) }
        guard tokenEnd == nil, let login = clients.connection(at: place)?.login else {
            return HTTPResponse(HTTPFault(.forbidden, "NOPERM a token is given for a password, not for another token"))
        }
        let token: LoginToken
        do { token = try LoginToken(for: login, in: clients.access.book, at: seconds) } catch {
            return HTTPResponse(HTTPFault(.serviceUnavailable, "\(error)"))
        }
        var object = JSONObject()
        object.add("token", token.text[...].text)
        object.add("user", login.user[...].text)
        object.add("expires_in", Int(LoginToken.lifeSeconds))
        return HTTPResponse(.ok, .json, object.line)
    }
}

extension HTTPRequest {
    fileprivate var mayLast: Bool {
        switch kind {
        case .command, .node: true
        default: false
        }
    }
}

extension HTTPFault {
    init(_ denial: Denial) {
        switch denial.reason {
        case .notLoggedIn, .wrongPassword, .stranger: self.init(.unauthorized, denial.text)
        case .tooEarly, .tooManyLogins: self.init(.serviceUnavailable, denial.text, isPassing: true)
        case .command, .key, .channel, .database, .sortOption, .readOnly: self.init(.forbidden, denial.text)
        }
    }
}
