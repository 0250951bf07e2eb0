/// Keeps pages that a person has open from using that person's browser to change what a node keeps, or to read it.
///
/// - A page of another site can have a browser send requests, but not choose `Origin` and `Sec-Fetch-Site`, and cannot read the
///   answers. So what would change anything is not done where these say that another site asks; a browser that says neither, as
///   for an image of a page elsewhere, has to name a page of this node as `Referer`.
/// - Such a page could also have the browser watch the ring, in vain and for ever. That is refused where the browser says so.
/// - A name of the attacker's may lead to this node (DNS rebinding): then his page is of the same origin. So a name is taken only
///   where the ring, or the operator, knows it. Addresses and names without a point cannot be an attacker's.
/// - Monitoring uses whatever names its service discovery has. Health checks show nothing worth protecting and work under any
///   name. Metrics work under any name unless a browser asks.
package struct BrowserRules: Sendable {
    /// The origin whose pages may do all that a client may, as `https://board.example`; nil: there is none.
    package let origin: String?
    /// Names of this node besides those that the ring knows.
    package let hosts: [String]

    package init(origin: String? = nil, hosts: [String] = []) {
        self.origin = origin
        self.hosts = hosts
    }

    /// Whether browsers name a site so.
    package static func isOrigin(_ text: String) -> Bool {
        let authority = authority(text)
        return !authority.isEmpty && text.lowercased().hasSuffix("://" + authority)
    }

    /// The page that may read the answer.
    package func reader(of message: HTTPMessage) -> String? {
        guard let origin, message[.origin]?.lowercased() == origin.lowercased() else { return nil }
        return origin
    }

    /// - Parameter isKnown: whether the ring has a node of that name.
    package func check(
        _ request: HTTPRequest, of message: HTTPMessage, isKnown: (String) -> Bool
    ) throws(HTTPFault) {
        guard let host = request.host else {
            guard message.isVersion10 else { throw HTTPFault(.badRequest, "HTTP/1.1 needs the field Host") }
            return
        }
        let name = Self.name(in: host)
        guard
            Self.isSafe(name) || Self.isMonitoring(request, message) || isKnown(name)
                || hosts.contains(where: { $0.lowercased() == name })
        else {
            throw HTTPFault(
                .misdirectedRequest, "this node does not know itself as \"\(name)\": use its address, or start it with -http-host"
            )
        }
        guard !request.isChange || reader(of: message) != nil || isOwn(message, host) || isPageLogin(request, message) else {
            throw HTTPFault(
                .forbidden, "a page of another site asks for a change: nothing was done; -http-cors lets one site do so")
        }
        if case .node(let asked) = request.kind, asked.isWatching, reader(of: message) == nil, isForeign(message) {
            throw HTTPFault(.forbidden, "a page of another site cannot watch the ring; -http-cors lets one site do so")
        }
    }

    /// Whether no page of another site can have made it.
    private func isOwn(_ message: HTTPMessage, _ host: String) -> Bool {
        if let origin = message[.origin], Self.authority(origin) != host.lowercased() { return false }
        if let site = message[.fetchSite] { return site == "same-origin" || site == "none" }
        if message[.origin] != nil { return true }
        return !Self.hasBrowserAgent(message) || message[.referer].map(Self.authority) == host.lowercased()
    }

    /// True for the login of the node's own page. Behind a proxy that rewrites `Host`, `Origin` cannot show that. The page's header
    /// can: another site's page would need a preflight to send it. It does not rule out DNS rebinding through the proxy, so it
    /// admits only the login, which changes no data.
    private func isPageLogin(_ request: HTTPRequest, _ message: HTTPMessage) -> Bool {
        request.kind == .login && message[.requestedWith] == "torc" && !isForeign(message)
    }

    private static func isMonitoring(_ request: HTTPRequest, _ message: HTTPMessage) -> Bool {
        switch request.kind {
        case .node(.life), .node(.health): true
        case .options: message.isHealthCheck
        // Some browsers let a page replace `User-Agent`. A page can also replace `Accept-Language`, but it cannot remove it.
        case .node(.metrics):
            !hasBrowserAgent(message) && [.acceptLanguage, .origin, .referer, .fetchSite].allSatisfy { message[$0] == nil }
        default: false
        }
    }

    /// PowerShell and WinHTTP also call themselves Mozilla.
    private static func hasBrowserAgent(_ message: HTTPMessage) -> Bool {
        guard let agent = message[.userAgent]?.utf8, agent.starts(with: "Mozilla/".utf8) else { return false }
        func has(_ word: String) -> Bool { agent.indices.contains { agent[$0...].starts(with: word.utf8) } }
        return !has("PowerShell/") && !has("WinHttp.WinHttpRequest")
    }

    /// Whether the browser says that a page of another site asks.
    private func isForeign(_ message: HTTPMessage) -> Bool {
        message[.fetchSite].map { $0 != "same-origin" && $0 != "none" } ?? false
    }

    /// Host and port of a URL.
    private static func authority(_ url: String) -> String {
        let rest = url.utf8.drop { $0 != UInt8(ascii: ":") }
        guard rest.starts(with: "://".utf8) else { return "" }
        return String(decoding: rest.dropFirst(3).prefix { !"/?#".utf8.contains($0) }, as: UTF8.self).lowercased()
    }

    /// Without its port, in lower case.
    private static func name(in host: String) -> String {
        let isBracketed = host.utf8.first == UInt8(ascii: "[")
        let name = host.utf8.dropFirst(isBracketed ? 1 : 0).prefix { $0 != UInt8(ascii: isBracketed ? "]" : ":") }
        return String(decoding: name.dropLast(name.last == UInt8(ascii: ".") ? 1 : 0), as: UTF8.self).lowercased()
    }

    private static func isSafe(_ name: String) -> Bool {
        let (bytes, dot) = (name.utf8, UInt8(ascii: "."))
        return bytes.contains(UInt8(ascii: ":")) || !bytes.contains(dot) || name.hasSuffix(".localhost")
            || bytes.allSatisfy { (0x30...0x39).contains($0) || $0 == dot }
    }
}
