/// Two digits a byte, in lower case.
package enum Hex {
    package static let digits = Array("0123456789abcdef".utf8)

    package static func encode(_ bytes: [UInt8]) -> [UInt8] { bytes.flatMap { [digits[Int($0 >> 4)], digits[Int($0 & 15)]] } }

    package static func decode(_ text: ArraySlice<UInt8>) -> [UInt8]? {
        let values = text.compactMap { digits.firstIndex(of: $0) }
        guard values.count == text.count, values.count % 2 == 0 else { return nil }
        return stride(from: 0, to: values.count, by: 2).map { UInt8(values[$0] << 4 | values[$0 + 1]) }
    }

    /// All 16 digits, with leading zeros.
    package static func padded(_ number: UInt64) -> String {
        let text: String = String(number, radix: 16)
        return String(repeating: "0", count: 16 - text.count) + text
    }

    /// Unlike `decode`, this accepts upper case too.
    package static func value(ofDigit byte: UInt8) -> UInt8? {
        switch byte {
        case UInt8(ascii: "0")...UInt8(ascii: "9"): byte - UInt8(ascii: "0")
        case UInt8(ascii: "a")...UInt8(ascii: "f"), UInt8(ascii: "A")...UInt8(ascii: "F"): (byte | 0x20) - UInt8(ascii: "a") + 10
        default: nil
        }
    }
}
