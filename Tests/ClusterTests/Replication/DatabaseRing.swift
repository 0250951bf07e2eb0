import TorcModel
import TorcProcedures
import TorcRequests
import XCTest

@testable import TorcCluster
@testable import TorcCoordination
@testable import TorcServing
@testable import TorcReplication

/// Whole nodes in virtual time that have the slots of databases 1 and 2, and are asked as Redis clients ask.
final class DatabaseRing {
    typealias Operation = TorcRequests.Operation

    static let one = Database(number: 1)
    static let two = Database(number: 2)
    static let slot = one.slot(of: [])

    let nodes = TestNodes()
    private var token: UInt64 = 1_000

    /// Five nodes, on which the two slots are different shards.
    static func split(_ change: (inout NodeSettings) -> Void = { _ in }) -> DatabaseRing {
        let ring = DatabaseRing(count: 5) { change(&$0) }
        precondition(ring.replica(at: ring.leader)?.isPartial == true)
        return ring
    }

    init(count: Int = 3, slots: [Slot] = [slot, two.slot(of: [])], _ change: (inout NodeSettings) -> Void = { _ in }) {
        _ = nodes.makeRing(count, slots: slots.sorted()) { change(&$0) }
        nodes.run(for: .seconds(8))
    }

    /// Of database 1.
    var leader: TestHost { nodes.hosts.first { $0.isRunning && replica(at: $0)?.leadership != nil }! }
    var followers: [TestHost] { nodes.hosts.filter { $0.isRunning && replica(at: $0)?.leadership == nil } }

    func replica(at host: TestHost) -> Replica? { host.node?.replicator.replica(Self.slot) }

    func name(_ key: String) -> [UInt8] { Self.one.name(of: Array(key.utf8)) }

    /// A transaction. Commands are separated by semicolons, words by blanks.
    func commands(_ text: String, in database: Database = one, isWrite: Bool = true) -> Operation {
        let words = text.split(separator: ";").map { RESPCommand($0.split(separator: " ").map { Array($0.utf8) }) }
        return .procedure(Procedure(words, in: database, .two, isWrite: isWrite))
    }

    func script(_ text: String) -> Operation {
        .procedure(Procedure([RESPCommand(["eval", text, "0"].map { Array($0.utf8) })], in: Self.one, .two, isWrite: true))
    }

    /// Sends in one turn, and lets no time pass.
    /// - Returns: what each request has come to by the time that it is called.
    @discardableResult
    func send(
        _ operations: Operation..., key: [UInt8] = [], in slot: Slot = slot, at level: Consistency = .quorum,
        to host: TestHost? = nil
    ) -> [() -> Outcome?] {
        let host = host ?? leader
        let first = token + 1
        nodes.turn(host) { node in
            for operation in operations {
                token += 1
                node.coordinator.submit(operation, key: key, slot: slot, consistency: level, token: token)
            }
        }
        return (first...token).map { token in { host.answers[token] } }
    }

    func wait(for answer: () -> Outcome?) -> Outcome? {
        nodes.run(until: { answer() != nil }, within: .seconds(10))
        return answer()
    }

    func ask(
        _ operation: Operation, key: [UInt8] = [], in slot: Slot = slot, at level: Consistency = .quorum, to host: TestHost? = nil
    ) -> Outcome? { wait(for: send(operation, key: key, in: slot, at: level, to: host)[0]) }

    @discardableResult
    func run(_ text: String, in database: Database = one) -> String {
        Self.text(of: ask(commands(text, in: database), in: database.slot ?? Self.slot))
    }

    /// The step that stores the vote of one reservation, in its slot. The attempt's number is the age of the transaction.
    func vote(_ effects: SlotEffects, under lock: SlotLock.ID, among slots: [Slot], attempt: UInt64 = 5, cut: UInt64 = 0)
        -> CrossSlotStep
    {
        let id = TransactionID(startedAt: Timestamp(milliseconds: attempt), request: RequestID(origin: 9, number: attempt))
        var part = BundleStep.Part(of: id, in: leader.node!.replicator.replica(lock.slot).epoch)
        part.holdings = [BundleStep.Holding(lock, effects)]
        return .bundle(.prepare(part, participants: slots, cut: cut))
    }

    /// The lines of the replies, without the lengths of strings.
    static func text(of outcome: Outcome?) -> String {
        guard var reply = outcome?.procedureReply else { return String(describing: outcome) }
        var lines: [Substring] = []
        while let bytes = reply.next(publish: { _ in }) {
            lines += String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isNewline)
        }
        return lines.filter { $0.first != "$" || $0 == "$-1" }.joined(separator: " ")
    }
}
