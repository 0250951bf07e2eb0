import TorcModel

/// Versions as HTTP names them, in quotes: `"3.41"` (RFC 9110, section 8.8.3).
package enum ETag {
    /// What If-Match or If-None-Match lists.
    package enum List: Equatable, Sendable {
        case any
        /// Those that can be a version; the others are of no use here.
        case versions([Version])

        package init(_ text: String) {
            // A tag may contain commas.
            var isQuoted = false
            let items = Array(text.utf8).split { byte in
                if byte == JSONText.quote { isQuoted.toggle() }
                return byte == UInt8(ascii: ",") && !isQuoted
            }.map { $0.filter { $0 != 0x20 && $0 != 0x09 } }
            guard items.first != [UInt8(ascii: "*")] else {
                self = .any
                return
            }
            self = .versions(
                items.compactMap { item in
                    // Caches and proxies that compress mark a tag as weak.
                    let tag = item.dropFirst(item.starts(with: "W/".utf8) ? 2 : 0)
                    return Version(text: String(decoding: tag.filter { $0 != JSONText.quote }, as: UTF8.self))
                })
        }

        package func matches(_ version: Version) -> Bool {
            switch self {
            case .any: true
            case .versions(let versions): versions.contains(version)
            }
        }
    }
}
