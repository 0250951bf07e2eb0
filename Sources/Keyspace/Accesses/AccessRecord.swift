import CTorcXXHash
import TorcAdmin
import TorcBase
import TorcEngine
import TorcModel

/// When a key was last read, and its LFU counter, in one word. Nodes send these to each other: do not change the bits.
///
///     bits 36-63   28 bits of the hash of the key's name, never 0
///     bits 8-35    the ring's time in units of 64 ms, which wraps after 198 days
///     bits 0-7     the counter
///
/// The counter is Redis's: it grows with a chance of 1 / ((counter - 5) × `lfu-log-factor` + 1), and falls by one for each
/// `lfu-decay-time` without an access.
struct AccessRecord: Equatable {
    /// Identifies a name within its slot.
    struct ID {
        let part: UInt8
        let tag: UInt64
    }

    static let newKeyCounter: UInt8 = KeyUse.newKeyFrequency
    private static let timeMask: UInt64 = 1 << 28 - 1
    /// A time up to some 19 hours ahead comes from another node's clock, and has not wrapped.
    private static let aheadMax: UInt64 = 1 << 20

    let bits: UInt64

    init(bits: UInt64) { self.bits = bits }

    init(tag: UInt64, at time: Timestamp, counter: UInt8) {
        bits = tag << 36 | (time.milliseconds >> 6 & Self.timeMask) << 8 | UInt64(counter)
    }

    var tag: UInt64 { bits >> 36 }
    var counter: UInt8 { UInt8(truncatingIfNeeded: bits) }
    private var time: UInt64 { bits >> 8 & Self.timeMask }

    /// The access counts as made at the end of its unit. Otherwise a key that was just read could look older than one that was
    /// written 60 ms ago, whose time is exact.
    func idleMilliseconds(at now: Timestamp) -> UInt64 {
        let units: UInt64 = (now.milliseconds >> 6 &- time) & Self.timeMask
        return units > Self.timeMask - Self.aheadMax ? 0 : (units << 6 | now.milliseconds & 63).less(63)
    }

    /// True if this record, which replaces `old`, should be sent to the other members: about once a second, and when the counter
    /// changes.
    func isNews(after old: AccessRecord) -> Bool { time >> 4 != old.time >> 4 || counter != old.counter }

    /// The later access and the higher counter of the two.
    func merged(with other: AccessRecord, at now: Timestamp, _ parameters: Parameters) -> AccessRecord {
        let isLater: Bool = idleMilliseconds(at: now) <= other.idleMilliseconds(at: now)
        let (later, earlier): (AccessRecord, AccessRecord) = isLater ? (self, other) : (other, self)
        let decayed: UInt8 = Self.decay(earlier.counter, idle: earlier.idleMilliseconds(at: now), at: now, parameters)
        return AccessRecord(bits: later.bits & ~0xFF | UInt64(max(later.counter, decayed)))
    }

    /// A key without a record was last used when it was written.
    static func use(_ record: AccessRecord?, writtenAt: Timestamp, at now: Timestamp, _ parameters: Parameters) -> KeyUse {
        let sinceWrite: UInt64 = now.milliseconds.less(writtenAt.milliseconds)
        let idle: UInt64 = min(sinceWrite, record?.idleMilliseconds(at: now) ?? .max)
        return KeyUse(idleMilliseconds: idle, frequency: decay(record?.counter ?? newKeyCounter, idle: idle, at: now, parameters))
    }

    static func increment(_ counter: UInt8, _ parameters: Parameters, using random: inout Random) -> UInt8 {
        let odds: UInt64 = UInt64(counter).less(UInt64(newKeyCounter)) * parameters.lfuLogFactor + 1
        return counter < .max && random.next().multipliedFullWidth(by: odds).high == 0 ? counter + 1 : counter
    }

    /// Counts the full minutes of the clock that have passed, so that a key in steady use decays too.
    private static func decay(_ counter: UInt8, idle: UInt64, at now: Timestamp, _ parameters: Parameters) -> UInt8 {
        guard parameters.lfuDecayMinutes > 0 else { return counter }
        let minutes: UInt64 = now.milliseconds / 60_000 - now.milliseconds.less(idle) / 60_000
        return UInt8(UInt64(counter).less(minutes / parameters.lfuDecayMinutes))
    }
}

extension AccessRecord.ID {
    init(of name: UnsafeRawBufferPointer) {
        let hash: UInt64 = XXH3_64bits(name.baseAddress, name.count)
        self.init(part: UInt8(truncatingIfNeeded: hash), tag: max(hash >> 36, 1))
    }
}
