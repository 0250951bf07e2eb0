import TorcBase
import TorcCrypto
import TorcRedis
import TorcUV

/// Logging in, in any protocol.
extension Access {
    /// Logs the connection in as that user. After a denial it keeps its previous login.
    /// - Parameter take: is called at once or later, unless the connection has closed.
    package func logIn(at place: Int, as name: [UInt8], _ password: [UInt8], _ take: @escaping (Denial?) -> Void) {
        guard let connection = clients.connection(at: place), connection.isOpen else { return }
        // A truncated name is still too long to match any user.
        let name = Array(name.prefix(User.nameBytesMax + 1))
        let user = book[name].flatMap { $0.isOn ? $0 : nil }
        guard hasPasswords, user?.needsPassword != false else { return take(admit(Login(user: name, proof: nil), connection)) }
        let (digest, work) = (Crypto.sha256(password), Work(clients.loop))
        // Like a password that cannot be hashed now: the client may try again.
        guard let fingerprint = try? fingerprint(of: digest, name, user?.passwords ?? []) else {
            return take(Denial(.tooManyLogins))
        }
        let new = LoginQueue.Try(
            fingerprint: fingerprint,
            hash: { work.run({ ScryptHasher().verdict(on: digest, of: user) }, done: $0) },
            take: { [unowned self] verdict in
                tries[place] = nil
                guard connection.isOpen else { return }
                // The hashes have changed meanwhile, for example when the ring's replaced that of `-password-file`, which has
                // another salt.
                if let user, book[name]?.passwords != user.passwords { return logIn(at: place, as: name, password, take) }
                switch verdict {
                case .right(let proof): take(admit(Login(user: name, proof: proof), connection))
                case .wrong: take(refuse(name, at: place))
                case .busy: take(Denial(.tooManyLogins))
                }
            })
        tries[place] = new
        queue.add(new, source: connection.remoteAddress?.networkHash ?? 0, user: name)
        wake()
    }

    /// Checks a password against those of all administrators, under the same limits as a login.
    package func checkAdministrator(_ password: [UInt8], from address: SocketAddress?, _ take: @escaping (Bool) -> Void) {
        let (users, digest, work): ([User], [UInt8], Work) = (book.administrators, Crypto.sha256(password), Work(clients.loop))
        // No user has such a name.
        let name: [UInt8] = Array("all administrators".utf8)
        guard let fingerprint = try? fingerprint(of: digest, name, users.flatMap(\.passwords)) else { return take(false) }
        let new: LoginQueue.Try = LoginQueue.Try(
            fingerprint: fingerprint,
            hash: {
                work.run(
                    { users.lazy.map { ScryptHasher().verdict(on: digest, of: $0) }.first { $0 != .wrong } ?? .wrong }, done: $0)
            },
            take: { [unowned self] verdict in
                guard case .right(let proof) = verdict else { return take(false) }
                take(book.administrators.contains { $0.admits(proof) })
            })
        queue.add(new, source: address?.networkHash ?? 0, user: name)
        wake()
    }

    /// A token bypasses the queue, since a signature cannot be guessed.
    package func logIn(_ connection: ClientConnection, with token: LoginToken, at seconds: UInt64) -> Denial? {
        guard let login = token.login(in: book, at: seconds) else { return refuse(token.user, at: connection.place) }
        return admit(login, connection)
    }

    /// The user may have changed while the password was hashed.
    private func admit(_ login: Login, _ connection: ClientConnection) -> Denial? {
        guard admits(login, connection) else { return refuse(login.user, at: connection.place) }
        set(login, of: connection)
        connection.hasLoggedIn = true
        return nil
    }

    private func refuse(_ name: [UInt8], at place: Int) -> Denial {
        if isKnown, book.isOpen, name == User.defaultName, clients.connection(at: place).map({ admits(.anonymous, $0) }) == false
        {
            return Denial(.stranger)
        }
        let denial = Denial(isKnown ? .wrongPassword : .tooEarly, "AUTH".utf8)
        note(denial, at: place, user: name)
        return denial
    }

    /// Includes the user's password hashes, so that changing them invalidates the cached verdicts.
    private func fingerprint(of digest: [UInt8], _ name: [UInt8], _ passwords: [PasswordHash]) throws(CryptoError) -> [UInt8] {
        var writer = ByteWriter()
        for part in [digest, name] + passwords.map({ $0.salt + $0.hash }) { writer.write(part) }
        return try Crypto.hmac(writer.bytes, key: fingerprintKey)
    }
}
