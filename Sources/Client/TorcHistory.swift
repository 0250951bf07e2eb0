import TorcProtocol

/// What became of a ring: its latest changes, at most 1,000, at every node the same.
public struct TorcHistory: Equatable, Sendable {
    /// A FLUSHDB, FLUSHALL or SWAPDB that a client has sent.
    public struct Flush: Equatable, Sendable {
        /// Since 1970, by the ring's clock. The command took effect after that.
        public let milliseconds: UInt64
        public let command: String
        public let user: String
        public let address: String
    }

    /// The latest last.
    public let changes: [TorcChange]
    /// The latest 100, the latest last.
    public let flushes: [Flush]
    /// All of it, as the node sent it: one JSON object.
    public let json: String
}

extension TorcHistory: RingAnswer {
    package static let what = "history"

    package init?(json: [UInt8]) {
        guard let tree = JSONReader.read(json), let changes = tree["changes"] else { return nil }
        let flushes: [Flush] = (tree["flushes"]?.elements ?? []).map {
            Flush(
                milliseconds: $0["time_ms"]?.text.flatMap { UInt64($0) } ?? 0, command: $0["command"]?.text ?? "",
                user: $0["user"]?.text ?? "", address: $0["address"]?.text ?? "")
        }
        self.init(
            changes: changes.elements.compactMap { TorcChange($0) }, flushes: flushes, json: String(decoding: json, as: UTF8.self)
        )
    }
}
