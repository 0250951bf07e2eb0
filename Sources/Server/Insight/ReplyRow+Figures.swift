import TorcConnections
import TorcModel
import TorcProtocol
import TorcRequests

/// The fields of the rows that answer an `InsightQuestion`.
extension ReplyRow {
    /// Low enough that a sum over all nodes cannot overflow, whatever a peer sends.
    private static let figureMax: Int64 = 1 << 46

    init(figures: [Int?], bytes: [UInt8] = []) { self.init(figures.map { Int64($0 ?? -1) }, bytes: bytes) }

    init(_ key: KeyLabel, figures: [Int?]) {
        self.init(figures: figures, bytes: [key.database, key.isPartial ? 1 : 0] + key.name)
    }

    /// Nil if the sender has not measured it.
    func figure(_ index: Int) -> Int? {
        index < numbers.count && numbers[index] >= 0 ? Int(min(numbers[index], Self.figureMax)) : nil
    }

    func count(_ index: Int) -> Int { figure(index) ?? 0 }

    var key: KeyLabel? { bytes.count < 2 ? nil : KeyLabel(bytes.dropFirst(2), database: bytes[0], isPartial: bytes[1] != 0) }

    var node: NodeID? { NodeID(String(decoding: bytes, as: UTF8.self)) }
}

extension KeyLabel {
    func write(to object: inout JSONObject) {
        object.add("database", Int(database))
        object.add("key", name)
        object.add("truncated", isPartial)
    }
}
