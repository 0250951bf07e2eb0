import TorcBase
import TorcModel
import TorcWire

/// The ring's users (`RingUsers`): how they are changed, and how everybody hears of it.
///
/// Invariants:
/// - Their entry is only ever replaced by who has read what is there.
/// - A node keeps the latest that it has heard of, also through a restart.
/// - A change is answered when the nodes in reach have it on their disks: else a loss of power could open their doors again.
/// - They are the first word on every link. So a node that is of the ring knows what the node knew that took it in, or what those knew
///   that it asked about its disk.
extension RingNode {
    package enum UsersEnd: Equatable, Sendable {
        /// The nodes in reach go by it.
        case done
        /// Nothing was changed; in words for an operator.
        case failed(String)
        /// It may be written, or may yet be.
        case unknown(String)
    }

    /// Is given the book that is there, and calls back with the next one, at once or later; nil: it stays as it is. It is called
    /// again where another node was quicker.
    package typealias UsersChange = (_ book: [UInt8]?, _ take: @escaping ([UInt8]?) -> Void) -> Void

    private static let userTriesMax = 32
    /// For a node that is heard, and whose disk is stuck.
    private static let savingTimeMax = Duration.seconds(3)

    package var users: RingUsers? { knownUsers.latest }

    /// Until then the ring may have other users than `users` says.
    package var knowsUsers: Bool { isInRing }

    // MARK: Hearing of them

    func introduceUsers(to node: NodeID) {
        findOutdated()
        if let users, !replicator.has(.joinWithoutUsers) { tell(.known(users), to: node) }
    }

    func take(_ word: UsersMessage, from node: NodeID) {
        switch word {
        case .changed(let heard): adopt(heard, isLate: false)
        case .known(let heard):
            knownUsers.numbers[node] = heard.number
            adopt(heard, isLate: true)
        case .number(let number):
            knownUsers.numbers[node] = number
            let own = users?.number ?? 0
            if let users, own > number { tell(.known(users), to: node) }
            if own < number, areUsersSaved { tell(.number(own), to: node) }
        }
    }

    /// - Returns: whether they are news.
    @discardableResult
    private func adopt(_ new: RingUsers, isLate: Bool) -> Bool {
        guard new.supersedes(users) else { return false }
        (knownUsers.latest, knownUsers.areUnsaved, knownUsers.seenVersion) = (new, true, nil)
        if isInRing { isRingDirty = true }
        findOutdated()
        onUsers(isLate)
        return true
    }

    private func spread(_ new: RingUsers) {
        if adopt(new, isLate: false) { tellAll(.changed(new)) }
    }

    private func tellAll(_ word: UsersMessage) {
        for node in linkedPeers { tell(word, to: node) }
    }

    private func tell(_ word: UsersMessage, to node: NodeID) {
        if features(of: node).contains(.users) { send(.users(word), to: node) }
    }

    private func findOutdated() {
        guard users != nil else { return }
        let outdated = linkedNodes.filter { !features(of: $0).contains(.users) }
        for node in outdated where !knownUsers.outdated.contains(node) {
            host.note(.error("\(node) is of an earlier release, which knows no users: it is shut out. Stop or upgrade it"))
        }
        knownUsers.outdated = outdated
    }

    /// Once a second their slot's primary looks for a change whose author did not live to tell, and for what a repair has set back.
    func watchUsers() {
        guard now >= knownUsers.nextCheck, replicator.configurations.slots.contains(RingUsers.slot) else { return }
        knownUsers.nextCheck = now + .seconds(1)
        guard knowsUsers, !knownUsers.isMending, replicator.replica(RingUsers.slot).leadership?.phase == .open else { return }
        let entry = try? store.entry(in: RingUsers.slot, key: RingUsers.name)
        if let entry, entry.version == knownUsers.seenVersion { return }
        guard replicator.integrity.verifyRecord(RingUsers.name, in: RingUsers.slot) else { return }
        let found = entry.flatMap { try? RingUsers(entry: $0.value) }
        if let found { spread(found) }
        guard found != users else { return knownUsers.seenVersion = entry?.version }
        knownUsers.isMending = true
        changeUsers({ $1(nil) }) { [unowned self] _ in knownUsers.isMending = false }
    }

