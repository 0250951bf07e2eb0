import TorcModel
import TorcWire

/// What the members of a configuration have promised a proposer.
///
/// It goes by the members' order, so that no decision depends on who answered first.
struct Promises {
    private let members: [Member]
    private var promises: [Promise?]

    init(of members: [Member]) {
        self.members = members
        promises = Array(repeating: nil, count: members.count)
    }

    private var given: [(member: Member, promise: Promise)] {
        zip(members, promises).compactMap { member, promise in promise.map { (member, $0) } }
    }

    /// Who has promised.
    var givers: [Member] { given.map(\.member) }

    mutating func add(_ promise: Promise, of member: Member) {
        if let index = members.firstIndex(of: member) { promises[index] = promise }
    }

    /// The value that was accepted under the highest ballot: it may have been decided. Nil: nothing was accepted.
    var bound: Configuration? { given.compactMap(\.promise.accepted).max { $0.ballot < $1.ballot }?.value }

    /// Who has the longest log, and where that ends: all that was ever committed is in it.
    func furthest(by isFurther: (Version, Version) -> Bool = (>)) -> (holder: Member, position: Version)? {
        guard var furthest = given.first else { return nil }
        for item in given where isFurther(item.promise.position, furthest.promise.position) { furthest = item }
        return (furthest.member, furthest.promise.position)
    }
}
