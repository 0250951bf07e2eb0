import TorcModel

/// A name under which Sentinel clients ask for a master, and the database whose leader that is.
package struct SentinelName: Equatable, Sendable, CustomStringConvertible {
    package static let standard: SentinelName = SentinelName(name: "mymaster", database: .zero)

    package let name: String
    package let database: Database

    /// The slot whose leader is named. A sharded database 0 has no leader, so it goes by the slot that it would have in the
    /// other layout: all nodes then agree on a living node, which changes only when it fails.
    package var slot: Slot { Slot(key: Array("db\(database.number)".utf8)) }

    package var description: String { database == .zero ? name : "\(name)=\(database.number)" }
}

extension SentinelName {
    /// Reads `NAME` or `NAME=DATABASE`. Events and INFO separate their fields with spaces and commas, so a name has neither.
    package init?(_ text: String) {
        let parts: [Substring] = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        guard (1...255).contains(parts[0].utf8.count),
            parts[0].utf8.allSatisfy({ (0x21...0x7E).contains($0) && $0 != UInt8(ascii: ",") }),
            let number = parts.count == 1 ? 0 : UInt8(parts[1])
        else { return nil }
        self.init(name: String(parts[0]), database: Database(number: number))
    }
}
