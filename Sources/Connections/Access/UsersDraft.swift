import TorcRedis

/// The part of a change of users that runs beside the loop, since it may hash passwords.
struct UsersDraft: Sendable {
    /// The users as this node knows them.
    let present: UserBook
    let filePassword: PasswordHash?
    let resets: Bool

    /// - Parameter stored: the ring's encoded users, or nil if it has none.
    /// - Returns: the new encoding, or nil if nothing has changed.
    func applying(_ edit: UserKeeper.Edit, to stored: [UInt8]?) -> Result<(book: [UInt8]?, reply: Int), RedisFault> {
        Result { () throws(RedisFault) in
            let before = stored ?? UserBook(tokenKey: present.tokenKey).bytes
            guard var book = try? UserBook(before, after: present) else {
                throw RedisFault("ERR the ring's users are of a later release: upgrade this node")
            }
            if let filePassword { book.protect(with: filePassword, resets: resets) }
            let reply = try edit(&book)
            guard filePassword == nil || !book.isOpen else {
                throw RedisFault("ERR the default user needs a password while nodes run with -password-file; nothing was changed")
            }
            let after = book.bytes
            return (after == before ? nil : after, reply)
        }
    }
}
