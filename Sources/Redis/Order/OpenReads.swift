import TorcModel

/// Says which writes of a connection must wait for its unanswered reads (docs/design/consistency.md#pipelines).
///
/// Invariant: no write is sent while an earlier read that may touch one of its keys is open. So a read never sees a later write of its
/// own connection, although the coordinator may resend it after that write would have run.
///
/// The parameter `open` has the sequences from the connection's oldest unanswered request up to the request in question. A read counts
/// as open until all before it are answered too, so answers need no bookkeeping. A request with unknown keys may touch any key.
package final class OpenReads {
    /// True if the connection keeps its order in database 0 by slot. All keys of a slot then count as one.
    package var comparesSlots: Bool = false {
        didSet { if comparesSlots != oldValue { unknownKeysEnd = end } }
    }
    /// The sequence of the latest write that had to wait.
    package private(set) var heldSequence: UInt64?
    #if DEFECTS
        package var defect: Defect?
    #endif

    private var hashes: ReadHashes = ReadHashes()
    /// The sequence after the latest read, and after the latest one that is missing from `hashes`.
    private var end: UInt64 = 0
    private var unknownKeysEnd: UInt64 = 0

    package init() {}

    // MARK: Reads

    /// Each `note` records a read, and ignores a write.
    package func note(_ request: RequestView, behind open: Range<UInt64>) {
        if !request.isWrite { note(behind: open) { allHashes(of: request, satisfy: $0) } }
    }

    package func note(_ operation: Operation, key: [UInt8], in slot: Slot, behind open: Range<UInt64>) {
        if !operation.isWrite { note(behind: open) { allHashes(of: operation, key, slot, satisfy: $0) } }
    }

    @inline(__always)
    private func note(behind open: Range<UInt64>, _ allHashes: (_ satisfy: (UInt64) -> Bool) -> Bool) {
        end = max(end, open.upperBound + 1)
        if !allHashes({ hashes.insert($0, behind: open) }) { unknownKeysEnd = end }
    }

    // MARK: Writes

    /// - Returns: how many of the requests come before the first write that must wait, perhaps for a read among them.
    package func admit(_ requests: UnsafeBufferPointer<RequestView>, behind open: Range<UInt64>) -> Int {
        func earlier(than index: Int) -> Range<UInt64> { open.lowerBound..<open.upperBound + UInt64(index) }
        var noted: Int = 0
        for index in requests.indices where requests[index].isWrite {
            for read in noted..<index { note(requests[read], behind: earlier(than: read)) }
            noted = index + 1
            if holds(behind: earlier(than: index), { allHashes(of: requests[index], satisfy: $0) }) { return index }
        }
        return requests.count
    }

    package func holds(_ operation: Operation, key: [UInt8], in slot: Slot, behind open: Range<UInt64>) -> Bool {
        operation.isWrite && holds(behind: open) { allHashes(of: operation, key, slot, satisfy: $0) }
    }

    /// A script counts as a write unless its command is read-only.
    package func holds(_ command: RESPCommand, in database: Database, behind open: Range<UInt64>) -> Bool {
        holds(behind: open) { isFree in
            guard let info = CommandTable.find(command), info.accepts(count: command.count) else { return true }
            let mayWrite: Bool = if case .script(let kind) = info.kind { !kind.isReadOnly } else { info.isWrite }
            guard mayWrite else { return true }
            guard comparesSlots, database == .zero else { return Self.allHashes(of: command, satisfy: isFree) }
            guard let reach = try? info.reach(of: command, in: database) else { return false }
            guard reach.spansSlots else { return isFree(Self.hash(of: reach.slot)) }
            return info.keys(of: command).allSatisfy { isFree(Self.hash(of: Slot(key: $0))) }
        }
    }

    /// - Parameter mayPass: gets a test for the hashes that no open read has.
    @inline(__always)
    private func holds(behind open: Range<UInt64>, _ mayPass: (_ isFree: (UInt64) -> Bool) -> Bool) -> Bool {
        guard end > open.lowerBound, !open.isEmpty else { return false }
        #if DEFECTS
            if defect == .writePastOpenReads { return false }
        #endif
        if mayPass({ unknownKeysEnd <= open.lowerBound && !hashes.contains($0, among: open) }) { return false }
        heldSequence = open.upperBound
        return true
    }

    // MARK: What a request touches

    /// Each `allHashes` returns false if the request's keys are unknown.
    @inline(__always)
    private func allHashes(of request: RequestView, satisfy test: (UInt64) -> Bool) -> Bool {
        switch request.kind {
        case .get, .set: test(hash(ofName: request.key, in: request.slot))
        case .command(let command) where comparesSlots && command.database == .zero: test(Self.hash(of: request.slot))
        case .command(let command): command.withArguments { Self.allHashes(of: $0, satisfy: test) } ?? false
        case .other: false
        }
    }

    private func allHashes(of operation: Operation, _ key: [UInt8], _ slot: Slot, satisfy test: (UInt64) -> Bool) -> Bool {
        func testName(_ name: [UInt8]) -> Bool { name.withUnsafeBytes { test(hash(ofName: $0, in: slot)) } }
        switch operation {
        case .get, .write: return testName(key)
        case .query(.entries(let names)), .query(.entriesSince(let names, _)): return names.allSatisfy(testName)
        case .batch(let items): return items.allSatisfy { testName($0.key) }
        case .procedure(let procedure) where comparesSlots && procedure.database == .zero:
            return !procedure.spansSlots && test(Self.hash(of: slot))
        case .procedure(let procedure):
            return procedure.expectations.allSatisfy { testName($0.key) }
                && procedure.commands.allSatisfy { Self.allHashes(of: $0, satisfy: test) }
        case .query, .lock, .crossSlot, .mirror: return false
        }
    }

    private static func allHashes(of command: RESPCommand, satisfy test: (UInt64) -> Bool) -> Bool {
        var result: Bool = false
        command.withWords { result = allHashes(of: $0, satisfy: test) }
        return result
    }

    private static func allHashes(of arguments: UnsafeBufferPointer<UnsafeRawBufferPointer>, satisfy test: (UInt64) -> Bool)
        -> Bool
    {
        guard let name = arguments.first, let info = CommandTable.find(name) else { return false }
        return info.allKeys(of: arguments) { test(XXH3.hash($0)) }
    }

    /// A key has the same hash in every database, as it has among a command's arguments.
    @inline(__always)
    private func hash(ofName name: UnsafeRawBufferPointer, in slot: Slot) -> UInt64 {
        guard Space(of: name, in: slot) == .database else { return comparesSlots ? Self.hash(of: slot) : XXH3.hash(name) }
        return XXH3.hash(UnsafeRawBufferPointer(rebasing: name[Space.prefixBytes...]))
    }

    private static func hash(of slot: Slot) -> UInt64 { UInt64(slot.rawValue) }
}
