import TorcModel

/// Who has to agree on what follows a configuration.
struct Quorum {
    /// How many of its members, at least.
    let count: Int
    /// Who must be among them.
    var needed: [Member] = []

    func isReached(by members: [Member]) -> Bool { members.count >= count && needed.allSatisfy(members.contains) }
}

extension Quorum {
    /// - Parameter lost: the members that an operator has given up; then all the others have to agree, else a majority.
    init(of configuration: Configuration, lost: [Member]) {
        if lost.isEmpty {
            self.init(count: configuration.majority)
        } else {
            let left = configuration.members.filter { !lost.contains($0) }
            self.init(count: left.count, needed: left)
        }
    }
}
