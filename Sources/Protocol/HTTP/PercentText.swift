import TorcBase

/// Bytes as URLs have them: `%` and two hexadecimal digits stand for any byte (RFC 3986, section 2.1).
enum PercentText {
    /// - Parameter plusIsSpace: as forms write it, in a query.
    /// - Returns: nil: a `%` without its digits.
    static func decode(_ text: ArraySlice<UInt8>, plusIsSpace: Bool = false) -> [UInt8]? {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(text.count)
        var at = text.startIndex
        while at < text.endIndex {
            let byte = text[at]
            if byte == UInt8(ascii: "%") {
                guard at + 2 < text.endIndex, let high = Hex.value(ofDigit: text[at + 1]),
                    let low = Hex.value(ofDigit: text[at + 2])
                else { return nil }
                bytes.append(high << 4 | low)
                at += 3
            } else {
                bytes.append(plusIsSpace && byte == UInt8(ascii: "+") ? UInt8(ascii: " ") : byte)
                at += 1
            }
        }
        return bytes
    }

    /// As a part of a path that is read back as it was, by a browser too.
    static func append(_ bytes: some Sequence<UInt8>, to output: inout [UInt8]) {
        let digits = Array("0123456789ABCDEF".utf8)
        for byte in bytes {
            if isPlain(byte) {
                output.append(byte)
            } else {
                output += [UInt8(ascii: "%"), digits[Int(byte >> 4)], digits[Int(byte & 0xF)]]
            }
        }
    }

    private static func isPlain(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: "0")...UInt8(ascii: "9"):
            true
        default: "-._~:/@,;=!$".utf8.contains(byte)
        }
    }
}
