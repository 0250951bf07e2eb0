import Glibc

extension Context {
    /// As `%.17g` prints it.
    func text(ofScore score: Double) -> Bytes {
        if score.magnitude < 1e17, case let whole = Int(score), Double(whole).bitPattern == score.bitPattern {
            return decimal(whole)
        }
        if score.magnitude >= 1, score.magnitude < 1e17 { return text(ofMixed: score) }
        let start = room(32).assumingMemoryBound(to: CChar.self)
        return Bytes(start: start, count: Int(withVaList([score]) { vsnprintf(start, 32, "%.17g", $0) }))
    }

    /// With digits on both sides of the point, as times have them. The arithmetic is exact, and rounds ties to even.
    private func text(ofMixed score: Double) -> Bytes {
        let whole = decimal(Int(score))
        var scale: UInt64 = 1
        for _ in whole.count..<(score < 0 ? 18 : 17) { scale *= 10 }
        let (high, low) = (score.significandBitPattern << UInt64(12 + score.exponent)).multipliedFullWidth(by: scale)
        // 17 digits tell every double from the integers beside it, so this is neither 0 nor `scale`.
        var digits = scale + high + (low > 1 << 63 || low == 1 << 63 && high & 1 == 1 ? 1 : 0)
        while digits % 10 == 0 { digits /= 10 }
        let fraction = decimal(Int(digits))
        UnsafeMutableRawBufferPointer(mutating: fraction)[0] = UInt8(ascii: ".")
        return joined(whole, fraction)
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
