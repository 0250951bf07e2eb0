import TorcBase
import TorcModel

/// `GET /kv`: some of the keys of the ring, slot by slot, and from where to go on.
package struct HTTPKeysPage: Equatable, Sendable {
    /// From where to go on: a slot, and the last name that was seen in it.
    package struct Cursor: Equatable, Sendable {
        package let slot: Int
        package let after: [UInt8]?

        package init(slot: Int, after: [UInt8]?) {
            self.slot = slot
            self.after = after
        }
    }

    private static let limitMax = 10_000

    package let database: Database
    package let prefix: [UInt8]
    package let limit: Int
    package let cursor: Cursor

    init(_ target: HTTPTarget) throws(HTTPFault) {
        let query = try HTTPQuery(target, known: ["prefix", "limit", "cursor", "database"])
        database = try query.database()
        prefix = query["prefix"] ?? []
        limit = try query.integer("limit", or: 1_000)
        guard (1...Self.limitMax).contains(limit) else {
            throw HTTPFault(.badRequest, "limit must be from 1 to \(Self.limitMax); a cursor leads on from there")
        }
        cursor = try query.text("cursor").map(Cursor.init) ?? Cursor(slot: database.slot?.index ?? 0, after: nil)
        guard let slot = database.slot else { return }
        guard cursor.slot == slot.index, cursor.after.map({ Space(of: $0, in: slot) == .database }) ?? true else {
            throw HTTPFault(.badRequest, "this cursor is none of database \(database.number)")
        }
    }

    /// - Parameter next: nil: there are no more.
    package static func text(_ keys: [[UInt8]], next: Cursor?) -> [UInt8] {
        var object: JSONObject = JSONObject()
        object.add("keys", keys: keys)
        object.add("cursor", next?.text)
        return object.line
    }
}

extension HTTPKeysPage.Cursor {
    /// The slot, and behind a point the key in hexadecimal digits: nothing that a URL would have to escape.
    fileprivate var text: String {
        guard let after else { return "\(slot)" }
        return "\(slot)." + String(decoding: Hex.encode(after), as: UTF8.self)
    }

    fileprivate init(_ text: String) throws(HTTPFault) {
        let parts = text.split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false)
        let after = parts.count == 2 && !parts[1].isEmpty ? Hex.decode(ArraySlice(parts[1].lowercased().utf8)) : nil
        guard let slot = Int(parts[0]), (0..<Slot.count).contains(slot), parts.count == 1 || after != nil,
            (after?.count ?? 0) <= Limits.nameBytesMax
        else {
            throw HTTPFault(.badRequest, "this cursor is none that an earlier answer gave")
        }
        self.init(slot: slot, after: after)
    }
}
