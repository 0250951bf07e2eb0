import TorcConsole
import TorcRDB
import TorcRingAccess
import TorcSnapshot
import TorcUV

/// IMPORT -verify: compares a snapshot with the ring, key by key and in both directions. It writes nothing.
struct Verification {
    private(set) var keyCount: Int = 0
    private(set) var differenceCount: Int = 0
    private let ring: RingServer
    private let loop: Loop
    /// In milliseconds: how exactly the source tells an expiry.
    private let tolerance: UInt64
    private let report: (String) -> Void
    private var databases: DatabaseMap
    private var seen: Set<SIMD2<Int>> = []
    private var batch: [RDBKey] = []
    private var batchBytes: Int = 0

    init(_ ring: RingServer, on loop: Loop, _ databases: DatabaseMap, tolerance: UInt64, report: @escaping (String) -> Void) {
        (self.ring, self.loop, self.databases, self.tolerance, self.report) = (ring, loop, databases, tolerance, report)
    }

    mutating func add(_ record: RDBRecord) throws(CLIError) {
        switch record {
        case .moduleData: break
        case .library(let text):
            if try !ring.libraries().contains(text) {
                note("the library \(KeyName.shown(Array(text.prefix { $0 != 0x0A }))) is missing or differs")
            }
        case .key(let key):
            guard seen.insert(key.keyName.fingerprint).inserted else { return }
            keyCount += 1
            if let obstacle = key.obstacle { return note("\(key.keyName) is missing: \(obstacle)") }
            if batch.last?.database != key.database || batch.count >= 1_000 || batchBytes >= KeyLoader.batchBytesMax {
                try compareBatch()
            }
            batch.append(key)
            if case .value(let value) = key.content { batchBytes += value.byteCount }
        }
    }

    /// Looks for keys that only the ring has.
    /// - Parameter others: databases of the source to look at although it has no keys in them.
    mutating func finish(alsoIn others: [Int]) throws(CLIError) {
        try compareBatch()
        for database in others where databases.includes(database) { _ = try? databases.use(database) }
        for (target, source) in databases.used.sorted(by: <) {
            try ring.scan(target) { keys in
                for key in keys where seen.insert(KeyName(source, key).fingerprint).inserted {
                    note("\(KeyName(target, key)) is only in the ring")
                }
            }
        }
    }

    private mutating func compareBatch() throws(CLIError) {
        guard let database = batch.first?.database else { return }
        let copies: [DumpedKey?] = try ring.dump(batch.map(\.name), in: databases.use(database).target)
        let now: UInt64 = loop.walltime
        for (key, copy) in zip(batch, copies) {
            if let how = difference(of: try copy?.decoded(in: database), from: key, at: now) { note("\(key.keyName) \(how)") }
        }
        (batch, batchBytes) = ([], 0)
    }

    private func difference(of copy: RDBKey?, from key: RDBKey, at now: UInt64) -> String? {
        guard case .value(let value) = key.content, key.expiry ?? .max > now else { return nil }
        let rows: [[UInt8]]? = value.comparable(at: now)
        guard let copy, case .value(let other) = copy.content else { return rows == nil ? nil : "is missing" }
        guard rows == other.comparable(at: now) else { return "has another value" }
        let (one, two): (UInt64, UInt64) = (key.expiry ?? 0, copy.expiry ?? 0)
        return max(one, two) - min(one, two) <= tolerance ? nil : "has another expiry"
    }

    private mutating func note(_ line: String) {
        differenceCount += 1
        if differenceCount <= 100 { report(line) }
    }
}
