import TorcBase

/// A key and its database.
package struct KeyName: Hashable, CustomStringConvertible {
    private static let shownBytesMax: Int = 100

    package let database: Int
    package let bytes: [UInt8]

    package init(_ database: Int, _ bytes: [UInt8]) { (self.database, self.bytes) = (database, bytes) }

    package var description: String { "key \(Self.shown(bytes)) of database \(database)" }

    /// In quotes, on one line, and cut short.
    package static func shown(_ bytes: [UInt8]) -> String {
        "\"\(VisibleText.line(String(decoding: bytes.prefix(shownBytesMax), as: UTF8.self)))\(bytes.count > shownBytesMax ? "…" : "")\""
    }

    /// 128 bits that stand for it within one process, so that a set of all keys stays small.
    package var fingerprint: SIMD2<Int> {
        func hash(_ salt: UInt8) -> Int {
            var hasher: Hasher = Hasher()
            hasher.combine(salt)
            hasher.combine(database)
            bytes.withUnsafeBytes { hasher.combine(bytes: $0) }
            return hasher.finalize()
        }
        return SIMD2(hash(0), hash(1))
    }
}
