import TorcModel
import TorcProtocol

/// What all nodes of a ring go by.
public struct TorcSettings: Equatable, Sendable {
    /// A slot that was placed by hand.
    public struct Pin: Equatable, Sendable {
        public let slot: TorcSlot
        /// First who is to lead it; the ring adds what is missing. Empty: it is placed by hand no longer.
        public let members: [String]
    }

    /// The change of the ring's history that made them; nil: nobody has made any, and each node's `-replicas` holds.
    public let change: UInt64?
    /// How many nodes are to keep each key.
    public let replicas: Int
    public let pins: [Pin]
    /// Which events of keys are published, in the letters of Redis's `notify-keyspace-events`; empty: none.
    public let keyspaceEvents: String
    /// Whether leaders answer reads under a lease, without asking another member.
    public let readLeases: Bool
    /// True if the ring was founded with `-db0 single`: all keys of database 0 are in one slot.
    public let hasSingleDatabaseZero: Bool
    /// All of it, as the node sent it: one JSON object.
    public let json: String
}

extension TorcSettings: RingAnswer {
    package static let what = "settings"

    package init?(json: [UInt8]) {
        guard let tree = JSONReader.read(json), let replicas = tree["replicas"]?.count, let pins = tree["pins"] else {
            return nil
        }
        self.init(
            change: tree["change"]?.count, replicas: Int(clamping: replicas), pins: pins.elements.compactMap { Pin($0) },
            keyspaceEvents: tree["notify_keyspace_events"]?.text ?? "", readLeases: tree["read_leases"] == .boolean(true),
            hasSingleDatabaseZero: tree[DatabaseLayout.settingName]?.text == DatabaseLayout.single.rawValue,
            json: String(decoding: json, as: UTF8.self))
    }
}

extension TorcSettings.Pin {
    init?(_ value: JSONValue?) {
        guard let value, let slot = TorcSlot(value["slot"]) else { return nil }
        self.init(slot: slot, members: value["members"]?.elements.compactMap(\.text) ?? [])
    }
}
