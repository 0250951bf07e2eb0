import TorcBase
import TorcInterface
import TorcModel
import TorcRedis
import TorcRequests
import XCTest

@testable import TorcCluster
@testable import TorcCoordination
@testable import TorcProcedures
@testable import TorcReplication

/// Five whole nodes in virtual time that have the slots of some keys, and count the bytes between them.
final class SplitRing {
    let ring: DatabaseRing
    private(set) var sentBytes = 0

    init(keys: [String], _ change: (inout NodeSettings) -> Void = { _ in }) {
        ring = DatabaseRing(count: 5, slots: Array(Set(keys.map(Self.slot) + [DatabaseRing.slot]))) { change(&$0) }
        ring.nodes.intercept = { [unowned self] message in
            switch message {
            case .request, .requests, .response, .responses, .append:
                var writer = ByteWriter()
                writer.write(message)
                sentBytes += writer.count
            default: break
            }
            return false
        }
    }

    static func slot(_ key: String) -> Slot { Slot(key: Array(key.utf8)) }

    var host: TestHost { ring.nodes.hosts[0] }
    var counts: CrossSlotCounts { host.node!.coordinator.crossSlot.counts }

    func replica(of key: String) -> Replica {
        ring.nodes.hosts.compactMap { $0.node?.replicator.replica(Self.slot(key)) }.first { $0.leadership != nil }!
    }

    /// One key of each shard, or with `areTogether` the keys of the shard that has most of them.
    func choose(from keys: [String], areTogether: Bool) -> [String] {
        let groups = Dictionary(grouping: keys) { replica(of: $0).shard }.sorted { $0.key < $1.key }.map(\.value)
        return areTogether ? groups.max { $0.count < $1.count }! : groups.map { $0[0] }
    }

    /// Its scripts count as having run before.
    func transaction(_ text: String, in database: Database = .zero, isWrite: Bool = true) -> Procedure {
        guard case .procedure(var procedure) = ring.commands(text, in: database, isWrite: isWrite) else { preconditionFailure() }
        procedure.spansSlots = true
        procedure.scripts = procedure.commands.filter { $0.slice(0).means("eval") }.map {
            Script(sha: Lua.sha(of: $0.slice(1)), text: $0[1], isReadOnly: false)
        }
        return procedure
    }

    /// - Parameter key: the first key of the transaction.
    func run(_ procedure: Procedure, from key: String, at level: Consistency = .quorum) -> Outcome? {
        ring.ask(.procedure(procedure), in: Self.slot(key), at: level, to: host)
    }

    /// - Parameter key: by default the first argument.
    @discardableResult
    func run(_ text: String, from key: String? = nil, isWrite: Bool = true) -> String {
        let first = key ?? String(text.split(maxSplits: 2) { " ;".contains($0) }[1])
        return DatabaseRing.text(of: run(transaction(text, isWrite: isWrite), from: first))
    }

    /// Runs a large command at its key's leader. The general route would take a thread, which virtual time does not wait for.
    func fill(_ text: String) {
        var procedure = transaction(text)
        procedure.spansSlots = false
        XCTAssertNotNil(run(procedure, from: String(text.split(separator: " ", maxSplits: 2)[1]))?.procedureReply)
        ring.nodes.run(for: .milliseconds(200))
    }

    /// The bytes that `work` and what follows from it send between the nodes.
    func bytes(of work: () -> Void) -> Int {
        let before = sentBytes
        work()
        ring.nodes.run(for: .milliseconds(20))
        return sentBytes - before
    }
}
