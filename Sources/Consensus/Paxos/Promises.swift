import TorcModel
import TorcWire

/// What the members of a configuration have promised a proposer.
///
/// They are kept in the members' order, so that no decision depends on the order of arrival.
package struct Promises {
    private let members: [Member]
    private var promises: [Promise?]

    package init(of members: [Member]) {
        self.members = members
        promises = Array(repeating: nil, count: members.count)
    }

    private var given: [(member: Member, promise: Promise)] {
        zip(members, promises).compactMap { member, promise in promise.map { (member, $0) } }
    }

    /// The members that have promised.
    var promisers: [Member] { given.map(\.member) }

    package mutating func add(_ promise: Promise, of member: Member) {
        if let index = members.firstIndex(of: member) { promises[index] = promise }
    }

    /// The value accepted under the highest ballot, if any. It may have been decided.
    package var bound: Configuration? { given.compactMap(\.promise.accepted).max { $0.ballot < $1.ballot }?.value }

    /// The member with the longest log, and its position. That log includes every committed entry.
    package func furthest(by isFurther: (Version, Version) -> Bool = (>)) -> (holder: Member, position: Version)? {
        guard var furthest = given.first else { return nil }
        for item in given where isFurther(item.promise.position, furthest.promise.position) { furthest = item }
        return (furthest.member, furthest.promise.position)
    }
}
