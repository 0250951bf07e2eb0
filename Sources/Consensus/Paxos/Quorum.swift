import TorcModel

/// The members that must agree on the next configuration.
package struct Quorum {
    /// The minimum number of members.
    package let count: Int
    /// The members that must be among them.
    let needed: [Member]

    package init(count: Int, needed: [Member] = []) { (self.count, self.needed) = (count, needed) }

    /// - Parameter lost: the members that the operator has given up. If there are any, all others must agree; otherwise a
    ///   majority.
    package init(of configuration: Configuration, lost: [Member]) {
        if lost.isEmpty {
            self.init(count: configuration.majority)
        } else {
            let left = configuration.members.filter { !lost.contains($0) }
            self.init(count: left.count, needed: left)
        }
    }

    func isReached(by members: [Member]) -> Bool { members.count >= count && needed.allSatisfy(members.contains) }
}
