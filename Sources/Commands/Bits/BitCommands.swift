import TorcBase
import TorcEngine
import TorcRedis

/// SETBIT, GETBIT, BITCOUNT and BITPOS. Bit 0 is the highest bit of the first byte.
enum BitCommands {
    static let table: [String: Handler] = [
        "getbit": { context throws(RedisFault) in
            let offset: Int = try offset(context)
            context.reply(flag: try byte(at: offset / 8, of: context.string(1), context) & mask(of: offset) != 0)
        },
        "setbit": setBit, "bitcount": countBits, "bitpos": findBit,
    ]

    private static func offset(_ context: Context) throws(RedisFault) -> Int {
        guard let offset = context[2].integer, (0..<Int64(Limits.valueBytesMax) * 8).contains(offset) else {
            throw RedisFault("ERR bit offset is not an integer or out of range")
        }
        return Int(offset)
    }

    private static func mask(of offset: Int) -> UInt8 { 0x80 >> UInt8(offset % 8) }

    /// Beyond its end a string is zeros.
    private static func byte(at index: Int, of entry: DraftEntry, _ context: Context) throws(RedisFault) -> UInt8 {
        index < entry.stringCount ? try context.withBytes(of: entry, in: index..<index + 1) { $0[0] } : 0
    }

    private static func setBit(_ context: Context) throws(RedisFault) {
        let offset: Int = try offset(context)
        guard let bit = context[3].integer, bit == 0 || bit == 1 else {
            throw RedisFault("ERR bit is not an integer or out of range")
        }
        let entry: DraftEntry = try context.string(1)
        let old: UInt8 = try byte(at: offset / 8, of: entry, context)
        let new: UInt8 = bit == 1 ? old | mask(of: offset) : old & ~mask(of: offset)
        // A bit that has the value already is no change.
        if new != old || offset / 8 >= entry.stringCount {
            try context.overwrite(entry, at: offset / 8, with: context.joined(1, of: UInt64(new) << 56))
            context.draft.note(.setbit, of: entry)
        }
        context.reply(flag: old & mask(of: offset) != 0)
    }

    // Redis checks the range of the following two only if the key exists.

    private static func countBits(_ context: Context) throws(RedisFault) {
        let entry: DraftEntry = try context.string(1)
        guard entry.isThere else { return context.reply.integer(0) }
        let count: Int = try BitRange(ofCount: context)?.countOnes(in: entry, context) ?? 0
        context.reply.integer(count)
    }

    private static func findBit(_ context: Context) throws(RedisFault) {
        let bit: Int = try context.integer(2)
        guard bit == 0 || bit == 1 else { throw RedisFault("ERR The bit argument must be 1 or 0.") }
        let entry: DraftEntry = try context.string(1)
        guard entry.isThere else { return context.reply.integer(-bit) }
        let position: Int = try BitRange(ofPosition: context).position(ofOne: bit == 1, in: entry, context)
        context.reply.integer(position)
    }
}
