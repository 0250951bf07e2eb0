import TorcCluster
import TorcModel
import TorcRequests

/// Clients of two databases that are swapped, and of a hash that moves between these and the first slot of their world.
///
/// Each of the two begins with a colour, its number: in a string, in the name of a key, in all fields of a hash. Whoever looks finds one
/// colour in a database, who swaps finds the one that its answers lead to, and in the end there is one ball, and every increment.
final class RelocationWorkload: SideWorkload {
    private struct Place {
        let key: [UInt8]
        let database: Database

        init(_ key: [UInt8], in database: Database) { (self.key, self.database) = (key, database) }

        var name: [UInt8] { database.name(of: key) }
        var slot: Slot { database.slot(of: key) }
    }

    static let databases = [Database(number: 2), Database(number: 3)]
    private static let fields = 40

    /// Where the ball may be.
    private let places: [Place]
    private var filled = 0
    /// Nil: the answer to a swap was lost, and nobody has looked since.
    private var isSwapped: Bool? = false
    /// Swaps whose answers were lost. Each may still wait for a lock at the leader, and take effect after a look.
    private var lateSwaps: Int = 0
    private var increments = (acknowledged: 0, sent: 0)

    init(_ world: World) {
        let third = Database(ofSimulated: world.keys[0])
        places = (Self.databases + [third]).map { Place(third.key(of: world.keys[0]) + Array("ball".utf8), in: $0) }
        super.init(world, number: 2)
    }

    var slots: [Slot] { places.map(\.slot) }

    /// Before anything goes wrong.
    func start() {
        for database in Self.databases {
            let colour = String(database.number)
            let fields = (0..<Self.fields).flatMap { ["f\($0)", String(repeating: colour, count: 70)] }
            var commands = [["mset", "colour", colour, "only" + colour, colour], ["hset", "hash"] + fields]
            if database == places[0].database {
                commands.append(["hset", String(decoding: places[0].key, as: UTF8.self)] + fields)
            }
            clients.ask(commands, in: database, database.slot(of: []), isWrite: true, pause: .zero) { [unowned self] in
                filled += $0 == nil ? 0 : 1
            }
        }
        guard world.run(upTo: .seconds(5), until: { filled == Self.databases.count }) else { return }
        swap()
        move()
        increment()
        look()
    }

    private func anyDatabase() -> Database { Self.databases[Int.random(in: 0...1, using: &clients.random)] }

    private func relocate(_ procedure: Procedure, from slot: Slot, _ hear: @escaping (Outcome?) -> Void) {
        let submit = { [unowned self] (node: SimulatedNode, token: UInt64) -> Void in
            world.note("\(node) is asked to relocate keys of slot \(slot) (\(token))", node: node.number)
            node.process?.coordinator.submit(.procedure(procedure), key: [], slot: slot, consistency: .quorum, token: token)
        }
        clients.send(pause: .milliseconds(400), submit, hear: hear)
    }

    /// By the short way of plain commands.
    private func take(_ operation: Operation, _ key: String, in database: Database, _ hear: @escaping (Outcome?) -> Void) {
        clients.send(
            pause: .milliseconds(100),
            { _ = $0.take(operation, database.name(of: Array(key.utf8)), in: database.slot, .quorum, token: $1) }, hear: hear)
    }

    private func swap() {
        relocate(.swap(Self.databases[0], Self.databases[1]), from: places[0].slot) { [unowned self] in
            switch $0 {
            case .written where $0?.isErrorReply == false: isSwapped?.toggle()
            case .unknown, nil: (isSwapped, lateSwaps) = (nil, lateSwaps + 1)
            default: break
            }
            checkColours(of: Self.databases.shuffled(using: &clients.random)[...])
        }
    }

    private func checkColours(of databases: ArraySlice<Database>) {
        guard let database = databases.first else { return swap() }
        let begin = world.now
        take(.get, "colour", in: database) { [unowned self] in
            if $0 == .notFound { return fail("database \(database.number) has no colour") }
            guard case .found(let entry) = $0 else { return checkColours(of: databases) }
            if world.checks.rot.overlapping(in: database.slot(of: []), since: begin).contains(where: { $0.corrupt == entry }) {
                world.skip(\.corruptReads)
                return checkColours(of: databases.dropFirst())
            }
            let isOther = entry.value != Array(String(database.number).utf8)
            if isSwapped == !isOther {
                lateSwaps -= 1
                if lateSwaps < 0 { fail("database \(database.number) has another colour than the answers to its swaps say") }
            }
            isSwapped = isOther
            checkColours(of: databases.dropFirst())
        }
    }

    private func move() {
        let order = places.shuffled(using: &clients.random)
        let procedure: Procedure = .move(order[0].key, from: order[0].database, to: order[1].database)
        relocate(procedure, from: order[0].slot) { [unowned self] _ in move() }
    }

    private func increment() {
        take(.add(1), "count", in: anyDatabase()) { [unowned self] in
            switch $0 {
            case .written: increments = (increments.acknowledged + 1, increments.sent + 1)
            case .unknown, nil: increments.sent += 1
            default: break
            }
            increment()
        }
    }

    private func look() {
        let (database, commands) = (anyDatabase(), [["mget", "colour", "only2", "only3"], ["hvals", "hash"]])
        let (slot, begin) = (database.slot(of: []), world.now)
        clients.ask(commands, in: database, slot, isWrite: false, pause: .milliseconds(200)) { [unowned self] in
            if let values = $0?.filter({ $0.utf8.first.map { !"*$-".utf8.contains($0) } ?? true }),
                values.count != 2 + Self.fields || Set(values.flatMap(\.utf8)).count != 1,
                !clients.rotExcuses($0 ?? [], to: ["colour", "only2", "only3", "hash"], of: database, slot, since: begin)
            {
                fail("database \(database.number) has \(values.count) values: \(Set(values).sorted())")
            }
            look()
        }
    }

    private func fail(_ text: String) {
        let isIntact = places.allSatisfy { world.checks.judge(of: $0.slot) != nil }
        if isIntact, filled == Self.databases.count { world.fail(.relocation, text) }
    }

    // MARK: At rest

    /// What is not yet as it should be; nil: all is.
    var unsettled: String? {
        guard clients.isStopped else { return nil }
        return remains(of: "a relocation", in: slots, [.lock, .decisions], unlessLost: [.staged, .garbage])
            ?? (clients.pendingCount == 0 ? nil : "a client of relocations still waits")
    }

    private func numbers(_ key: String, _ entry: (Place) -> Entry?) -> [Int] {
        Self.databases.compactMap {
            entry(.init(Array(key.utf8), in: $0)).flatMap { Int(String(decoding: $0.value, as: UTF8.self)) }
        }
    }

    private func problem(_ entry: (Place) -> Entry?) -> String? {
        if case let balls = places.compactMap(entry).count, balls != 1 { return "has \(balls) balls" }
        let colours: [Int] = numbers("colour", entry)
        return colours.sorted() == [2, 3] ? nil : "has the colours \(colours)"
    }

    func problem(ofBackup content: BackupWorkload.Content) -> String? {
        filled == Self.databases.count ? problem { content[$0.slot]?[$0.name] } : nil
    }

    func checkWhatIsLeft() {
        func entry(_ place: Place) -> Entry? { committedEntry(place.name, in: place.slot) }
        if let problem = problem(entry) { fail("the ring \(problem)") }
        if case let sum = numbers("count", entry).reduce(0, +), !(increments.acknowledged...increments.sent).contains(sum) {
            fail("\(sum) increments are counted, of \(increments.acknowledged) to \(increments.sent)")
        }
    }
}
