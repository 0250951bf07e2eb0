import TorcBase

/// One assignment to a setting of the ring (`maxmemory=1gb`) or of a database (`db1.maxmemory=100mb`).
package struct Parameter: Hashable, Sendable {
    package enum Name: UInt8, CaseIterable, Sendable {
        // The numbers are on disk and on the wire: do not change them.
        case maxmemory = 1
        case policy = 2
        case samples = 3
        case lfuLogFactor = 4
        case lfuDecayTime = 5
        case scriptTimeLimit = 6
        case durability = 7
        case idleTimeout = 8
        case keepAlive = 9
        case clusterCommands = 10

        package static let ofRing: [Name] = [
            .maxmemory, .policy, .samples, .lfuLogFactor, .lfuDecayTime, .scriptTimeLimit, .idleTimeout, .keepAlive,
            .clusterCommands,
        ]
        package static let ofDatabase: [Name] = [.maxmemory, .policy, .durability]

        package var text: String {
            switch self {
            case .maxmemory: "maxmemory"
            case .policy: "maxmemory-policy"
            case .samples: "maxmemory-samples"
            case .lfuLogFactor: "lfu-log-factor"
            case .lfuDecayTime: "lfu-decay-time"
            case .scriptTimeLimit: "script-time-limit"
            case .durability: "durability"
            case .idleTimeout: "timeout"
            case .keepAlive: "tcp-keepalive"
            case .clusterCommands: "cluster-commands"
            }
        }

        /// A node below this level could not decode the parameter.
        package var level: FeatureLevel { self == .clusterCommands ? .six : .five }

        package var defaultValue: UInt64 {
            switch self {
            case .maxmemory, .policy, .durability, .idleTimeout, .clusterCommands: 0
            case .keepAlive: 60
            case .samples: 5
            case .lfuLogFactor: 10
            case .lfuDecayTime: 1
            case .scriptTimeLimit: 60_000
            }
        }

        var range: ClosedRange<UInt64> {
            switch self {
            case .maxmemory: 0...1 << 60
            case .policy: 0...UInt64(EvictionPolicy.allCases.count - 1)
            case .samples: 1...64
            case .lfuLogFactor, .lfuDecayTime, .idleTimeout, .keepAlive: 0...UInt64(Int32.max)
            case .scriptTimeLimit: 1...3_600_000
            case .durability: 0...UInt64(Durability.allCases.count - 1)
            case .clusterCommands: 0...UInt64(ClusterCommands.allCases.count - 1)
            }
        }
    }

    /// What is assigned to.
    package struct Key: Hashable, Comparable, Sendable {
        package let name: Name
        /// The number of a database, or nil for the whole ring.
        package let database: UInt8?

        package init(_ name: Name, of database: UInt8? = nil) {
            self.name = name
            self.database = database
        }

        var exists: Bool { (database == nil ? Name.ofRing : Name.ofDatabase).contains(name) }

        package static func < (left: Key, right: Key) -> Bool {
            (left.database.map(Int.init) ?? -1, left.name.rawValue) < (right.database.map(Int.init) ?? -1, right.name.rawValue)
        }
    }

    package let key: Key
    /// Bytes, a time, a count, or the number of an enum's case. Nil resets the setting.
    package let value: UInt64?

    package init(_ key: Key, _ value: UInt64?) {
        self.key = key
        self.value = value
    }
}

extension Parameter: WireFormat {
    static let wireBytesMin: Int = 4

    package func write(to writer: inout ByteWriter) {
        writer.write(key.name.rawValue)
        writer.write(key.database != nil)
        writer.write(key.database ?? 0)
        writer.write(value != nil)
        if let value { writer.write(value) }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        guard let name = Name(rawValue: try reader.readUInt8()) else { throw .invalid("parameter") }
        let isOfDatabase: Bool = try reader.readBool()
        let database: UInt8 = try reader.readUInt8()
        key = Key(name, of: isOfDatabase ? database : nil)
        value = try reader.readBool() ? try reader.readUInt64() : nil
        guard key.exists, value.map(name.range.contains) != false else { throw .invalid("parameter") }
    }
}
