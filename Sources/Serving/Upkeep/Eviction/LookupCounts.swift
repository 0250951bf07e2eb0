import TorcModel

/// The keyspace hits and misses at this node since it started, by database.
struct LookupCounts {
    struct Counts {
        var hits: UInt64 = 0
        var misses: UInt64 = 0

        @inline(__always)
        fileprivate mutating func add(isHit: Bool) { if isHit { hits &+= 1 } else { misses &+= 1 } }
    }

    /// Plain GETs of a sharded database 0 are counted separately, which saves an array access.
    private var plain: Counts = Counts()
    private var byNumber: [Counts] = Array(repeating: Counts(), count: Database.count)

    subscript(number: UInt8) -> Counts {
        let counts: Counts = byNumber[Int(number)]
        return number == 0 ? Counts(hits: counts.hits &+ plain.hits, misses: counts.misses &+ plain.misses) : counts
    }

    @inline(__always)
    mutating func note(_ name: UnsafeRawBufferPointer, in slot: Slot, isHit: Bool) {
        guard let space = Space(of: name, in: slot) else { return plain.add(isHit: isHit) }
        if space == .database, let database = Database(in: slot) { byNumber[Int(database.number)].add(isHit: isHit) }
    }

    mutating func note(_ count: Int, misses: Int, in database: Database) {
        byNumber[Int(database.number)].hits &+= UInt64(clamping: count - misses)
        byNumber[Int(database.number)].misses &+= UInt64(clamping: misses)
    }
}
