import TorcBase
import TorcModel
import TorcWire

/// Makes the first ring of nodes that are started with one list of addresses, each node's own among them: exactly one of
/// them founds it, and the others join.
///
/// A node founds only where each address of its list has led to somebody, one of them to itself and another to somebody else,
/// where none of those is of a ring, and where all of them have promised to leave it to this node. They promise that only
/// where all of their own lists answer without a ring, too, and the asker is on them. So one that is missing on any list is
/// waited for: it may have the ring. And none of them may know anybody whom this node does not know.
///
/// **Of nodes that belong together never two found**, whatever is late, lost or started again:
/// - somebody who has promised it to both knows both, and so each of them knows the other and has asked for its promise;
/// - who promises gives up what it was promised itself, and asks anew when the promise is over; so does who asks for no promise
///   any more, since the others then take theirs back;
/// - so of two promises between them the later one alone counts, and who has founded promises nothing.
///
/// The node with the lowest id is left to do it, so that they agree soon.
package struct Founding {
    /// How long a promise binds, unless who has it wants it no more.
    static let promiseTime = Duration.seconds(12)
    /// How long an answer counts, from its question on.
    static let answerTime = Duration.seconds(8)

    /// What follows from all that was heard.
    enum State: Equatable {
        /// The list does not lead to this node, or to a ring already: there is one to join, or others make it.
        case joins
        /// The list leads to this node and to nobody else.
        case isAlone
        /// These do not answer.
        case awaits([NodeAddress])
        /// Another one makes the ring.
        case leaves(to: NodeID)
        /// All are there and without a ring; they are asked for their promise.
        case asks
        /// This node alone may make the ring, now.
        case founds
    }

    private struct Answer {
        /// Who was found at the address: several where a name leads to several nodes.
        var respondents: [Respondent]
        let askedAt: Instant
    }

    private let me: Member
    /// Whether this node can be the first of a ring: a reader cannot, and leaves it to the others.
    private let mayFound: Bool
    package let list: [NodeAddress]
    var candidates = Candidates()
    private var answers: [NodeAddress: Answer] = [:]
    private var promise: (to: Member, until: Instant)?
    /// When this node gave up what it was promised: what others promised to a question of before does not count.
    private var gaveUpAt = Instant.zero

    package init(_ me: Member, list: [NodeAddress], mayFound: Bool = true) {
        self.me = me
        self.mayFound = mayFound
        self.list = list
    }

    // MARK: Answers of others

    /// One of the list was tried.
    /// - Parameters:
    ///   - respondents: who was there, this node itself perhaps; nobody: none.
    ///   - askedAt: when the first of them was asked.
    mutating func onAnswer(_ respondents: [Respondent], from address: NodeAddress, askedAt: Instant) {
        let counting = askedAt > gaveUpAt ? respondents : respondents.map(\.withoutPromise)
        answers[address] = Answer(respondents: counting, askedAt: askedAt)
    }

    func state(now: Instant) -> State {
        if let promise, now < promise.until { return .leaves(to: promise.to.node) }
        let found = respondents(now: now)
        let others = found.joined().filter { $0.member != me }
        guard found.joined().contains(where: { $0.member == me }), !others.contains(where: { $0.stand == .inRing })
        else { return .joins }
        let missing = zip(list, found).filter { $1.isEmpty }.map(\.0)
        guard missing.isEmpty else { return .awaits(missing) }
        guard !others.isEmpty else { return .isAlone }
        let rivals: [Member] = others.filter { $0.stand == .wouldFound && $0.member < me }.map(\.member)
        if let first = rivals.min() { return .leaves(to: first.node) }
        guard mayFound else { return .joins }
        let circle = Set(found.joined().map(\.member.node))
        let isAgreed: Bool = others.allSatisfy { $0.stand == .promised && circle.isSuperset(of: $0.circle) }
        return isAgreed ? .founds : .asks
    }

    /// The other nodes on the list that are to hold slots, sorted. Nil unless this node may found the ring and knows them all.
    func cofounders(now: Instant) -> [Candidates.Candidate]? {
        guard state(now: now) == .founds else { return nil }
        var found: [Candidates.Candidate] = []
        for member in Set(respondents(now: now).joined().map(\.member)).sorted() where member.node != me.node {
            guard let candidate = candidates[member, now] else { return nil }
            // Of two nodes with one id, the handshake will refuse the second.
            if !candidate.record.isReader, found.last?.record.node != member.node { found.append(candidate) }
        }
        return found
    }

    /// Others answer, and none of them is of a ring.
    func meetsNoRing(now: Instant) -> Bool {
        let others = respondents(now: now).joined().filter { $0.member != me }
        return !others.isEmpty && !others.contains { $0.stand == .inRing }
    }

    /// Who was found lately at each address of the list.
    private func respondents(now: Instant) -> [[Respondent]] {
        list.map { address in
            guard let answer = answers[address], now.since(answer.askedAt) < Founding.answerTime else { return [] }
            return answer.respondents
        }
    }

    /// Somebody of the list is dialled.
    /// - Returns: whether to ask for the promise.
    mutating func onDial(now: Instant) -> Bool {
        let wants = wantsPromises(now: now)
        if !wants { giveUpPromises(now: now) }
        return wants
    }

    private mutating func giveUpPromises(now: Instant) {
        gaveUpAt = now
        answers = answers.mapValues { Answer(respondents: $0.respondents.map(\.withoutPromise), askedAt: $0.askedAt) }
    }

    /// Whether those of the list are to be asked for their promise.
    private func wantsPromises(now: Instant) -> Bool {
        switch state(now: now) {
        case .asks, .founds: true
        case .joins, .isAlone, .awaits, .leaves: false
        }
    }

    // MARK: Questions of others

    /// Another node without a ring has come here.
    /// - Parameter wantsPromise: it would make the first ring.
    mutating func answer(to asker: Member, wantsPromise: Bool, now: Instant) -> Respondent {
        if !wantsPromise, promise?.to == asker { promise = nil }
        let isCandidate = wantsPromises(now: now)
        guard wantsPromise, !(isCandidate && me < asker), mayPromise(to: asker, now: now) else {
            return Respondent(member: me, stand: isCandidate ? .wouldFound : .waits)
        }
        promise = (asker, now + Founding.promiseTime)
        giveUpPromises(now: now)
        let circle = Set(respondents(now: now).joined().map(\.member.node) + [me.node])
        return Respondent(member: me, stand: .promised, circle: circle.sorted())
    }

    private func mayPromise(to asker: Member, now: Instant) -> Bool {
        if let promise, now < promise.until, promise.to != asker { return false }
        let found = respondents(now: now)
        // A handshake has room for so many names: more nodes are not started by one list.
        guard found.joined().reduce(0, { $0 + $1.member.node.text.utf8.count + 4 }) < Hello.bytesMax / 2 else { return false }
        return found.allSatisfy { !$0.isEmpty && !$0.contains { $0.stand == .inRing } }
            && found.joined().contains { $0.member == asker }
    }
}

extension Respondent {
    fileprivate var withoutPromise: Respondent {
        stand == .promised ? Respondent(member: member, stand: .waits) : self
    }
}
