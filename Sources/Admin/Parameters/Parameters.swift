import TorcBase
import TorcModel

/// The parameters that are set in a ring, and what they come to for each database. Values that requests read are cached.
package struct Parameters: Equatable, Sendable {
    /// What holds for one database.
    package struct OfDatabase: Equatable, Sendable {
        /// Its own bound in bytes, where 0 is none. Nil if it shares the ring's `maxmemory` with the other such databases.
        package fileprivate(set) var maxmemory: UInt64?
        /// Its own policy, or else the ring's.
        package fileprivate(set) var policy: EvictionPolicy = .noEviction
        package fileprivate(set) var durability: Durability = .quorum
    }

    /// Sorted by key. Each key is there once, and has a value.
    package private(set) var assigned: [Parameter] = []

    /// The bound in bytes of all databases together that have none of their own; 0: none.
    package private(set) var maxmemory: UInt64 = 0
    package private(set) var policy: EvictionPolicy = .noEviction
    /// Keys that are looked at for each victim.
    package private(set) var samples: Int = Int(Parameter.Name.samples.spec.defaultValue)
    package private(set) var lfuLogFactor: UInt64 = Parameter.Name.lfuLogFactor.spec.defaultValue
    /// Minutes without an access after which a key's LFU counter falls by one; 0: it never does.
    package private(set) var lfuDecayMinutes: UInt64 = Parameter.Name.lfuDecayTime.spec.defaultValue
    package private(set) var scriptTimeLimitMilliseconds: UInt64 = Parameter.Name.scriptTimeLimit.spec.defaultValue
    package private(set) var clusterCommands: ClusterCommands = .auto
    package private(set) var standby: StandbyMode = .no
    /// By number.
    private var databases: [OfDatabase] = Array(repeating: OfDatabase(), count: Database.count)

    package init() {}

    package init(_ parameters: some Sequence<Parameter>) {
        for parameter in parameters { assign(parameter) }
        resolve()
    }

    /// True if clients may not write.
    package var isStandby: Bool { standby != .no }
    package var pipelineOrder: PipelineOrder { PipelineOrder(number: value(of: .pipelineOrder)) }

    package subscript(database: Database) -> OfDatabase { databases[Int(database.number)] }

    /// The assigned value, or nil if there is none.
    package subscript(key: Parameter.Key) -> UInt64? { assigned.first { $0.key == key }?.value }

    /// The ring-wide value in force.
    package func value(of name: Parameter.Name) -> UInt64 { self[Parameter.Key(name)] ?? name.spec.defaultValue }

    /// True if setting `parameter` would change nothing.
    package func contains(_ parameter: Parameter) -> Bool { Parameter(parameter.key, self[parameter.key]) == parameter }

    /// The numbers of the databases that have settings of their own, ascending.
    package var configuredDatabases: [UInt8] { Set(assigned.compactMap(\.key.database)).sorted() }

    /// Every parameter of the ring with the value in force, then what is assigned to databases.
    package var listing: [Parameter] {
        Parameter.Name.ofRing.map { Parameter(.init($0), value(of: $0)) } + assigned.filter { $0.key.database != nil }
    }

    package mutating func set(_ parameter: Parameter) {
        assign(parameter)
        resolve()
    }

    private mutating func assign(_ parameter: Parameter) {
        assigned.removeAll { $0.key == parameter.key }
        guard parameter != Parameter(parameter.key, nil) else { return }
        assigned.insert(parameter, at: assigned.firstIndex { $0.key > parameter.key } ?? assigned.count)
    }

    private mutating func resolve() {
        standby = StandbyMode(number: value(of: .standby))
        maxmemory = value(of: .maxmemory)
        policy = EvictionPolicy(rawValue: UInt8(clamping: value(of: .policy))) ?? .noEviction
        samples = Int(clamping: value(of: .samples))
        lfuLogFactor = value(of: .lfuLogFactor)
        lfuDecayMinutes = value(of: .lfuDecayTime)
        scriptTimeLimitMilliseconds = value(of: .scriptTimeLimit)
        clusterCommands = ClusterCommands(number: value(of: .clusterCommands))
        databases = Array(repeating: OfDatabase(policy: policy), count: Database.count)
        for parameter in assigned {
            guard let index = parameter.key.database.map(Int.init), let value = parameter.value else { continue }
            switch parameter.key.name {
            case .maxmemory: databases[index].maxmemory = value
            case .policy: databases[index].policy = EvictionPolicy(rawValue: UInt8(clamping: value)) ?? .noEviction
            case .durability: databases[index].durability = Durability(rawValue: UInt8(clamping: value)) ?? .quorum
            default: break
            }
        }
    }
}

extension Parameters: WireFormat {
    private static let countMax: Int = Parameter.Name.ofRing.count + Database.count * Parameter.Name.ofDatabase.count

    package func write(to writer: inout ByteWriter) { writer.write(assigned) }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        let parameters: [Parameter] = try reader.readArray(elementBytesMin: Parameter.wireBytesMin)
        guard parameters.count <= Self.countMax else { throw .invalid("parameters") }
        self.init(parameters)
    }
}
