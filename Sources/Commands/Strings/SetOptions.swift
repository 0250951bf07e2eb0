import TorcEngine
import TorcModel
import TorcRedis

/// The options of SET, MSETEX and GETEX.
struct SetOptions {
    enum Condition: Equatable {
        case always, ifMissing, ifPresent
        case comparing(Comparison)
    }

    var condition: Condition = .always
    /// The unit, and the argument that has the time.
    var time: (unit: TimeUnit, index: Int)?
    var keepsExpiry: Bool = false
    var persists: Bool = false
    var returnsOld: Bool = false

    /// Whether the command has to look at what it replaces.
    var readsOld: Bool { condition != .always || keepsExpiry || returnsOld }

    var compares: Bool { if case .comparing = condition { true } else { false } }

    init() {}

    init(_ context: Context, from first: Int) throws(RedisFault) {
        var index: Int = first
        while index < context.count {
            let word: Bytes = context[index]
            if let unit = TimeUnit(option: word), allows(unit), index + 1 < context.count {
                index += 1
                time = (unit, index)
            } else if word.means("nx"), condition == .always || condition == .ifMissing {
                condition = .ifMissing
            } else if word.means("xx"), condition == .always || condition == .ifPresent {
                condition = .ifPresent
            } else if word.means("get") {
                returnsOld = true
            } else if word.means("keepttl"), time == nil, !persists {
                keepsExpiry = true
            } else if word.means("persist"), time == nil, !keepsExpiry {
                persists = true
            } else if condition == .always, index + 1 < context.count,
                let comparison = Comparison(option: word, operand: index + 1)
            {
                index += 1
                condition = .comparing(comparison)
            } else {
                throw .syntax
            }
            index += 1
        }
    }

    /// A unit may be repeated; the last time counts.
    private func allows(_ unit: TimeUnit) -> Bool { !keepsExpiry && !persists && time?.unit ?? unit == unit }

    @inline(__always)
    func permits(replacing entry: DraftEntry, in context: Context) throws(RedisFault) -> Bool {
        switch condition {
        case .always: true
        case .ifMissing: !entry.isThere
        case .ifPresent: entry.isThere
        case .comparing(let comparison): try comparison.holds(for: entry, in: context)
        }
    }

    /// - Returns: nil if no time was given.
    func expiry(in context: Context) throws(RedisFault) -> Timestamp? {
        guard let (unit, index) = time else { return nil }
        let number: Int = try context.integer(index)
        guard number > 0, let expiry = unit.expiry(number, now: context.now) else { throw .invalidExpire(context.name) }
        return expiry
    }
}
