import TorcConsole
import TorcModel

/// Which database of the ring each database of the source goes to.
struct DatabaseMap {
    private let moves: [Int: Int]
    /// Nil: all databases are imported.
    private let only: Int?
    /// The source's database for each of the ring's that is in use.
    private(set) var used: [Int: Int] = [:]

    init(_ moves: [Int: Int], only: Int?) { (self.moves, self.only) = (moves, only) }

    func includes(_ database: Int) -> Bool { only ?? database == database }

    /// Whether an imported database of the source goes to this one of the ring, and has brought no key.
    func isUnusedTarget(_ target: Int) -> Bool {
        used[target] == nil && ([target] + moves.keys).contains { includes($0) && moves[$0] ?? $0 == target }
    }

    /// - Returns: the ring's database, and whether this is its first use.
    mutating func use(_ database: Int) throws(CLIError) -> (target: Int, isNew: Bool) {
        let target: Int = moves[database] ?? database
        guard target < Database.count else {
            throw .refused(
                "Torc has databases 0 to \(Database.count - 1): give database \(database) another number with -map \(database):N")
        }
        guard let other = used[target] else {
            used[target] = database
            return (target, true)
        }
        guard other == database else {
            throw .refused(
                "databases \(min(other, database)) and \(max(other, database)) would both go to \(target): give each its own with -map"
            )
        }
        return (target, false)
    }
}