    // MARK: Keeping them

    private var areUsersSaved: Bool { !knownUsers.areUnsaved && knownUsers.saving == nil }
    var areUsersJustSaved: Bool { knownUsers.saving.map { store.durable >= $0 } ?? false }

    /// At the end of a turn. The number that it tells also makes those ask whom the change's author does not reach.
    func settleUsers() {
        if areUsersJustSaved {
            knownUsers.saving = nil
            if areUsersSaved, let users { tellAll(.number(users.number)) }
        }
        while let first = knownUsers.waiting.first, now >= first.until || areKeptByAll(first.number) {
            knownUsers.waiting.removeFirst().take(.done)
        }
    }

    private func areKeptByAll(_ number: UInt64) -> Bool {
        func isInReach(_ node: NodeID) -> Bool {
            silence(of: node).map { $0 < settings.replication.failoverAfter } ?? true
        }
        return areUsersSaved && linkedPeers.allSatisfy { knownUsers.numbers[$0] ?? 0 >= number || !isInReach($0) }
    }

    private func answerWhenKept(_ take: @escaping (UsersEnd) -> Void) {
        guard let users, !areKeptByAll(users.number) else { return take(.done) }
        knownUsers.waiting.append((users.number, now + Self.savingTimeMax, take))
    }

    // MARK: Changing them

    package func changeUsers(_ change: @escaping UsersChange, _ take: @escaping (UsersEnd) -> Void) {
        guard knowsUsers else { return take(.failed("this node is in no ring yet")) }
        changeUsers(change, triesLeft: Self.userTriesMax, take)
    }

    private func changeUsers(_ change: @escaping UsersChange, triesLeft: Int, _ take: @escaping (UsersEnd) -> Void) {
        if let obstacle = obstacleToUsers { return take(.failed(obstacle)) }
        coordinator.ask(.get, of: RingUsers.name) { [unowned self] outcome in
            var (found, condition) = (RingUsers?.none, Expectation.absent)
            switch outcome {
            case .found(let entry): (found, condition) = (try? RingUsers(entry: entry.value), .version(entry.version))
            case .notFound: break
            default: return take(.failed(outcome.reason))
            }
            if let found { spread(found) }
            let base = users
            change(base?.book) { [unowned self, found, condition] book in
                let next = book.flatMap { $0 == base?.book ? nil : RingUsers($0, after: base) } ?? base
                guard let next, next != found else { return answerWhenKept(take) }
                write(next, if: condition, take) { [unowned self] in
                    guard triesLeft > 1 else { return take(.failed("others change them at the same time")) }
                    changeUsers(change, triesLeft: triesLeft - 1, take)
                }
            }
        }
    }

    private func write(
        _ next: RingUsers, if condition: Expectation, _ take: @escaping (UsersEnd) -> Void, onConflict: @escaping () -> Void
    ) {
        if let obstacle = obstacleToUsers { return take(.failed(obstacle)) }
        guard next.book.count <= RingUsers.bookBytesMax else {
            return take(.failed("all users together may take \(RingUsers.bookBytesMax) bytes"))
        }
        let write = Write(.set(next.entry), if: replicator.has(.changeUsersBlindly) ? .any : condition, for: .forever)
        coordinator.ask(.write(write), of: RingUsers.name) { [unowned self] outcome in
            switch outcome {
            case .written:
                spread(next)
                answerWhenKept(take)
            case .conflict: onConflict()
            case .unknown(let reason): take(.unknown(reason))
            default: take(.failed(outcome.reason))
            }
        }
    }

    /// A member that is away, or knows no users, would go on letting everybody in. Once there are users, the handshake keeps earlier
    /// releases out.
    private var obstacleToUsers: String? { users == nil ? obstacle(to: .two, orAway: true) : nil }
}
