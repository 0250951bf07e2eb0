import TorcProtocol
import TorcRedis

/// Finding out whose a request is; nothing else is taken up meanwhile.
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

    /// A large body is read only from who has logged in by the head before it.
    /// - Returns: whether that had to be found out.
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
