/// The conditions that can keep work out of a shard, and which of them stop each kind of work.
struct Obstacles: OptionSet {
    let rawValue: UInt16

    /// This node does not lead the shard, or has not opened it yet.
    static var notServing: Obstacles { Obstacles(rawValue: 1 << 0) }
    /// A planned change waits for the pending writes.
    static var closing: Obstacles { Obstacles(rawValue: 1 << 1) }
    /// This node has voted on the next epoch.
    static var sealed: Obstacles { Obstacles(rawValue: 1 << 2) }
    static var incomplete: Obstacles { Obstacles(rawValue: 1 << 3) }
    static var corrupt: Obstacles { Obstacles(rawValue: 1 << 4) }
    /// The copies differ, and no digest has a majority.
    static var disputed: Obstacles { Obstacles(rawValue: 1 << 5) }
    /// A `SlotLock` is in the table or in the log.
    static var storedLock: Obstacles { Obstacles(rawValue: 1 << 6) }
    static var reservation: Obstacles { Obstacles(rawValue: 1 << 7) }
    /// A long command that has read nothing yet, and one that has.
    static var queuedCommand: Obstacles { Obstacles(rawValue: 1 << 8) }
    static var runningCommand: Obstacles { Obstacles(rawValue: 1 << 9) }
    /// Requests are in the wait queue. A partial shard tracks that by slot instead.
    static var waiters: Obstacles { Obstacles(rawValue: 1 << 10) }
    /// A long command that holds only some keys of its databases (`HeldKeys`).
    static var keyedCommand: Obstacles { Obstacles(rawValue: 1 << 11) }

    static var longCommand: Obstacles { queuedCommand + runningCommand + keyedCommand }
    static var locks: Obstacles { storedLock + reservation + longCommand }
    private static var notWritable: Obstacles { notServing + closing + incomplete + corrupt }

    // MARK: What stops each kind of work

    /// Requests that can wait. Whether they also wait for locks and for each other depends on the request (`Admission.decide`).
    static var forRead: Obstacles { notServing + sealed + corrupt }
    static var forWrite: Obstacles { forRead + closing }
    /// Answering a read that has already been computed.
    static var forAnswer: Obstacles { forRead + incomplete + disputed }
    /// Requests that run straight from their buffer. If anything is in the way, they are copied and admitted like the others.
    static var forReadInPlace: Obstacles { forAnswer + locks + waiters }
    static var forWriteInPlace: Obstacles { forReadInPlace + closing }
    /// Expiry, eviction, flushes and garbage collection.
    static var forUpkeep: Obstacles { notWritable + sealed + storedLock + reservation + runningCommand }
    /// Trying the commands of blocked clients. That changes nothing, and a hot shard may never be without a reservation.
    static var forWaking: Obstacles { notWritable + storedLock + queuedCommand + runningCommand }
    /// Looking for `StoredCommits`, and applying or removing what a decided lock holds.
    static var forLockRecovery: Obstacles { notWritable }
    static var forUnlocking: Obstacles { notWritable + sealed + disputed }

    /// Unlike an array literal, this is always folded into a constant.
    static func + (left: Obstacles, right: Obstacles) -> Obstacles { Obstacles(rawValue: left.rawValue | right.rawValue) }

    func includeAny(_ others: Obstacles) -> Bool { rawValue & others.rawValue != 0 }
}
