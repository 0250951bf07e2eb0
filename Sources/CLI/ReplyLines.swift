import TorcBase
import TorcClient
import TorcSnapshot

/// The reply of a command, for people: an element a line, what belongs together beside each other, what is within something beneath it.
///
/// A reply that is one value is printed as it is, for scripts. Among others a value stands as it would be typed.
enum ReplyLines {
    /// Longer names are not waited for by the column behind them.
    private static let widthMax = 40

    static func lines(of reply: TorcReply) -> [[UInt8]] { reply.bytes.map { [$0] } ?? block(reply).map { Array($0.utf8) } }

    /// - Parameter command: its name, in capitals.
    static func lines(of reply: TorcReply, to command: String) -> [[UInt8]] {
        switch (command, reply) {
        case ("HSCAN", _), ("ZSCAN", _): lines(ofScan: reply)
        // Rules and help are lines already: no quotes around them.
        case ("ACL", .array(let items)) where items.allSatisfy { $0.bytes != nil }: items.compactMap(\.bytes)
        default: lines(of: reply)
        }
    }

    /// Of HSCAN and ZSCAN, whose names and values come by turns behind the cursor.
    static func lines(ofScan reply: TorcReply) -> [[UInt8]] {
        let all = reply[1].elements
        return lines(of: .array([reply[0], .array((0..<all.count / 2).map { .array([all[2 * $0], all[2 * $0 + 1]]) })]))
    }

    private static func block(_ reply: TorcReply) -> [String] {
        switch reply {
        case .map(let pairs): return table(pairs.map { (word($0.name), $0.value) })
        case .array(let items):
            let rows = items.compactMap(row)
            if rows.count == items.count { return table(rows) }
            let areMaps = items.allSatisfy { if case .map = $0 { true } else { false } }
            if areMaps { return Array(items.map(block).joined(separator: [""])) }
            return items.flatMap { item in scalar(item).map { [$0] } ?? block(item).map { "  " + $0 } }
        case .null, .integer, .double, .string: return [scalar(reply) ?? ""]
        }
    }

    /// An array that begins with what it is about: a member and its score, an id and its fields.
    private static func row(_ reply: TorcReply) -> (name: String, value: TorcReply)? {
        guard case .array(let items) = reply, items.count >= 2, let name = scalar(items[0]) else { return nil }
        return (name, items.count == 2 ? items[1] : .array(Array(items.dropFirst())))
    }

    private static func table(_ rows: [(name: String, value: TorcReply)]) -> [String] {
        let width = rows.map(\.name.count).filter { $0 <= widthMax }.max() ?? 0
        return rows.flatMap { name, value in
            guard let text = line(value) else { return [name] + block(value).map { "  " + $0 } }
            return [name + String(repeating: " ", count: max(width - name.count, 0) + 2) + text]
        }
    }

    /// Nil: it takes several.
    private static func line(_ reply: TorcReply) -> String? {
        guard case .array(let items) = reply else { return scalar(reply) }
        if items.count == 2, let id = scalar(items[0]), let fields = line(items[1]) { return "\(id) \(fields)" }
        let words = items.compactMap(scalar)
        return words.count == items.count && !items.isEmpty ? words.joined(separator: " ") : nil
    }

    private static func scalar(_ reply: TorcReply) -> String? {
        switch reply {
        case .null: "(nothing)"
        case .integer(let number): "\(number)"
        case .double(let number): "\(number)"
        case .string(let bytes): word(bytes)
        case .array, .map: nil
        }
    }

    /// So that `Words` reads it as the same bytes.
    private static func word(_ bytes: [UInt8]) -> String {
        let isBare =
            bytes.allSatisfy { $0 > 0x20 && $0 != 0x7F && !"\"'\\(".utf8.contains($0) } && !bytes.starts(with: [0xE2, 0x80])
        if isBare, !bytes.isEmpty, let text = String(validating: bytes, as: UTF8.self),
            !text.unicodeScalars.contains(where: VisibleText.isControl)
        {
            return text
        }
        let escapes: [UInt8: String] = [0x22: "\\\"", 0x5C: "\\\\", 0x0A: "\\n", 0x09: "\\t"]
        let escaped = bytes.flatMap { byte in escapes[byte].map { Array($0.utf8) } ?? [byte] }
        return "\"\(String(decoding: VisibleText.lines(escaped), as: UTF8.self))\""
    }
}
