import TorcModel

/// What a client asks for over HTTP.
package struct HTTPRequest: Equatable, Sendable {
    package enum Kind: Equatable, Sendable {
        case key(HTTPKeyRequest)
        case keys(HTTPKeysPage)
        case command(HTTPCommandRequest)
        case collection(HTTPCollectionPage)
        case node(HTTPNodeRequest)
        /// A token for the password that the request has.
        case login
        /// Which methods there are.
        case options
        /// What can be asked for, for who looks.
        case help
        /// The same for a browser: a page that shows the ring.
        case board
    }

    package let kind: Kind
    /// Whether it may change anything.
    package let isChange: Bool
    /// The server that the client means to speak to, with the port where it named one.
    package let host: String?

    package init(_ message: HTTPMessage, layout: DatabaseLayout = .sharded) throws(HTTPFault) {
        guard message.method != "OPTIONS" else {
            kind = .options
            isChange = false
            host = message[.host]
            return
        }
        let target = try HTTPTarget(message.target, layout: layout)
        host = target.authority ?? message[.host]
        kind = try Self.kind(of: message, target)
        isChange = kind.isChange
    }

    private static func kind(of message: HTTPMessage, _ target: HTTPTarget) throws(HTTPFault) -> Kind {
        let keys = "/kv/"
        if target.path.starts(with: keys.utf8), target.path.count > keys.utf8.count {
            return .key(try HTTPKeyRequest(message, key: target.path.dropFirst(keys.utf8.count), target))
        }
        switch String(decoding: target.path, as: UTF8.self) {
        case "/get": return .key(try HTTPKeyRequest(plain: "get", message, target))
        case "/set": return .key(try HTTPKeyRequest(plain: "set", message, target))
        case "/delete": return .key(try HTTPKeyRequest(plain: "delete", message, target))
        case "/kv", "/kv/":
            try message.mustRead()
            return .keys(try HTTPKeysPage(target))
        case "/", "":
            try message.mustRead()
            return message[.accept]?.contains("text/html") == true ? .board : .help
        case "/help":
            try message.mustRead()
            return .help
        case "/login":
            try message.mustPost()
            _ = try HTTPQuery(target, known: [])
            return .login
        case "/command": return .command(try HTTPCommandRequest(message, target))
        case _ where target.path.starts(with: HTTPCollectionPage.path.utf8):
            try message.mustRead()
            return .collection(try HTTPCollectionPage(target))
        case let path:
            if let request = try HTTPNodeRequest(message, path: path, target) { return .node(request) }
            throw HTTPFault(.notFound, "there is nothing under this path; / says what there is")
        }
    }
}

extension HTTPRequest.Kind {
    fileprivate var isChange: Bool {
        switch self {
        case .key(let request): request.operation.isWrite
        case .node(let request): request.isChange
        case .command, .login: true
        case .keys, .collection, .options, .help, .board: false
        }
    }
}
