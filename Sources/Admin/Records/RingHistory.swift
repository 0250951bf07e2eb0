import TorcBase
import TorcModel

/// What became of a ring, in one order: the latest changes of its nodes and of its settings, and how it was before them.
///
/// It lies in the ring itself, as an ordinary entry that is replaced only by who has read it. So two changes at once get two
/// numbers, everywhere the same, and it survives as any write does.
package struct RingHistory: Equatable, Sendable {
    package static let name = OwnEntry.stem
    package static let slot = Slot(key: name)
    package static let itemsMax = 1_000
    private static let format: UInt8 = 2
    private static let numberMax: UInt64 = 1 << 62

    package enum Change: Equatable, Sendable {
        /// What the ring knows of a node from then on.
        case node(RingRecord)
        /// How many nodes keep each key from then on.
        case replicas(Int)
        /// Where a slot is to be; no nodes: the rules of placement say it again.
        case pin(RingSettings.Pin)
        /// A parameter's value from then on.
        case parameter(Parameter)
        /// Shards split and merge from then on.
        case automaticSharding
        /// The leading zone and the drained nodes from then on.
        case leaderRules(LeaderRules)
    }

    package struct Item: Equatable, Sendable {
        package let number: UInt64
        package let time: Timestamp
        package let change: Change
        /// What happened, for people.
        package let words: String
    }

    /// How the ring was at some moment.
    package struct State: Equatable, Sendable {
        /// By node id.
        package private(set) var records: [RingRecord] = []
        /// Nil: nobody has ever said.
        package private(set) var settings: RingSettings?

        package init() {}

        package func record(of node: NodeID) -> RingRecord? { records.first { $0.node == node } }

        fileprivate mutating func keep(_ known: RingSettings?) { settings = known }

        fileprivate mutating func take(_ item: Item) {
            switch item.change {
            case .node(let record):
                let place = records.firstIndex { $0.node >= record.node } ?? records.count
                if place < records.count, records[place].node == record.node { records.remove(at: place) }
                return records.insert(record, at: place)
            case .replicas(let count):
                settings = settings ?? RingSettings(number: item.number, replicas: count)
                settings?.replicas = count
            case .pin(let pin):
                var pins: [RingSettings.Pin] = settings?.pins.filter { $0.slot != pin.slot } ?? []
                if !pin.nodes.isEmpty { pins.insert(pin, at: pins.firstIndex { $0.slot > pin.slot } ?? pins.count) }
                settings?.pins = pins
            case .parameter(let parameter): settings?.parameters.set(parameter)
            case .automaticSharding: settings?.layout = .auto
            case .leaderRules(let rules): settings?.leaderRules = rules
            }
            settings?.number = item.number
        }
    }

    /// How it was before the first of `items`.
    private var beginning = State()
    /// Their numbers have no gap.
    package private(set) var items: [Item] = []

    package init() {}

    /// Of the latest change.
    package var number: UInt64 { items.last?.number ?? 0 }

    /// How the ring is after all of them.
    package var state: State { state(after: number) ?? beginning }

    /// - Returns: nil: there was no such change, or it is forgotten.
    package func state(after number: UInt64) -> State? {
        guard items.contains(where: { $0.number == number }) else { return nil }
        var state = beginning
        for item in items where item.number <= number { state.take(item) }
        return state
    }

    /// True if the setting has a value. Where the encoding stores "off" as unset, the retained changes tell the two apart.
    package func assigns(_ key: Parameter.Key) -> Bool {
        for item in items.reversed() {
            if case .parameter(let parameter) = item.change, parameter.key == key { return parameter.value != nil }
        }
        return beginning.settings?.parameters[key] != nil
    }

    package mutating func add(_ change: Change, _ words: String, at time: Timestamp) {
        add(Item(number: number + 1, time: time, change: change, words: words.prefixOfBytes(Item.wordsBytesMax)))
    }

    /// Goes on from later settings than it knows, where it was set back or the founding made them. Numbers behind them were never given.
    package mutating func takeOver(_ later: RingSettings, at time: Timestamp) {
        let old = state
        guard later.number > number || later.number == old.settings?.number && later != old.settings else { return }
        let number = max(number, later.number)
        beginning = old
        beginning.keep(later)
        let clusterCommands: ClusterCommands = later.parameters.clusterCommands
        let isFounding: Bool = items.isEmpty && later == .founding(replicas: later.replicas, later.layout, clusterCommands)
        let choices: String =
            (later.layout == .single
                ? "database 0 is in one slot, "
                : later.layout == .oneShard ? "sharding is never, " : later.layout == .always ? "sharding is always, " : "")
            + (clusterCommands == .auto ? "" : "cluster-commands is \(clusterCommands.rawValue), ")
        let words: String =
            isFounding
            ? "\(choices)\(choices.isEmpty ? "" : "and ")each key has \(later.replicas) \(later.replicas == 1 ? "copy" : "copies")"
            : "the history was set back; its settings are those of change \(later.number)"
        // A new ring's history begins with change 1.
        let first: UInt64 = isFounding ? number : number + 1
        items = [Item(number: first, time: time, change: .replicas(later.replicas), words: words)]
    }

    private mutating func add(_ item: Item) {
        items.append(item)
        while items.count > Self.itemsMax { beginning.take(items.removeFirst()) }
    }
}

