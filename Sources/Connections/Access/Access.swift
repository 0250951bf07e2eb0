import TorcCrypto
import TorcRedis
import TorcUV

/// Tracks the user and the permissions of each connection.
///
/// Invariant: each conversation has the rights that `book` gives its connection's login, from before its first byte is read. They
/// are handed to it (`Conversation.obey`) whenever either changes, so no request looks a user up.
package final class Access {
    private static let tickInterval = Duration.milliseconds(50)
    /// How long a starting node holds clients while it learns the ring's users, in milliseconds. That usually takes only a
    /// moment.
    private static let startPatience: UInt64 = 2_000

    package unowned let clients: Clients
    package private(set) var book = UserBook(tokenKey: Crypto.randomBytes(UserBook.tokenKeyBytes))
    /// Whether `book` is the ring's.
    package private(set) var isKnown = true
    /// True if users have ever been configured.
    package private(set) var hasUsers = false
    private(set) var hasPasswords = false
    /// True if nobody can administer the ring without a password.
    package private(set) var isProtected: Bool = false
    /// Whether a default user without a password is for clients on this machine only, as in Redis's protected mode.
    package var isForLoopbackWhileOpen = false
    /// True in a standby ring, where no user may write. Connections that wait for a write, such as BLPOP, are closed.
    package var isReadOnly: Bool = false {
        didSet { if isReadOnly != oldValue { reviewAll(isLate: false) } }
    }
    /// Nil before the node has started.
    package var keeper: UserKeeper?
    package var log = DenialLog()
    package var guests = Guests()
    /// Called when `book` or `isKnown` may have changed.
    package var onChange: () -> Void = {}
    let queue: LoginQueue
    /// A random key, which makes the fingerprints in `queue` useless outside this process.
    let fingerprintKey = Crypto.randomBytes(32)
    /// The latest login attempt of each connection.
    package var tries: [Int: LoginQueue.Try] = [:]
    private var held: [ClientConnection] = []
    private var holdsUntil: UInt64?
    private var timer: Timer?

    package init(_ clients: Clients) {
        self.clients = clients
        queue = LoginQueue { [loop = clients.loop] in loop.turnTime }
        timer = Timer(clients.loop) { [unowned self] in onTick() }
    }

    package func close() {
        timer?.close()
        for open in tries.values { open.cancel() }
        (timer, held, keeper, onChange) = (nil, [], nil, {})
    }

    // MARK: Connections

    /// Resets the connection to the default user if that needs no password, and otherwise to unauthenticated.
    package func logOut(_ connection: ClientConnection) { set(admits(.anonymous, connection) ? .anonymous : nil, of: connection) }

    func admits(_ login: Login, _ connection: ClientConnection) -> Bool {
        guard book[login.user]?.admits(login.proof) == true else { return false }
        return !isForLoopbackWhileOpen || login != .anonymous || connection.remoteAddress?.isLoopback == true
    }

    /// - Returns: true if the connection's running requests are still allowed.
    @discardableResult
    package func set(_ login: Login?, of connection: ClientConnection) -> Bool {
        connection.login = login
        guard let login, let user = book[login.user] else {
            guests.add(connection.place, at: clients.loop.turnTime)
            wake()
            return connection.conversation.obey(!isKnown ? .ofEarlyGuest : book.isOpen ? .ofStranger : .ofGuest)
        }
        guests.remove(connection.place)
        return connection.conversation.obey(!isKnown ? .ofEarlyUser : isReadOnly ? Rights.readOnly(user.rights) : user.rights)
    }

    /// Holds a new connection until the users are known, and returns true if so. HTTP is never held, since it may be a health
    /// check.
    package func holds(_ connection: ClientConnection) -> Bool {
        guard !isKnown, connection.conversation.speaks != .http else { return false }
        let until = holdsUntil ?? clients.loop.turnTime + Self.startPatience
        holdsUntil = until
        guard clients.loop.turnTime < until else { return false }
        held.append(connection)
        wake()
        return true
    }

    package func remove(_ place: Int) {
        guests.remove(place)
        tries.removeValue(forKey: place)?.cancel()
    }

    /// Closes the connection that has been here longest without logging in.
    /// - Returns: whether there was one.
    package func makeRoom() -> Bool {
        guard let place = guests.oldest else { return false }
        guests.remove(place)
        clients.connection(at: place)?.drop()
        return true
    }

    package func note(_ denial: Denial, in context: DenialLog.Context = .toplevel, at place: Int, user: [UInt8]? = nil) {
        guard denial.isLogged, let connection = clients.connection(at: place) else { return }
        let client = clients.redisServer.description(of: connection)
        log.add(
            denial, in: context, user: user ?? connection.user, client: client, at: clients.loop.turnTime,
            wallTime: clients.loop.walltime)
    }

    // MARK: Changes

    /// - Parameters:
    ///   - new: nil if the ring has no users.
    ///   - isLate: true if this node may have accepted logins that the ring had already revoked.
    package func follow(_ new: UserBook?, isKnown: Bool, isLate: Bool) {
        book = new ?? UserBook(tokenKey: book.tokenKey)
        (self.isKnown, hasUsers, hasPasswords) = (isKnown, new != nil, book.hasPasswords)
        isProtected = book.administrators.allSatisfy(\.needsPassword)
        reviewAll(isLate: isLate)
        if isKnown { release() }
        onChange()
    }

    private func reviewAll(isLate: Bool) {
        for connection in Array(clients.connections) where connection.isOpen { review(connection, isLate: isLate) }
    }

    /// As in Redis, a login survives a password change and `off`. HTTP is the exception, since each request logs in.
    private func review(_ connection: ClientConnection, isLate: Bool) {
        guard let login = connection.login else { return logOut(connection) }
        let isHTTP = connection.conversation.speaks == .http
        let stays = isLate || isHTTP ? admits(login, connection) : book[login.user] != nil
        let mayGoOn = set(stays ? login : nil, of: connection)
        guard !mayGoOn || !stays && !isHTTP && connection.hasLoggedIn else { return }
        // A client that removes its own user still gets the reply.
        if connection.conversation.isChangingUsers { connection.end() } else { connection.close() }
    }

    // MARK: Time

    package func wake() {
        if timer?.isStarted == false { timer?.start(after: Self.tickInterval, every: Self.tickInterval) }
    }

    private func onTick() {
        let now = clients.loop.turnTime
        queue.onTick()
        if now >= holdsUntil ?? 0 { release() }
        for place in guests.overdue(at: now) { clients.connection(at: place)?.drop() }
        if queue.isIdle, guests.isEmpty, held.isEmpty { timer?.stop() }
    }

    private func release() {
        for connection in held { clients.goOnNextTurn(connection) }
        held = []
    }
}
