import TorcConnections
import TorcRedis

extension TorcNode {
    /// Whether a client is served without a password; nil: the ring's users are not known yet.
    var isOpenToEverybody: Bool? { clients.access.isKnown ? clients.access.book.isOpen : nil }

    func wireUsers() {
        clients.access.isForLoopbackWhileOpen = !options.insecure
        clients.access.keeper = UserKeeper(ringNode, clients.access)
    }

    func usePasswordFile() throws(StartError) {
        guard let password = options.password else { return }
        guard clients.access.keeper?.use(filePassword: password, resets: options.resetsUsers) == true else {
            throw StartError("-password-file: there is not enough memory to hash the password")
        }
    }
}
