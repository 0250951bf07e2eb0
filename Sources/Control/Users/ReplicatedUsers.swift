import TorcAdmin
import TorcBase
import TorcInterface
import TorcModel
import TorcRequests
import TorcWire

/// This node's copy of the ring's users (`RingUsers`), and the protocol that changes and spreads them.
///
/// Invariants:
/// - Their record is only replaced by compare-and-set.
/// - A node keeps the latest users that it has seen, also across a restart.
/// - A change is answered once the reachable nodes have it on disk, so a power failure cannot restore a revoked password.
/// - They are the first message on every link, so a node has them before it enters the ring.
package final class ReplicatedUsers {
    package typealias Change = UserStore.Change
    package typealias Completion = (UserChangeResult) -> Void

    private static let triesMax: Int = 32
    /// Bounds the wait for a reachable node whose disk is stuck.
    private static let savingTimeMax: Duration = .seconds(3)

    package private(set) var latest: RingUsers?
    /// True if the node must sync `latest` at the end of this turn.
    package private(set) var areUnsaved: Bool = false
    /// The batch that holds `latest`, until it is durable.
    private var saving: UInt64?
    /// The number that each peer has reported.
    private var numbers: NodeTable<UInt64> = NodeTable()
    /// Written changes that wait for the peers' disks.
    private var waiting: [(number: UInt64, until: Instant, completion: Completion)] = []
    /// The version of the record that this node, as its leader, found equal to `latest`.
    private var seenVersion: Version?
    private var nextCheck: Instant = .zero
    private var isRewriting: Bool = false

    private unowned let local: any LocalNode
    private let records: any SystemRecords
    private let silenceMax: Duration
    private let onChange: (_ isLate: Bool) -> Void

    /// - Parameter silenceMax: a peer that is silent for this long is not waited for.
    package init(
        _ local: any LocalNode, records: any SystemRecords, silenceMax: Duration,
        onChange: @escaping (_ isLate: Bool) -> Void
    ) {
        (self.local, self.records, self.silenceMax, self.onChange) = (local, records, silenceMax, onChange)
    }

    /// Starts over with what the disk holds. Only before the node enters a ring.
    package func reset(to users: RingUsers?) {
        assert(waiting.isEmpty && saving == nil)
        (latest, areUnsaved, numbers, seenVersion, nextCheck) = (users, false, NodeTable(), nil, .zero)
    }

    // MARK: Spreading

    package var knownPeers: [NodeID] { numbers.sortedNodes }

    package func forget(_ peer: NodeID) { numbers[peer] = nil }

    package func onLinkOpened(with node: NodeID) {
        if let latest, !local.has(.joinWithoutUsers) { local.send(.users(.known(latest)), to: node) }
    }

    package func onMessage(_ message: UsersMessage, from node: NodeID) {
        switch message {
        case .changed(let users): adopt(users, isLate: false)
        case .known(let users):
            numbers[node] = users.number
            adopt(users, isLate: true)
        case .number(let number):
            numbers[node] = number
            let own: UInt64 = latest?.number ?? 0
            if let latest, own > number { local.send(.users(.known(latest)), to: node) }
            if own < number, areSaved { local.send(.users(.number(own)), to: node) }
        }
    }

    /// - Returns: true if they are new.
    @discardableResult
    private func adopt(_ new: RingUsers, isLate: Bool) -> Bool {
        guard new.supersedes(latest) else { return false }
        (latest, areUnsaved, seenVersion) = (new, true, nil)
        onChange(isLate)
        return true
    }

    private func spread(_ new: RingUsers) {
        if adopt(new, isLate: false) { broadcast(.changed(new)) }
    }

    private func broadcast(_ message: UsersMessage) {
        for node in local.linkedPeers { local.send(.users(message), to: node) }
    }

    /// Once a second, the record's leader spreads a change whose author has died, and rewrites a record that REPAIR has set back.
    package func onTick() {
        guard local.now >= nextCheck, records.isConfigured(RingUsers.slot) else { return }
        nextCheck = local.now + .seconds(1)
        guard local.isInRing, !isRewriting, records.leads(RingUsers.slot) else { return }
        let entry: Entry? = records.localEntry(RingUsers.name, in: RingUsers.slot)
        if let entry, entry.version == seenVersion { return }
        guard records.verify(RingUsers.name, in: RingUsers.slot) else { return }
        let found: RingUsers? = entry.flatMap { try? RingUsers(entry: $0.value) }
        if let found { spread(found) }
        guard found != latest else { return seenVersion = entry?.version }
        isRewriting = true
        change({ $1(nil) }) { [unowned self] _ in isRewriting = false }
    }

    /// Reads the users from their record, since this node may have missed a change. Calls `completion` even if that fails.
    package func refresh(then completion: @escaping () -> Void) {
        records.submit(.get, on: RingUsers.name) { [unowned self] outcome in
            if case .found(let entry) = outcome, let users = try? RingUsers(entry: entry.value) { adopt(users, isLate: true) }
            completion()
        }
    }

    // MARK: Saving

    private var areSaved: Bool { !areUnsaved && saving == nil }
    package var areJustSaved: Bool { saving.map(records.isDurable) ?? false }
    package var isIdle: Bool { saving == nil && waiting.isEmpty }

    package func onWritten(in batch: UInt64) {
        guard areUnsaved else { return }
        (areUnsaved, saving) = (false, batch)
        local.requestEndOfTurn()
    }

    package func endTurn() {
        if areJustSaved {
            saving = nil
            // The number also prompts peers that the change's author cannot reach.
            if areSaved, let latest { broadcast(.number(latest.number)) }
        }
        while let first = waiting.first, local.now >= first.until || isSavedEverywhere(first.number) {
            waiting.removeFirst().completion(.done)
        }
    }

    private func isSavedEverywhere(_ number: UInt64) -> Bool {
        func isReachable(_ node: NodeID) -> Bool { local.silence(of: node).map { $0 < silenceMax } ?? true }
        return areSaved && local.linkedPeers.allSatisfy { numbers[$0] ?? 0 >= number || !isReachable($0) }
    }

    private func completeWhenSaved(_ completion: @escaping Completion) {
        guard let latest, !isSavedEverywhere(latest.number) else { return completion(.done) }
        waiting.append((latest.number, local.now + Self.savingTimeMax, completion))
        local.requestEndOfTurn()
    }

    // MARK: Changing

    package func change(_ change: @escaping Change, _ completion: @escaping Completion) {
        guard local.isInRing else { return completion(.failed("this node is in no ring yet")) }
        attempt(change, triesLeft: Self.triesMax, completion)
    }

    private func attempt(_ change: @escaping Change, triesLeft: Int, _ completion: @escaping Completion) {
        if let obstacle { return completion(.failed(obstacle)) }
        records.submit(.get, on: RingUsers.name) { [unowned self] outcome in
            var (found, condition): (RingUsers?, Expectation) = (nil, .absent)
            switch outcome {
            case .found(let entry): (found, condition) = (try? RingUsers(entry: entry.value), .version(entry.version))
            case .notFound: break
            default: return completion(.failed(outcome.reason))
            }
            if let found { spread(found) }
            let base: RingUsers? = latest
            change(base?.book) { [unowned self, found, condition] book in
                let next: RingUsers? = book.flatMap { $0 == base?.book ? nil : RingUsers($0, after: base) } ?? base
                guard let next, next != found else { return completeWhenSaved(completion) }
                write(next, if: condition, completion) { [unowned self] in
                    guard triesLeft > 1 else { return completion(.failed("others change them at the same time")) }
                    attempt(change, triesLeft: triesLeft - 1, completion)
                }
            }
        }
    }

    private func write(
        _ next: RingUsers, if condition: Expectation, _ completion: @escaping Completion, onConflict: @escaping () -> Void
    ) {
        if let obstacle { return completion(.failed(obstacle)) }
        guard next.book.count <= RingUsers.bookBytesMax else {
            return completion(.failed("all users together may take \(RingUsers.bookBytesMax) bytes"))
        }
        let write: Write = Write(.set(next.entry), if: local.has(.changeUsersBlindly) ? .any : condition, for: .forever)
        records.submit(.write(write), on: RingUsers.name) { [unowned self] outcome in
            switch outcome {
            case .written:
                spread(next)
                completeWhenSaved(completion)
            case .conflict: onConflict()
            case .unknown(let reason): completion(.unknown(reason))
            default: completion(.failed(outcome.reason))
            }
        }
    }

    /// The first users need every member: one that is away would keep letting everybody in.
    private var obstacle: String? {
        guard latest == nil else { return nil }
        let members: [NodeID] = local.ring.records.filter { $0.status != .down && $0.status != .gone }.map(\.node)
        let away: [NodeID] = members.filter { $0 != local.me && !local.isLinked($0) }
        guard !away.isEmpty else { return nil }
        let (verb, object): (String, String) = away.count == 1 ? ("is", "it") : ("are", "them")
        return "\(away.map(\.text).joined(separator: ", ")) \(verb) away: start or forget \(object) first"
    }
}
