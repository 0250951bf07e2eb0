/// The byte that precedes a value and names its encoding. Redis assigns the numbers: do not change them.
enum RDBType: UInt8 {
    case string = 0
    case list = 1
    case set = 2
    case sortedSetWithTextScores = 3
    case hash = 4
    case sortedSet = 5
    case earlyModule = 6
    case module = 7
    case hashZipmap = 9
    case listZiplist = 10
    case intset = 11
    case sortedSetZiplist = 12
    case hashZiplist = 13
    case quicklist = 14
    case stream = 15
    case hashListpack = 16
    case sortedSetListpack = 17
    case quicklist2 = 18
    /// Adds the counters from which a group's lag follows.
    case stream2 = 19
    case setListpack = 20
    /// Adds the active time of consumers.
    case stream3 = 21
    /// Redis and Valkey share the numbers up to here. Valkey has its own layout for this one, path hashes under the next number, and
    /// none of the others.
    case earlyExpiringHash = 22
    case earlyExpiringHashListpack = 23
    case expiringHash = 24
    case expiringHashListpack = 25
    /// Adds the records of idempotent producers.
    case stream4 = 26
    /// Adds the entries that XNACK has released.
    case stream5 = 27
    case array = 28
    case templateHashListpack = 29
    case sharedTemplateHashListpack = 30
    case templateHash = 31
    case sharedTemplateHash = 32
    /// From Redis 8.12 on. Its content is a Roaring bitmap.
    case bitmap = 33
    case expiringSetListpack = 34
    case expiringSet = 35
    case rateLimiter = 36
    /// Not a type: it precedes the type of a key to which a module has attached metadata.
    case keyMetadata = 243

    func isAtLeast(_ other: RDBType) -> Bool { rawValue >= other.rawValue }
}
