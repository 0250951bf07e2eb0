import TorcBase
import TorcModel

/// Clients that MOVE a sorted set with many pages between two databases, while others increment a score in it.
///
/// In a ring of one shard, each MOVE is a long command that holds only its two keys. A reader of both databases must find every member, and every increment
/// that was acknowledged.
final class MoveWorkload: SideWorkload {
    private static let databases: [Database] = [Database(number: 25), Database(number: 26)]
    static let slots: [Slot] = databases.compactMap(\.slot)
    /// Each of them overflows into a page.
    private static let members: [String] = (1...9).map { String(repeating: "m", count: 300) + String($0) }

    private var acknowledged: Int = 0
    private var sent: Int = 0

    init(_ world: World) { super.init(world, number: 47) }

    /// A lost attempt may create a second set later on. The checks allow for that.
    func start() {
        let command: [String] = ["zadd", "set", "nx", "0", "count"] + Self.members.flatMap { ["-1", $0] }
        ask([command], in: 0, isWrite: true, pause: .milliseconds(100)) { [unowned self] lines in
            guard lines?.first?.first == ":" else { return start() }
            move(from: 0)
            increment(in: 0)
            look()
        }
    }

    private func ask(
        _ commands: [[String]], in index: Int, isWrite: Bool, pause: Duration, _ hear: @escaping ([Substring]?) -> Void
    ) { clients.ask(commands, in: Self.databases[index], Self.slots[index], isWrite: isWrite, pause: pause, hear) }

    private func move(from index: Int) {
        let other: String = String(Self.databases[1 - index].number)
        ask([["move", "set", other]], in: index, isWrite: true, pause: .seconds(1)) { [unowned self] _ in move(from: 1 - index) }
    }

    private func increment(in index: Int) {
        sent += 1
        ask([["zadd", "set", "xx", "incr", "1", "count"]], in: index, isWrite: true, pause: .milliseconds(200)) {
            [unowned self] lines in
            if lines?.count == 2 { acknowledged += 1 } else if lines != nil { sent -= 1 }
            increment(in: lines?.count == 2 ? index : 1 - index)
        }
    }

    private func look() {
        let (range, least): ([String], Int) = (["zrange", "set", "0", "-1", "withscores"], acknowledged)
        ask([range, ["select", String(Self.databases[1].number)], range], in: 0, isWrite: false, pause: .milliseconds(500)) {
            [unowned self] lines in
            if let lines, world.checks.rot.isEmpty { check(lines.filter { $0.first != "$" }, least: least) }
            look()
        }
    }

    private func check(_ lines: [Substring], least: Int) {
        guard Self.slots.allSatisfy({ world.checks.judge(of: $0) != nil }) else { return }
        let counts: [Int] = zip(lines, lines.dropFirst()).compactMap { $0 == "count" ? Int($1) : nil }
        let (members, sum): (Int, Int) = (lines.count { $0.first == "m" }, counts.reduce(0, +))
        if counts.isEmpty || members != counts.count * Self.members.count {
            world.fail(.longCommand, "a reader saw \(members) members in \(counts.count) sets: \(lines.map { $0.prefix(20) })")
        } else if sum < least || sum > sent {
            world.fail(.longCommand, "a moved set has \(sum) increments, of \(least) to \(sent)")
        }
    }

    /// What is not yet as it should be; nil: all is.
    var unsettled: String? {
        guard clients.isStopped else { return nil }
        return remains(of: "a MOVE", in: Self.slots, [.lock], unlessLost: [.staged, .garbage])
            ?? (clients.pendingCount == 0 ? nil : "a client of a moved set still waits")
    }
}
