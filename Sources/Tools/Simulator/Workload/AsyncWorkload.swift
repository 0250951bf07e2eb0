import TorcBase
import TorcModel
import TorcRequests

/// Clients of an async database in the first slot of their world. The other clients have keys of a quorum database in that slot, and
/// are judged as strictly as ever.
///
/// These write and read one key. In the end, when it is known which writes have lasted, what was lost and what was shown must be
/// within the bounds of docs/using/databases.md.
final class AsyncWorkload: SideWorkload {
    private struct Call {
        let begin: Instant
        let end: Instant
        /// Of the write, or of what the read has shown.
        let version: Version
    }

    static let oneSlotDatabase: Database = Database(number: 16)

    private let database: Database
    private let slot: Slot
    private let key: String
    private var writes: [Call] = []
    private var reads: [Call] = []

    init(_ world: World, in database: Database) {
        self.database = database
        slot = Slot(ofSimulated: world.keys[0])
        key = database == .zero ? "{db1}early" : "early"
        super.init(world, number: 21)
    }

    func start() {
        // A client that is at a leader stays with it when that is cut off.
        for isAtLeader in [false, true] {
            write(isAtLeader)
            read(isAtLeader)
        }
    }

    private var name: [UInt8] { database.name(of: Array(key.utf8)) }

    private func write(_ isAtLeader: Bool) {
        let begin: Instant = world.now
        let increment: Procedure = Procedure(
            [RESPCommand(["incr", key].map { Array($0.utf8) })], in: database, .two, isWrite: true)
        let operations: [Operation] = [.set(value: Array("0".utf8), ttlMilliseconds: nil), .add(1), .procedure(increment)]
        let operation: Operation = operations[Int.random(in: operations.indices, using: &clients.random)]
        let level: Consistency = !isAtLeader && clients.random.chance(permille: 100) ? .all : .quorum
        send(operation, at: level, isAtLeader) { [unowned self] outcome in
            if case .written(let version, _, _) = outcome, outcome?.lacksRoom != true {
                writes.append(Call(begin: begin, end: world.now, version: version))
                if level == .all, world.checks.judge(of: slot) != nil, !world.checks.wasEverywhere(version, in: slot) {
                    world.fail(.early, "\(version) was answered at `all` before every member had it")
                }
            }
            write(isAtLeader)
        }
    }

    private func read(_ isAtLeader: Bool) {
        let begin: Instant = world.now
        send(.get, at: .quorum, isAtLeader) { [unowned self] outcome in
            if case .found(let entry) = outcome { reads.append(Call(begin: begin, end: world.now, version: entry.version)) }
            if outcome == .notFound { reads.append(Call(begin: begin, end: world.now, version: .zero)) }
            read(isAtLeader)
        }
    }

    private func send(_ operation: Operation, at level: Consistency, _ isAtLeader: Bool, _ hear: @escaping (Outcome?) -> Void) {
        clients.send(pause: .milliseconds(80), toLeaderOf: isAtLeader ? slot : nil) { [unowned self] node, token in
            if token % 2 == 0, node.take(operation, name, in: slot, level, token: token) { return }
            node.process?.coordinator.submit(operation, key: name, slot: slot, consistency: level, token: token)
        } hear: {
            hear($0)
        }
    }

    // MARK: At rest

    func checkBounds() {
        guard let model = world.checks.judge(of: slot) else { return }
        // A leader measures by its own clock, which may run slow.
        let bound: Duration = world.settings.replication.asyncLagMax * 11 / 10
        let (kept, lost): ([Call], [Call]) = (
            writes.filter { model.committed[$0.version] != nil }, writes.filter { model.committed[$0.version] == nil }
        )
        if let first = lost.first, world.plan.steps.allSatisfy(\.fault.isPlanned) {
            return world.fail(.early, "\(first.version) is lost, although nothing has failed")
        }
        for write in lost {
            guard let later = lost.first(where: { $0.version.epoch == write.version.epoch && $0.begin > write.end + bound })
            else {
                continue
            }
            return world.fail(
                .early, "\(write.version) is lost, and so is \(later.version), \(later.begin.since(write.end)) later")
        }
        for read in reads {
            let missed: Call? = kept.first { $0.version > read.version && $0.end + bound < read.begin }
            guard let missed else { continue }
            return world.fail(.early, "a read has shown \(read.version), \(read.begin.since(missed.end)) after \(missed.version)")
        }
    }
}

extension Fault {
    /// What an operator does in good order.
    fileprivate var isPlanned: Bool {
        switch self {
        case .stop, .restart, .restartAll, .join, .leave, .healAll: true
        default: false
        }
    }
}
