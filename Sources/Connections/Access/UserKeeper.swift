import TorcAdmin
import TorcBase
import TorcInterface
import TorcRedis

/// Connects the ring's users to `Access`: follows their changes, submits edits, and applies `-password-file`.
///
/// Invariants:
/// - A node with a password file is never open. If the ring's default user needs no password, this node requires the file's, and
///   tries to store it in the ring.
/// - One change is under way at a time, so they take one thread at the most, and do not undo each other's compare-and-set.
package final class UserKeeper {
    /// Runs off the loop, possibly several times. Returns a number for the reply.
    package typealias Edit = @Sendable (inout UserBook) throws(RedisFault) -> Int
    package typealias Taker = (Result<Int, RedisFault>) -> Void

    private static let waitingMax = 1_024

    private unowned let ring: any UserStore
    private unowned let access: Access
    private var file: (digest: [UInt8], hash: PasswordHash)?
    /// True while `-reset-users` has not been applied to the ring.
    private var resets = false
    /// True if the file's password has yet to be stored in the ring.
    private var owes = false
    private var nextOffer = Instant.zero
    private var lastComplaint: RedisFault?
    private var hasComparedFile = false
    /// The first is under way.
    private var edits: [(edit: Edit, take: Taker)] = []

    package init(_ ring: any UserStore, _ access: Access) {
        (self.ring, self.access) = (ring, access)
        ring.onUsers = { [unowned access] in access.keeper?.follow(isLate: $0) }
        follow(isLate: true)
    }

    /// At the start, before clients are served.
    /// - Returns: false if there is not enough memory to hash the password.
    package func use(filePassword password: [UInt8], resets: Bool) -> Bool {
        let hasher = ScryptHasher()
        let digest = hasher.digest(of: password)
        guard let hash = hasher.hash(of: digest, salt: hasher.newSalt()) else { return false }
        (file, self.resets) = ((digest, hash), resets)
        follow(isLate: true)
        return true
    }

    private func follow(isLate: Bool) {
        var book = ring.users.map(read)
        owes = file != nil && (resets || book?.isOpen != false)
        if owes, let file {
            book = book ?? UserBook(tokenKey: access.book.tokenKey)
            book?.protect(with: file.hash, resets: resets)
        }
        access.follow(book, isKnown: ring.knowsUsers, isLate: isLate)
    }

    private func read(_ users: RingUsers) -> UserBook {
        if let book = try? UserBook(users.book, after: access.book) { return book }
        ring.note(.error("the ring's users are of a later release, so this node lets nobody in: upgrade it"))
        return UserBook(tokenKey: access.book.tokenKey, isOpen: false)
    }

    // MARK: The password file

    package func onTick() {
        guard let file, ring.knowsUsers else { return }
        guard owes else { return compareFile(file.digest) }
        guard edits.isEmpty, ring.now >= nextOffer else { return }
        nextOffer = ring.now + .seconds(1)
        change({ _ in 0 }) { [unowned self] in
            guard case .failure(let fault) = $0, fault != lastComplaint, ring.isReady else { return }
            lastComplaint = fault
            ring.note(.warning("the password of -password-file holds at this node only so far: \(fault.message.text)"))
        }
    }

    private func compareFile(_ digest: [UInt8]) {
        guard !hasComparedFile else { return }
        hasComparedFile = true
        let user = access.book[User.defaultName]
        ring.compute({ ScryptHasher().verdict(on: digest, of: user) }) { [self] verdict in
            guard verdict == .wrong, user?.isOn == true else { return }
            ring.note(
                .warning(
                    "-password-file is not used: the ring's default user has another password. CONFIG SET requirepass changes "
                        + "that; if it is lost, start one node once with -reset-users"))
        }
    }

    // MARK: Changes

    /// Calls `take` once the reachable nodes have applied the change.
    package func change(_ edit: @escaping Edit, _ take: @escaping Taker) {
        guard edits.count < Self.waitingMax else {
            return take(.failure(RedisFault("TRYAGAIN \(edits.count) changes of users wait at this node; nothing was changed")))
        }
        edits.append((edit, take))
        if edits.count == 1 { beginNext() }
    }

    private func beginNext() {
        guard let edit = edits.first?.edit else { return }
        let draft = UsersDraft(present: access.book, filePassword: file?.hash, resets: resets)
        var result = Result<Int, RedisFault>.success(0)
        access.clients.willHandOver()
        ring.changeUsers({ [self] stored, write in
            ring.compute({ draft.applying(edit, to: stored) }) {
                result = $0.map(\.reply)
                write(try? $0.get().book)
            }
        }) { [self] end in
            switch end {
            case .done: if case .success = result { endReset() }
            case .failed(let reason): result = .failure(RedisFault("ERR the ring's users: \(reason); nothing was changed"))
            case .unknown(let reason): result = .failure(RedisFault(.unknown("\(reason); ACL LIST shows whether it was done")))
            }
            edits[0].take(result)
            edits.removeFirst()
            beginNext()
        }
    }

    private func endReset() {
        guard resets else { return }
        resets = false
        ring.note(
            .warning("-reset-users: the ring's default user has all rights and the password of -password-file; drop the flag now")
        )
        follow(isLate: false)
    }
}
