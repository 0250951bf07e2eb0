/// Text as editors save it. Only a byte order mark tells its encoding.
package enum TextFile {
    /// Why text with a zero byte is refused.
    package static let zeroByteReason: String = "has a zero byte; if it is UTF-16, save it as UTF-8"

    package static func isUTF16(_ bytes: [UInt8]) -> Bool {
        bytes.starts(with: [0xFF, 0xFE]) || bytes.starts(with: [0xFE, 0xFF])
    }

    /// The text in UTF-8, without its mark. Bytes without a mark stay as they are, since a value or password need not be text.
    package static func utf8(of bytes: [UInt8]) -> [UInt8] {
        guard isUTF16(bytes) else { return bytes.starts(with: [0xEF, 0xBB, 0xBF]) ? Array(bytes.dropFirst(3)) : bytes }
        let high: Int = bytes[0] == 0xFF ? 1 : 0
        let units: [UInt16] = stride(from: 2, to: bytes.count - 1, by: 2).map {
            UInt16(bytes[$0 + high]) << 8 | UInt16(bytes[$0 + 1 - high])
        }
        return Array(String(decoding: units, as: UTF16.self).utf8)
    }
}
