import TorcBase

/// Checks that transactions which read lists and append to them are strictly serializable.
///
/// Each appends its own number, so the lists at the end show the order of the writes to each key, also of those whose outcome is unknown.
/// That order, what was read, each connection's order and real time make a graph of the transactions, which must have no cycle (Adya 1999; Kingsbury and Alvaro,
/// "Elle", VLDB 2020).
package struct AppendHistory {
    /// What a transaction has found under a key, before its own append.
    package struct Observation: Equatable {
        let key: Int
        let count: Int
        /// The last number of the list, or 0 if it was empty.
        let last: Int

        package init(key: Int, count: Int, last: Int) { (self.key, self.count, self.last) = (key, count, last) }
    }

    package enum End: Equatable {
        case unknown
        case failed
        case done(at: Instant, [Observation])
    }

    private struct Transaction {
        let beganAt: Instant
        let appends: Int
        var end: End = .unknown
        var predecessor: Int?
    }

    private var transactions: [Transaction] = []

    package init() {}

    /// - Parameter appends: to how many keys it appends if it takes effect.
    /// - Returns: its number, from 1.
    package mutating func begin(at now: Instant, appends: Int) -> Int {
        transactions.append(Transaction(beganAt: now, appends: appends))
        return transactions.count
    }

    /// - Parameter predecessor: a transaction that its connection had sent before it, and that has taken effect too.
    package mutating func end(_ number: Int, _ end: End, after predecessor: Int? = nil) {
        (transactions[number - 1].end, transactions[number - 1].predecessor) = (end, predecessor)
    }

    /// - Parameter lists: what each key holds in the end.
    /// - Returns: what is wrong, or nil.
    package func problem(with lists: [[Int]]) -> String? {
        var appends: [Int] = Array(repeating: 0, count: transactions.count)
        for number in lists.joined() {
            guard transactions.indices.contains(number - 1) else { return "nobody has appended \(number)" }
            appends[number - 1] += 1
        }
        for (index, transaction) in transactions.enumerated() {
            if let problem = Self.problem(of: transaction, appends: appends[index], lists) {
                return "transaction \(index + 1) \(problem)"
            }
        }
        return Self.cycle(in: edges(lists)).map { cycle in
            "each of these transactions must come before the next: \(cycle.filter { $0 < transactions.count }.map { $0 + 1 })"
        }
    }

    /// - Parameter lists: what each key holds in a backup that began at `start`.
    /// - Returns: what is wrong, or nil.
    package func problem(ofBackup lists: [[Int]], since start: Instant) -> String? {
        let found: [Int: [Int]] = Dictionary(grouping: lists.joined()) { $0 }
        for (index, transaction) in transactions.enumerated() {
            let appends: Int = found[index + 1]?.count ?? 0
            let isDue: Bool = if case .done(let time, _) = transaction.end { time < start } else { false }
            guard appends != transaction.appends, appends > 0 || isDue else { continue }
            return "has \(appends) of the \(transaction.appends) appends of transaction \(index + 1)"
        }
        return nil
    }

    private static func problem(of transaction: Transaction, appends: Int, _ lists: [[Int]]) -> String? {
        let allowed: [Int] =
            switch transaction.end {
            case .unknown: [0, transaction.appends]
            case .failed: [0]
            case .done: [transaction.appends]
            }
        guard allowed.contains(appends) else { return "has made \(appends) appends instead of \(allowed)" }
        guard case .done(_, let observations) = transaction.end else { return nil }
        return observations.first { $0.count > lists[$0.key].count || lists[$0.key].prefix($0.count).last ?? 0 != $0.last }
            .map { "has read \($0), which no prefix of that list explains" }
    }

    /// The first nodes are the transactions. The others are the moments at which they ended, which keeps the edges of real time few.
    private func edges(_ lists: [[Int]]) -> [[Int]] {
        var edges: [[Int]] = Array(repeating: [], count: transactions.count)
        func add(_ from: Int, _ to: Int) { if from != to { edges[from].append(to) } }
        for list in lists { for (one, next) in zip(list, list.dropFirst()) { add(one - 1, next - 1) } }
        var ends: [(at: Instant, index: Int)] = []
        for (index, transaction) in transactions.enumerated() {
            guard case .done(let time, let observations) = transaction.end else { continue }
            ends.append((time, index))
            if let predecessor = transaction.predecessor { add(predecessor - 1, index) }
            for seen in observations {
                if seen.count > 0 { add(seen.last - 1, index) }
                if seen.count < lists[seen.key].count { add(index, lists[seen.key][seen.count] - 1) }
            }
        }
        ends.sort { $0 < $1 }
        for (rank, end) in ends.enumerated() {
            edges.append([])
            add(end.index, transactions.count + rank)
            if rank > 0 { add(transactions.count + rank - 1, transactions.count + rank) }
        }
        var ended: Int = 0
        for (index, transaction) in transactions.enumerated() {
            while ended < ends.count, ends[ended].at < transaction.beganAt { ended += 1 }
            if ended > 0 { add(transactions.count + ended - 1, index) }
        }
        return edges
    }

    private static func cycle(in edges: [[Int]]) -> [Int]? {
        var (isVisited, isOnPath): ([Bool], [Bool]) = (edges.map { _ in false }, edges.map { _ in false })
        for start in edges.indices where !isVisited[start] {
            var path: [(node: Int, edgesDone: Int)] = [(start, 0)]
            while let (node, edgesDone) = path.last {
                (isVisited[node], isOnPath[node]) = (true, edgesDone < edges[node].count)
                guard isOnPath[node] else {
                    path.removeLast()
                    continue
                }
                path[path.count - 1].edgesDone += 1
                let next: Int = edges[node][edgesDone]
                if isOnPath[next] { return Array(path.map(\.node).drop { $0 != next }) }
                if !isVisited[next] { path.append((next, 0)) }
            }
        }
        return nil
    }
}
