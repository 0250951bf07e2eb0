import TorcBase
import TorcEngine
import TorcRedis

/// SETBIT, GETBIT, BITCOUNT and BITPOS. Bit 0 is the highest bit of the first byte.
enum BitCommands {
    static let table: [String: Handler] = [
        "getbit": { context throws(RedisFault) in
            let offset: Int = try offset(context)
            context.reply(flag: isSet(offset, in: try context.string(1).bytes))
        },
        "setbit": setBit, "bitcount": countBits, "bitpos": findBit,
    ]

    private static func offset(_ context: Context) throws(RedisFault) -> Int {
        guard let offset = context[2].integer, (0..<Int64(Limits.valueBytesMax) * 8).contains(offset) else {
            throw RedisFault("ERR bit offset is not an integer or out of range")
        }
        return Int(offset)
    }

    static func isSet(_ offset: Int, in value: Bytes) -> Bool {
        offset / 8 < value.count && value[offset / 8] & 0x80 >> UInt8(offset % 8) != 0
    }

    private static func setBit(_ context: Context) throws(RedisFault) {
        let offset: Int = try offset(context)
        guard let bit = context[3].integer, bit == 0 || bit == 1 else {
            throw RedisFault("ERR bit is not an integer or out of range")
        }
        let entry: DraftEntry = try context.string(1)
        let wasSet: Bool = isSet(offset, in: entry.bytes)
        let flips: Bool = wasSet != (bit == 1)
        // A bit that has the value already is no change.
        if flips || offset / 8 >= entry.bytes.count {
            let bytes: UnsafeMutableRawBufferPointer = try context.editString(entry, countMin: offset / 8 + 1)
            if flips { bytes[offset / 8] ^= 0x80 >> UInt8(offset % 8) }
            context.draft.note(.setbit, of: entry)
        }
        context.reply(flag: wasSet)
        try context.spend(bytes: entry.bytes.count)
    }

    // Redis checks the range of the following two only if the key exists.

    private static func countBits(_ context: Context) throws(RedisFault) {
        let entry: DraftEntry = try context.string(1)
        guard entry.isThere else { return context.reply.integer(0) }
        context.reply.integer(try BitRange(ofCount: context)?.countOnes(in: entry.bytes) ?? 0)
        try context.spend(bytes: entry.bytes.count)
    }

    private static func findBit(_ context: Context) throws(RedisFault) {
        let bit: Int = try context.integer(2)
        guard bit == 0 || bit == 1 else { throw RedisFault("ERR The bit argument must be 1 or 0.") }
        let entry: DraftEntry = try context.string(1)
        guard entry.isThere else { return context.reply.integer(-bit) }
        context.reply.integer(try BitRange(ofPosition: context).position(ofOne: bit == 1, in: entry.bytes))
        try context.spend(bytes: entry.bytes.count)
    }
}
