import TorcServing
import TorcWire

/// In a node's status they are figures with names such as `db1.keys`, which a node of any release can carry.
extension DatabaseFigures {
    private static var fields: [(name: String, path: WritableKeyPath<DatabaseFigures, UInt64>)] {
        [("keys", \.keys), ("bytes", \.bytes), ("hits", \.hits), ("misses", \.misses), ("evicted_keys", \.evictedKeys)]
    }

    var figures: [StatusNotes.Figure] {
        Self.fields.filter { self[keyPath: $0.path] > 0 }.map {
            StatusNotes.Figure(name: "db\(number).\($0.name)", value: Int64(clamping: self[keyPath: $0.path]))
        }
    }

    /// What one figure says, or nil if it is not about a database.
    package init?(_ figure: StatusNotes.Figure) {
        let parts: [Substring] = figure.name.split(separator: ".")
        guard parts.count == 2, parts[0].hasPrefix("db"), let number = UInt8(parts[0].dropFirst(2)) else { return nil }
        self.init(number: number)
        if let field = Self.fields.first(where: { $0.name == parts[1] }) {
            self[keyPath: field.path] = UInt64(clamping: figure.value)
        }
    }

    package mutating func add(_ other: DatabaseFigures) {
        for field in Self.fields { self[keyPath: field.path] &+= other[keyPath: field.path] }
    }
}
