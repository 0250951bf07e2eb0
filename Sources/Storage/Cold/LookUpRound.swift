import Synchronization
import TorcModel
import TorcStore

/// Some keys that threads look up in the database side by side, and what they have found.
///
/// A key may stay without a finding: too many bytes of findings wait already, or its record cannot be read. In the end the loop
/// reads such a key itself, and meets the failure where it can report it.
final class LookUpRound: Sendable {
    typealias Name = (slot: Slot, key: [UInt8])
    /// Without a record: the database has none.
    typealias Finding = (name: Name, record: [UInt8]?)

    /// The bytes that the findings of several rounds may still take. It goes below zero by one record at most.
    final class Allowance: Sendable {
        fileprivate let bytes: Mutex<Int>

        init(bytes: Int) { self.bytes = Mutex(bytes) }
    }

    let names: [Name]
    /// Of the batch that was open when it began.
    let ticket: Ticket
    /// What is found has every batch up to here.
    let stored: UInt64
    private let allowance: Allowance
    /// True if the keys that are left are not read once a finding has had no room.
    private let stopsWhenFull: Bool
    private let isStopped: Atomic<Bool> = Atomic(false)
    private let left: Atomic<Int>
    private let kept: Mutex<[Finding]> = Mutex([])

    init(_ names: [Name], ticket: Ticket, stored: UInt64, allowance: Allowance, stopsWhenFull: Bool) {
        self.names = names
        self.ticket = ticket
        self.stored = stored
        self.allowance = allowance
        self.stopsWhenFull = stopsWhenFull
        left = Atomic(names.count)
    }

    var isOver: Bool { left.load(ordering: .acquiring) == 0 }
    var findingCount: Int { kept.withLock { $0.count } }

    func takeFindings() -> [Finding] {
        let findings: [Finding] = kept.withLock { exchange(&$0, with: []) }
        allowance.bytes.withLock { $0 += findings.reduce(0) { $0 + ($1.record?.count ?? 0) } }
        return findings
    }

    /// Once for each of its names, on any thread.
    /// - Returns: whether that was the last.
    func lookUp(_ name: Name, in database: RocksDatabase, onRead: (@Sendable () -> Void)?) -> Bool {
        if !isStopped.load(ordering: .relaxed) {
            onRead?()
            try? keep(database.get(.data, key: StorageKey.data(name.slot, name.key)), of: name)
        }
        return left.subtract(1, ordering: .acquiringAndReleasing).newValue == 0
    }

    private func keep(_ record: [UInt8]?, of name: Name) {
        let fits: Bool = allowance.bytes.withLock { bytes in
            guard let record else { return true }
            guard bytes > 0 else { return false }
            bytes -= record.count
            return true
        }
        if fits {
            kept.withLock { $0.append((name, record)) }
        } else if stopsWhenFull {
            isStopped.store(true, ordering: .relaxed)
        }
    }
}
