import TorcAdmin
import TorcModel
import TorcRedis

/// The arguments of the commands that have `FIELDS count field …`. They are checked in the order of Redis 8.8, and with its errors.
struct FieldArguments {
    enum Condition { case nx, xx, gt, lt }

    /// Redis's limit, in milliseconds.
    private static var timeMax: UInt64 { 1 << 46 - 1 }
    private static let repeatedList: RedisFault = RedisFault("ERR FIELDS keyword specified multiple times")
    private static let shortList: RedisFault = RedisFault("ERR wrong number of arguments")

    /// The positions of the fields among the arguments; in HSETEX, of the fields and their values.
    private(set) var positions: Range<Int> = 0..<0
    private(set) var expiry: Timestamp?
    /// In HSETEX, FNX is `nx` and FXX is `xx`.
    private(set) var condition: Condition?
    /// PERSIST in HGETEX, KEEPTTL in HSETEX.
    private(set) var hasFlag: Bool = false

    /// Of a command without options.
    init(plain context: Context) throws(RedisFault) {
        guard context[2].means("fields") else {
            throw RedisFault("ERR Mandatory argument FIELDS is missing or not at the right position")
        }
        guard try context.integer(3, atLeast: 1, or: "ERR Number of fields must be a positive integer") == context.count - 4
        else {
            throw RedisFault("ERR The `numfields` parameter must match the number of arguments")
        }
        positions = 4..<context.count
    }

    /// Of HEXPIRE and its variants.
    init(expiring context: Context, _ unit: TimeUnit) throws(RedisFault) {
        expiry = try Self.time(at: 2, unit, in: context)
        var index: Int = 3
        while index < context.count {
            let word: Bytes = context[index]
            if word.means("fields") {
                guard positions.isEmpty else { throw Self.repeatedList }
                guard index + 2 < context.count else {
                    throw RedisFault("ERR FIELDS requires at least numfields and one field argument")
                }
                index = try readList(at: index, step: 1, in: context, or: "ERR Parameter `numFields` should be greater than 0")
                continue
            }
            let given: Condition? =
                word.means("nx") ? .nx : word.means("xx") ? .xx : word.means("gt") ? .gt : word.means("lt") ? .lt : nil
            guard let given else { throw Self.unknown(word) }
            guard condition ?? given == given else { throw RedisFault("ERR Multiple condition flags specified") }
            (condition, index) = (given, index + 1)
        }
        guard !positions.isEmpty else { throw RedisFault("ERR missing FIELDS argument") }
    }

    /// Of HSETEX or HGETEX.
    init(_ context: Context, isSetting: Bool) throws(RedisFault) {
        var index: Int = 2
        while index < context.count {
            let word: Bytes = context[index]
            if word.means("fields") {
                guard positions.isEmpty else { throw Self.repeatedList }
                guard index + 1 < context.count else { throw .arity(context.name) }
                index = try readList(at: index, step: isSetting ? 2 : 1, in: context, or: "ERR invalid number of fields")
                continue
            }
            index += 1
            if isSetting, word.means("fnx") || word.means("fxx") {
                guard condition == nil else { throw RedisFault("ERR Only one of FXX or FNX arguments can be specified") }
                condition = word.means("fnx") ? .nx : .xx
                continue
            }
            let unit: TimeUnit? = TimeUnit(option: word)
            guard unit != nil || word.means(isSetting ? "keepttl" : "persist") else { throw Self.unknown(word) }
            guard expiry == nil, !hasFlag else {
                let flag: String = isSetting ? "KEEPTTL" : "PERSIST"
                throw RedisFault("ERR Only one of EX, PX, EXAT, PXAT or \(flag) arguments can be specified")
            }
            if let unit {
                guard index < context.count else { throw RedisFault("ERR missing expire time") }
                (expiry, index) = (try Self.time(at: index, unit, in: context), index + 1)
            } else {
                hasFlag = true
            }
        }
        guard !positions.isEmpty else { throw RedisFault("ERR missing FIELDS argument") }
    }

    /// Whether the condition of HEXPIRE holds. No expiry counts as later than any.
    func allows(_ new: Timestamp, after old: Timestamp?) -> Bool {
        switch condition {
        case nil: true
        case .nx: old == nil
        case .xx: old != nil
        case .gt: old.map { new > $0 } ?? false
        case .lt: old.map { new < $0 } ?? true
        }
    }

    /// - Returns: the position behind the list.
    private mutating func readList(at index: Int, step: Int, in context: Context, or fault: String) throws(RedisFault) -> Int {
        let count: Int = try context.integer(index + 1, atLeast: 1, or: fault)
        guard count <= Int32.max else { throw RedisFault(fault) }
        guard index + 2 + count * step <= context.count else { throw Self.shortList }
        positions = index + 2..<index + 2 + count * step
        return positions.upperBound
    }

    private static func time(at index: Int, _ unit: TimeUnit, in context: Context) throws(RedisFault) -> Timestamp {
        let number: Int = try context.integer(index)
        guard number >= 0 else { throw RedisFault("ERR invalid expire time, must be >= 0") }
        guard let time = unit.expiry(number, now: context.now), time.milliseconds <= timeMax else {
            throw .invalidExpire(context.name)
        }
        return time
    }

    private static func unknown(_ word: Bytes) -> RedisFault {
        RedisFault("ERR unknown argument: ", ArraySlice(word.prefix(64 << 10)), upTo: 64 << 10)
    }
}
