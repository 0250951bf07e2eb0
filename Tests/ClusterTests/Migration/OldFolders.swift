import TorcBase
import TorcConsensus
import TorcModel
import TorcRequests
import TorcTestShards
import TorcTestStore
import XCTest

@testable import TorcCluster
@testable import TorcReplication
@testable import TorcStore

/// A stopped ring whose stores look like those of data formats before 18, with a shard for each slot.
final class OldFolders {
    let nodes = TestNodes()
    let slots: [Slot]
    /// The members of each slot. By default it has all nodes.
    var placement: ((Slot) -> [Member])?
    private var tables: [Slot: [[UInt8]: Entry]] = [:]
    private var logs: [Slot: [LogEntry]] = [:]
    private var token: UInt64 = 1_000

    static let epoch: Epoch = 40
    static let commit = Version(epoch: epoch, sequence: 100)

    init(count: Int = 3, slots: some Sequence<Slot>) {
        self.slots = Set(slots).sorted()
        // The flag of the others keeps the ring from becoming `auto` before it is stopped.
        _ = nodes.makeRing(count, slots: self.slots) { $0.layout = $0.member.node.text == "node1" ? .sharded : .always }
        nodes.run(for: .seconds(8))
        for host in nodes.hosts { nodes.kill(host) }
    }

    func put(_ value: [UInt8], _ name: [UInt8], in slot: Slot, sequence: UInt64 = 1) {
        let version = Version(epoch: Self.epoch, sequence: sequence)
        tables[slot, default: [:]][name] = Entry(
            value: value, version: version, timestamp: Timestamp(milliseconds: 1), expiry: nil)
    }

    func put(_ lock: SlotLock) { put(Self.bytes { $0.write(lock) }, SlotLock.name(in: lock.id.slot), in: lock.id.slot) }

    func putDecision(of home: SlotLock.ID, others: [SlotLock.ID]) {
        put(Self.bytes { $0.write(others) }, home.nameOfDecision, in: home.slot)
    }

    /// A write that all members have logged and none has applied. It names no slot.
    func append(_ value: [UInt8], _ name: [UInt8], in slot: Slot) {
        let version = Version(epoch: Self.epoch, sequence: Self.commit.sequence + UInt64(logs[slot, default: []].count) + 1)
        logs[slot, default: []].append(
            LogEntry(
                version: version, request: RequestID(own: version), timestamp: Timestamp(milliseconds: 1), key: name,
                change: .set(value: value, expiry: nil)))
    }

    /// Writes the stores, and starts the nodes on them.
    /// - Parameter hasFlags: false gives the records of the first release.
    func start(hasFlags: Bool = true, _ change: (inout NodeSettings) -> Void = { _ in }) throws {
        let members = nodes.hosts.map(\.settings.member)
        for host in nodes.hosts {
            try write(to: host.store, members: members, hasFlags: hasFlags)
            var settings = host.settings
            (settings.layout, settings.replication.mergeAfter) = (.auto, .seconds(10))
            change(&settings)
            _ = try nodes.restart(host, settings)
        }
    }

    private func write(to store: TestStore, members: [Member], hasFlags: Bool) throws {
        var keys: [MetaKey] = []
        try store.loadMeta { key, _ in if key != .ring { keys.append(key) } }
        for key in keys { store.setMeta(key, to: nil) }
        for (index, slot) in slots.enumerated() {
            store.removeAll(in: slot)
            for (name, entry) in tables[slot] ?? [:] { store.put(entry, key: name, in: slot) }
            for entry in logs[slot] ?? [] { store.append(entry, to: slot.shard) }
            let rotated = Array(members[(index % members.count)...] + members[..<(index % members.count)])
            store.setMeta(.shard(slot.shard), to: Self.record(members: placement?(slot) ?? rotated, hasFlags: hasFlags))
            var tally = Tally(of: slot)
            for (name, entry) in tables[slot] ?? [:] where entry.version <= Self.commit { tally.add(entry, key: name) }
            store.setMeta(.progress(slot.shard), to: Self.progress(tally))
        }
        _ = store.commit(mustSync: true)
        store.advance(to: nodes.now + .seconds(1))
    }

    static func record(members: [Member], hasFlags: Bool) -> [UInt8] {
        bytes {
            $0.write(true)
            $0.write(epoch)
            $0.write(members)
            $0.write(Version.zero)
            $0.write(UInt8(0))
            $0.write(members)
            $0.write(BaseHistory())
            $0.write(Replica.Holding.whole.rawValue)
            $0.write(epoch)
            $0.writeRaw([0, 0])
            $0.write(Version.zero)
            if hasFlags { $0.writeRaw([0, 0]) }
        }
    }

    private static func progress(_ tally: Tally) -> [UInt8] {
        bytes {
            $0.write(commit)
            tally.write(to: &$0)
            $0.write(Version.zero)
            guard !tally.spaces.isEmpty else { return }
            $0.writeRaw([UInt8](repeating: 0, count: 16))
            $0.write(tally.spaces)
        }
    }

    private static func bytes(_ write: (inout ByteWriter) -> Void) -> [UInt8] {
        var writer = ByteWriter()
        write(&writer)
        return writer.bytes
    }

    func ask(_ operation: TorcRequests.Operation, _ name: [UInt8], in slot: Slot) -> Outcome? {
        let host = nodes.hosts[0]
        nodes.run(until: { host.node?.phase == .ready })
        token += 1
        nodes.turn(host) { $0.coordinator.submit(operation, key: name, slot: slot, consistency: .quorum, token: token) }
        nodes.run(until: { host.answers[token] != nil }, within: .seconds(4))
        return host.answers[token]
    }

    /// Fails the test unless the read is answered.
    func value(_ name: [UInt8], in slot: Slot, line: UInt = #line) -> [UInt8]? {
        switch ask(.get, name, in: slot) {
        case .found(let entry): return entry.value
        case .notFound: break
        case let other: XCTFail("the read gives \(String(describing: other))", line: line)
        }
        return nil
    }

    var shardCounts: [Int] { nodes.hosts.compactMap { $0.node?.replicator.configurations.shards.count } }
}
