import CTorcDecimal
import TorcEngine
import TorcModel
import TorcRedis

/// INCREX: adds to a number within bounds, and changes its expiry. It replies with the value and with what was added.
///
/// A sum outside the bounds changes nothing, not even the expiry, unless SATURATE moves it to the nearest bound.
struct BoundedIncrement {
    private enum Amount {
        case integer(Int)
        case decimal(Bytes)
    }

    private let context: Context
    private var amount: Amount?
    private var lower: Bytes?
    private var upper: Bytes?
    private var saturates: Bool = false
    /// The time and PERSIST, as GETEX has them.
    private var lifetime: SetOptions = SetOptions()
    /// ENX: the time is only for a key that has no expiry.
    private var sparesExpiry: Bool = false

    init(_ context: Context) throws(RedisFault) {
        self.context = context
        var index: Int = 2
        while index < context.count {
            if takeFlag(context[index]) {
                index += 1
            } else {
                guard index + 1 < context.count else { throw .syntax }
                try takeOption(context[index], operand: index + 1)
                index += 2
            }
        }
    }

    private mutating func takeFlag(_ word: Bytes) -> Bool {
        if word.means("saturate"), !saturates {
            saturates = true
        } else if word.means("persist"), !lifetime.persists, lifetime.time == nil, !sparesExpiry {
            lifetime.persists = true
        } else if word.means("enx"), !lifetime.persists, !sparesExpiry {
            sparesExpiry = true
        } else {
            return false
        }
        return true
    }

    private mutating func takeOption(_ word: Bytes, operand index: Int) throws(RedisFault) {
        let operand: Bytes = context[index]
        if word.means("byint"), amount == nil {
            amount = .integer(try Self.integer(operand, named: "Increment"))
        } else if word.means("byfloat"), amount == nil {
            guard torc_decimal_is_finite(try decimal(operand, named: "Increment")) != 0 else {
                throw RedisFault("ERR BYFLOAT increment cannot be Infinity")
            }
            amount = .decimal(operand)
        } else if word.means("lbound"), lower == nil {
            lower = operand
        } else if word.means("ubound"), upper == nil {
            upper = operand
        } else if let unit = TimeUnit(option: word), lifetime.time == nil, !lifetime.persists {
            lifetime.time = (unit, index)
        } else {
            throw .syntax
        }
    }

    func run() throws(RedisFault) {
        switch amount ?? .integer(1) {
        case .integer(let amount): try add(integer: amount)
        case .decimal(let amount): try add(decimal: amount)
        }
    }

    private func add(integer amount: Int) throws(RedisFault) {
        let least: Int = try lower.map { word throws(RedisFault) in try Self.integer(word, named: "LBOUND") } ?? .min
        let most: Int = try upper.map { word throws(RedisFault) in try Self.integer(word, named: "UBOUND") } ?? .max
        guard least <= most else { throw .crossedBounds }
        let (expiry, entry): (Timestamp?, DraftEntry) = try (newExpiry(), context.string(1))
        guard let old = entry.isThere ? entry.bytes.integer.map(Int.init) : 0 else { throw .notAnInteger }
        let sum: Int128 = Int128(old) + Int128(amount)
        let bounded: Int = min(max(Int(clamping: sum), least), most)
        let applies: Bool = saturates || Int128(bounded) == sum
        guard let added = applies ? Int(exactly: Int128(bounded) - Int128(old)) : 0 else {
            throw RedisFault("ERR applied increment would overflow")
        }
        if applies { try store(context.decimal(bounded), at: entry, as: .incrby, expiry: expiry) }
        context.reply.array(2)
        context.reply.integer(old + added)
        context.reply.integer(added)
    }

    private func add(decimal amount: Bytes) throws(RedisFault) {
        let least: UnsafePointer<CChar>? = try lower.map { word throws(RedisFault) in try decimal(word, named: "LBOUND") }
        let most: UnsafePointer<CChar>? = try upper.map { word throws(RedisFault) in try decimal(word, named: "UBOUND") }
        guard torc_decimal_are_ordered(least, most) != 0 else { throw .crossedBounds }
        let (expiry, entry): (Timestamp?, DraftEntry) = try (newExpiry(), context.string(1))
        let old: UnsafePointer<CChar> = try decimal(entry.isThere ? entry.bytes : context.decimal(0), named: "value")
        guard torc_decimal_is_finite(old) != 0 else { throw RedisFault("ERR value cannot be Infinity") }
        let room: Int = Int(TORC_DECIMAL_BYTES_MAX)
        let texts: UnsafeMutablePointer<CChar> = context.room(2 * room).assumingMemoryBound(to: CChar.self)
        let step: TorcDecimalStep = torc_decimal_add_within(
            old, context.terminated(amount), least, most, saturates ? 1 : 0, texts, texts + room)
        guard step.valueLength > 0, step.addedLength > 0 else { throw RedisFault("ERR applied increment would be Infinity") }
        let value: Bytes = Bytes(start: texts, count: Int(step.valueLength))
        if step.applies != 0 { try store(value, at: entry, as: .incrbyfloat, expiry: expiry) }
        context.reply.array(2)
        context.reply(double: value)
        context.reply(double: Bytes(start: texts + room, count: Int(step.addedLength)))
    }

    private func newExpiry() throws(RedisFault) -> Timestamp? {
        guard !sparesExpiry || lifetime.time != nil else { throw RedisFault("ERR ENX flag requires an expiration") }
        return try lifetime.expiry(in: context)
    }

    private func store(_ value: Bytes, at entry: DraftEntry, as event: KeyEvent.Kind, expiry: Timestamp?) throws(RedisFault) {
        let changesExpiry: Bool = entry.expiry == nil ? expiry != nil : lifetime.persists || expiry != nil && !sparesExpiry
        if changesExpiry, let expiry, expiry <= context.now { return context.delete(entry) }
        context.setString(entry, to: value)
        context.draft.note(event, of: entry)
        if changesExpiry { try context.setExpiry(expiry, of: entry) }
    }

    private static func integer(_ word: Bytes, named name: StaticString) throws(RedisFault) -> Int {
        guard let number = word.integer else { throw RedisFault("ERR \(name) is not an integer or out of range") }
        return Int(number)
    }

    private func decimal(_ word: Bytes, named name: StaticString) throws(RedisFault) -> UnsafePointer<CChar> {
        guard context.isDecimal(word) else { throw RedisFault("ERR \(name) is not a valid float") }
        return context.terminated(word)
    }
}

extension RedisFault {
    fileprivate static let crossedBounds: RedisFault = RedisFault("ERR LBOUND can't be greater than UBOUND")
}
