import CTorcDecimal
import Glibc

extension Context {
    func text(ofScore score: Double) -> Bytes {
        if score.magnitude < 1e17, case let whole = Int(score), Double(whole).bitPattern == score.bitPattern {
            return decimal(whole)
        }
        let start: UnsafeMutablePointer<CChar> = room(Int(TORC_DOUBLE_BYTES_MAX)).assumingMemoryBound(to: CChar.self)
        return Bytes(start: start, count: Int(torc_double_format(score, start)))
    }

    /// ZSCAN of a large sorted set prints 17 digits, as in Redis.
    func text(ofScannedScore score: Double) -> Bytes {
        if score.magnitude < 1e17, score == score.rounded() { return text(ofScore: score) }
        let start: UnsafeMutablePointer<CChar> = room(32).assumingMemoryBound(to: CChar.self)
        return Bytes(start: start, count: Int(withVaList([score]) { vsnprintf(start, 32, "%.17g", $0) }))
    }

    func reply(score: Double?) {
        guard let score else { return reply.null() }
        reply(double: text(ofScore: score))
    }

    /// RESP2 has no doubles, and gets a string.
    func reply(double text: Bytes) {
        guard reply.version == .three else { return reply.bulk(text) }
        reply.output.bytes.append(upTo: text.count + 3) { start in
            UnsafeMutableRawPointer(start + 1).setBytes(text)
            (start[0], start[text.count + 1], start[text.count + 2]) = (UInt8(ascii: ","), 0x0D, 0x0A)
            return text.count + 3
        }
    }
}
