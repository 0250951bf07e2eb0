/// The ring setting `cluster-commands`: which clients get an answer to CLUSTER.
package enum ClusterCommands: String, CaseIterable, Sendable {
    /// All but the libraries that send it to find out what kind of server they have.
    case auto
    case yes, no

    /// As CLIENT SETINFO names rueidis, valkey-go and StackExchange.Redis. Any answer puts them into cluster mode.
    private static let probingLibraries: [String] = ["rueidis", "valkey", "SE.Redis"]

    /// On disk and on the wire: do not change.
    package var number: UInt64 {
        switch self {
        case .auto: 0
        case .yes: 1
        case .no: 2
        }
    }

    init(number: UInt64) { self = Self.allCases.first { $0.number == number } ?? .auto }

    /// Frameworks append their own name in parentheses, or to SE.Redis after a dash. valkey-py is a different library.
    package static func isProbing(library: [UInt8]) -> Bool {
        let name: String = String(decoding: library.prefix { $0 != UInt8(ascii: "(") }, as: UTF8.self)
        return probingLibraries.contains(name) || name.hasPrefix("SE.Redis-")
    }
}
