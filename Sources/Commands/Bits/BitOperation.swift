import TorcEngine
import TorcRedis

/// BITOP.
enum BitOperation {
    case and, or, xor, not

    static let table: [String: Handler] = ["bitop": run]

    private static func run(_ c: Context) throws(RedisFault) {
        let name = c[1]
        guard
            let operation: Self = name.means("and")
                ? .and : name.means("or") ? .or : name.means("xor") ? .xor : name.means("not") ? .not : nil
        else { throw .syntax }
        guard operation != .not || c.count == 4 else {
            throw RedisFault("ERR BITOP NOT must be called with a single source key.")
        }
        var length = 0
        for index in 3..<c.count {
            try c.spend()
            length = max(length, try c.string(index).stringCount)
        }
        let target = try c.target(2)
        c.reply.integer(length)
        guard length > 0 else {
            guard target.isThere else { return }
            c.draft.remove(target)
            return c.draft.note(.del, of: target)
        }
        var result = [UInt8](repeating: operation == .and ? 0xFF : 0, count: length)
        for index in 3..<c.count {
            try c.spend(1 + length / 100)
            let source: DraftEntry = try c.string(index)
            try c.forEachPiece(of: source, in: 0..<source.stringCount) { piece, offset in
                result.withUnsafeMutableBytes { operation.apply(piece, to: .init(rebasing: $0[offset...])) }
                return true
            }
            // Beyond its end the source is zeros.
            guard operation == .and else { continue }
            result.withUnsafeMutableBytes { _ = $0[source.stringCount...].initializeMemory(as: UInt8.self, repeating: 0) }
        }
        result.withUnsafeBytes { c.setString(target, to: $0) }
        c.draft.setExpiry(nil, of: target)
        c.draft.note(.set, of: target)
    }

    private func apply(_ source: Bytes, to result: UnsafeMutableRawBufferPointer) {
        switch self {
        case .and: for index in 0..<source.count { result[index] &= source[index] }
        case .or: for index in 0..<source.count { result[index] |= source[index] }
        case .xor: for index in 0..<source.count { result[index] ^= source[index] }
        case .not: for index in 0..<source.count { result[index] = ~source[index] }
        }
    }
}
