import TorcEngine
import TorcRedis

/// BITFIELD and BITFIELD_RO.
enum BitFieldCommands {
    static let table: [String: Handler] = [
        "bitfield": { c throws(RedisFault) in try run(c, mayWrite: true) },
        "bitfield_ro": { c throws(RedisFault) in try run(c, mayWrite: false) },
    ]

    private struct Step {
        enum Action { case get, set, add }

        let action: Action
        let field: BitField
        let number: Int
        let overflow: BitField.Overflow

        func result(from old: Int) -> Int? {
            if action == .add { return field.fit(Int128(old) + Int128(number), overflow) }
            // To an unsigned field a negative number is a very large one.
            return field.fit(field.isSigned ? Int128(number) : Int128(UInt(bitPattern: number)), overflow)
        }
    }

    private static func run(_ c: Context, mayWrite: Bool) throws(RedisFault) {
        let steps = try steps(c)
        let needed = steps.reduce(0) { $1.action == .get ? $0 : max($0, $1.field.bytes.upperBound) }
        guard mayWrite || needed == 0 else { throw RedisFault("ERR BITFIELD_RO only supports the GET subcommand") }
        let key = try c.string(1)
        let grows = needed > key.stringCount
        if grows { try c.overwrite(key, at: needed - 1, with: c.joined(1, of: 0)) }
        var hasChanged = false
        c.reply.array(steps.count)
        for step in steps {
            try c.spend(4)
            let window: UnsafeMutableRawBufferPointer = try copy(step.field.bytes, of: key, c)
            let old: Int = step.field.read(from: Bytes(window))
            if step.action == .get {
                c.reply.integer(old)
            } else if let new = step.result(from: old) {
                c.reply.integer(step.action == .set ? old : new)
                step.field.write(new, to: window)
                if new != old { try c.overwrite(key, at: step.field.bytes.lowerBound, with: Bytes(window)) }
                hasChanged = hasChanged || grows || new != old
            } else {
                c.reply.null()
            }
        }
        if hasChanged { c.draft.note(.setbit, of: key) }
    }

    /// Beyond its end a string is zeros.
    private static func copy(
        _ range: Range<Int>, of key: DraftEntry, _ c: Context
    ) throws(RedisFault) -> UnsafeMutableRawBufferPointer {
        let window: UnsafeMutableRawBufferPointer = c.draft.scratch(range.count)
        window.initializeMemory(as: UInt8.self, repeating: 0)
        try c.withBytes(of: key, in: range.clamped(to: 0..<key.stringCount)) { window.copyMemory(from: $0) }
        return window
    }

    private static func steps(_ c: Context) throws(RedisFault) -> [Step] {
        var (steps, overflow, index) = ([Step](), BitField.Overflow.wrap, 2)
        while index < c.count {
            try c.spend()
            let word = c[index]
            if word.means("overflow"), index + 1 < c.count {
                overflow = try self.overflow(c[index + 1])
                index += 2
                continue
            }
            let action: Step.Action? = word.means("get") ? .get : word.means("set") ? .set : word.means("incrby") ? .add : nil
            let end = index + (action == .get ? 3 : 4)
            guard let action, end <= c.count else { throw .syntax }
            let field = try BitField(type: c[index + 1], offset: c[index + 2])
            steps.append(
                Step(action: action, field: field, number: action == .get ? 0 : try c.integer(index + 3), overflow: overflow))
            index = end
        }
        return steps
    }

    private static func overflow(_ word: Bytes) throws(RedisFault) -> BitField.Overflow {
        if word.means("wrap") { return .wrap }
        if word.means("sat") { return .saturate }
        if word.means("fail") { return .fail }
        throw RedisFault("ERR Invalid OVERFLOW type specified")
    }
}
