import TorcProtocol
import TorcRedis

/// Authenticates a request. The connection is blocked meanwhile.
extension HTTPConversation {
    func obey(_ rights: Rights?) -> Bool {
        usual = nil
        return gate.obey(rights) || !isBlocked || isLoggingIn
    }

    func identify(_ message: HTTPMessage, _ goOn: @escaping (Denial?) -> Void) {
        isLoggingIn = true
        gate.identify(message) { [self] failure in
            isLoggingIn = false
            goOn(failure)
            clients.connection(at: place)?.onAnswer()
        }
    }

    /// Authenticates a request by its headers, before a large body is read.
    /// - Returns: true if a login was needed.
    @discardableResult
    func identifyBeforeBody(_ goOn: @escaping () -> Void = {}) -> Bool {
        guard let head = reader.head, !gate.knows(head) else {
            goOn()
            return false
        }
        identify(head) { [self] failure in
            guard let failure else { return goOn() }
            sayFirst(HTTPResponse(HTTPFault(failure), to: head), HTTPExchange(head, reader: http.rules.reader(of: head)))
        }
        return true
    }
}