extension RingHistory {
    /// - Throws: where it is none, or one of a later release.
    package init(_ bytes: [UInt8]) throws(DecodeError) {
        guard !Self.needsMigration(bytes) else {
            try self.init(migrating: bytes)
            return
        }
        var reader = ByteReader(bytes)
        guard try reader.readUInt8() == Self.format else { throw .invalid("history of a later release") }
        try self.init(
            records: reader.readArray(elementBytesMin: RingRecord.wireBytesMin), settings: reader.readOptional(),
            items: reader.readArray(elementBytesMin: Item.wireBytesMin))
    }

    /// `records` and `settings` are those before the first item.
    init(records: [RingRecord], settings: RingSettings?, items: [Item]) throws(DecodeError) {
        guard items.last.map({ $0.number <= Self.numberMax }) != false,
            zip(items, items.dropFirst()).allSatisfy({ $0.number &+ 1 == $1.number })
        else { throw .invalid("numbers") }
        for record in records {
            beginning.take(Item(number: 0, time: Timestamp(milliseconds: 0), change: .node(record), words: ""))
        }
        beginning.keep(settings)
        self.items = items
    }

    package var bytes: [UInt8] {
        var writer = ByteWriter()
        writer.write(Self.format)
        writer.write(beginning.records)
        writer.write(beginning.settings)
        writer.write(items)
        return writer.bytes
    }
}

extension RingHistory.Item: WireFormat {
    static let wireBytesMin = 22
    static let wordsBytesMax = 512

    package func write(to writer: inout ByteWriter) {
        writer.write(number)
        writer.write(time)
        writer.write(change)
        writer.write(words)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        number = try reader.readUInt64()
        time = try reader.read()
        change = try reader.read()
        words = try reader.readString(max: Self.wordsBytesMax)
    }
}

/// On disk: do not change the numbers.
extension RingHistory.Change: WireFormat {
    package func write(to writer: inout ByteWriter) {
        switch self {
        case .node(let record):
            writer.write(UInt8(1))
            writer.write(record)
        case .replicas(let number):
            writer.write(UInt8(2))
            writer.write(UInt8(clamping: number))
        case .pin(let pin):
            writer.write(UInt8(3))
            writer.write(pin)
        case .parameter(let parameter):
            writer.write(UInt8(6))
            writer.write(parameter)
        case .automaticSharding: writer.write(UInt8(8))
        case .leaderRules(let rules):
            writer.write(UInt8(9))
            writer.write(rules)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch try reader.readUInt8() {
        case 1: self = .node(try reader.read())
        case 2:
            let number = Int(try reader.readUInt8())
            guard (1...RingSettings.replicasMax).contains(number) else { throw .invalid("copies") }
            self = .replicas(number)
        case 3: self = .pin(try reader.read())
        case 6: self = .parameter(try reader.read())
        case 8: self = .automaticSharding
        case 9: self = .leaderRules(try reader.read())
        default: throw .invalid("change")
        }
    }
}

extension String {
    fileprivate func prefixOfBytes(_ max: Int) -> String {
        var text = self
        while text.utf8.count > max { text.removeLast() }
        return text
    }
}
