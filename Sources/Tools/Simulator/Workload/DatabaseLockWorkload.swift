import TorcBase
import TorcModel
import TorcRequests

/// Clients of two databases, with a long script that SELECTs the other one.
///
/// The script raises a number that stands in several keys of both databases, and begins in either. So a reader finds one number, and no
/// two scripts answer with the same. A write to database 0 follows each script on its connection. In a ring of one shard it must
/// take effect after the script; across shards that is the job of `ConnectionOrder`, which `PipelineWorkload` checks.
final class DatabaseLockWorkload: SideWorkload {
    private static let databases: [Database] = [Database(number: 23), Database(number: 24)]
    static let slots: [Slot] = databases.compactMap(\.slot)
    private static let keyCount: Int = 6
    private static let writer: Script = script(
        0x64,
        """
        local number = (redis.call('get', 'k1') or 0) + 1
        for i = 1, \(keyCount) do redis.call('set', 'k' .. i, number) end
        redis.call('select', ARGV[1])
        for i = \(keyCount), 1, -1 do redis.call('set', 'k' .. i, number) end
        return number
        """)

    private var numbers: Set<Substring> = []

    init(_ world: World) { super.init(world, number: 48) }

    private static func script(_ byte: UInt8, _ text: String) -> Script {
        Script(sha: Array(repeating: byte, count: Script.shaBytes), text: Array(text.utf8), isReadOnly: false)
    }

    func start() {
        for index in Self.databases.indices {
            raise(from: index)
            look(from: index)
        }
    }

    private func raise(from index: Int) {
        let (own, other): (Database, Database) = (Self.databases[index], Self.databases[1 - index])
        let command: RESPCommand = RESPCommand([Array("evalsha".utf8), Self.writer.sha, [0x30], Array(String(other.number).utf8)])
        var procedure: Procedure = Procedure([command], in: own, .two, isWrite: true)
        (procedure.manner, procedure.scripts, procedure.need) = (.alone, [Self.writer], .room)
        let pipeline: [(Operation, name: [UInt8])] = [
            (.procedure(procedure), []), (.delete, Array("{db\(own.number)}next".utf8)),
        ]
        clients.send(pipeline: pipeline, in: Self.slots[index], pause: .seconds(3)) { [unowned self] outcomes in
            if let line = outcomes[0]?.replyLines.first, line.first == ":", !numbers.insert(line).inserted {
                fail("two scripts on both databases have answered \(line)")
            }
            if case .written(let script, _, _)? = outcomes[0], case .written(let next, _, _)? = outcomes[1], next < script,
                world.staysOneShard
            {
                fail("a write took effect at \(next), before the script that its connection had sent first, at \(script)")
            }
            raise(from: index)
        }
    }

    private func look(from index: Int) {
        let other: String = String(Self.databases[1 - index].number)
        let commands: [[String]] = [["get", "k1"], ["select", other], ["get", "k1"], ["get", "k\(Self.keyCount)"]]
        let level: Consistency = clients.random.chance(permille: 300) ? .one : .quorum
        let began: Instant = world.now
        clients.ask(commands, in: Self.databases[index], Self.slots[index], isWrite: false, at: level, pause: .milliseconds(300))
        {
            [unowned self] lines in
            let values: [Substring] = (lines ?? []).filter { $0 == "$-1" || $0.first?.isNumber == true }
            // A copy that is being repaired may be ahead of its log in parts.
            if level == .quorum || world.checks.rot.isEmpty, Set(values).count > 1 { checkDiffering(values, since: began) }
            look(from: index)
        }
    }

    /// A plain read may return a corrupt value. All the other values must still agree.
    private func checkDiffering(_ values: [Substring], since began: Instant) {
        let rots: [RotWatch.Rot] = Self.slots.flatMap { world.checks.rot.overlapping(in: $0, since: began) }
        let intact: Set<Substring> = Set(values).subtracting(rots.map { Substring(decoding: $0.corrupt.value, as: UTF8.self) })
        guard intact.count <= 1 else { return fail("a reader of both databases saw \(values)") }
        world.skip(\.corruptReads)
    }

    /// Nil if a backup has all or none of each script's writes.
    func problem(ofBackup content: BackupWorkload.Content) -> String? {
        let values: [[UInt8]?] = zip(Self.databases, Self.slots).flatMap { database, slot in
            (1...Self.keyCount).map { content[slot]?[database.name(of: Array("k\($0)".utf8))]?.value }
        }
        return Set(values).count > 1 ? "has a part of a script on two databases" : nil
    }

    private func fail(_ text: String) {
        if Self.slots.allSatisfy({ world.checks.judge(of: $0) != nil }) { world.fail(.serializable, text) }
    }

    /// What is not yet as it should be; nil: all is.
    var unsettled: String? {
        guard clients.isStopped else { return nil }
        return remains(of: "a long command", in: Self.slots, [.lock], unlessLost: [.staged])
            ?? (clients.pendingCount == 0 ? nil : "a client of two databases still waits")
    }
}
