import TorcBase
import TorcModel

/// The file `torc` of a data folder: lines of a name and a value, the first of them the format.
///
///     format 18
///     node server1
///     disk 9f86d081884c7d65
///     ring 60303ae22b998861        (once known)
///     db0 single                   (in such a ring only)
///     sharding auto                (or always, or never; if the flag decided it)
///     discard data                 (until the next start has removed it)
///     incarnation 3
///     created-by 0.1.0
struct DataFolderRecord: Equatable, Sendable {
    static let format = 18
    /// Those from here on are read too (`DiskStore.format`).
    static let oldestFormat = 3
    static let bytesMax = 4_096

    var node: NodeID
    var disk: DiskID
    var ring: RingID?
    var layout: DatabaseLayout = .sharded
    /// True if the store and the secrets in the folder are of a ring that the node has given up.
    var discardsData: Bool = false
    var incarnation: UInt64
    var createdBy: String

    enum Problem: Error, Equatable {
        case newerFormat(Int)
        case olderFormat(Int)
        case damaged(String)
    }

    var bytes: [UInt8] {
        var lines = ["format \(Self.format)", "node \(node)", "disk \(Hex.padded(disk.rawValue))"]
        if let ring { lines.append("ring \(Hex.padded(ring.rawValue))") }
        if layout == .single { lines.append("db0 single") }
        if let sharding = layout.sharding { lines.append("sharding \(sharding)") }
        if discardsData { lines.append("discard data") }
        lines += ["incarnation \(incarnation)", "created-by \(createdBy)"]
        return Array(lines.map { $0 + "\n" }.joined().utf8)
    }

    init(node: NodeID, disk: DiskID, createdBy: String) {
        self.node = node
        self.disk = disk
        ring = nil
        incarnation = 0
        // A value is one line.
        self.createdBy = createdBy.filter { !$0.isNewline }
    }

    init(_ bytes: [UInt8]) throws(Problem) {
        var values = try Self.values(bytes)
        func take(_ name: String) throws(Problem) -> String {
            guard let value = values.removeValue(forKey: name) else { throw .damaged("no \(name)") }
            return value
        }
        _ = try take("format")
        if let choice = values.removeValue(forKey: "db0") {
            guard choice == DatabaseLayout.single.rawValue else { throw .damaged("bad db0") }
            layout = .single
        }
        if let sharding = values.removeValue(forKey: "sharding") {
            guard let named = DatabaseLayout.allCases.first(where: { $0.sharding == sharding }), layout == .sharded else {
                throw .damaged("bad sharding")
            }
            layout = named
        }
        discardsData = values.removeValue(forKey: "discard") != nil
        guard let node = NodeID(try take("node")) else { throw .damaged("bad node") }
        guard let disk = UInt64(try take("disk"), radix: 16), disk != 0 else { throw .damaged("bad disk") }
        guard let incarnation = UInt64(try take("incarnation")) else { throw .damaged("bad incarnation") }
        createdBy = try take("created-by")
        if let text = values.removeValue(forKey: "ring") {
            guard let ring = UInt64(text, radix: 16), ring != 0 else { throw .damaged("bad ring") }
            self.ring = RingID(rawValue: ring)
        } else {
            ring = nil
        }
        if let name = values.keys.min() { throw .damaged("unknown line \(name)") }
        self.node = node
        self.disk = DiskID(rawValue: disk)
        self.incarnation = incarnation
    }

    /// The values by their names, when the format is one that can be read.
    private static func values(_ bytes: [UInt8]) throws(Problem) -> [String: String] {
        guard let text = String(validating: bytes, as: UTF8.self), text.last == "\n" else {
            throw .damaged("cut off or not text")
        }
        var values: [String: String] = [:]
        for line in text.dropLast().split(separator: "\n", omittingEmptySubsequences: false) {
            let parts = line.split(separator: " ", maxSplits: 1, omittingEmptySubsequences: false)
            guard parts.count == 2, values.updateValue(String(parts[1]), forKey: String(parts[0])) == nil
            else { throw .damaged("bad line") }
            if values.count == 1 { try check(format: values["format"]) }
        }
        return values
    }

    private static func check(format text: String?) throws(Problem) {
        guard let text, let number = Int(text), number >= 1 else { throw .damaged("no format") }
        guard number <= format else { throw .newerFormat(number) }
        guard number >= oldestFormat else { throw .olderFormat(number) }
    }
}
