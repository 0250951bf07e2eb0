import TorcHistory
import TorcProtocol

/// An operation of the history as one command on a collection.
struct CollectionCall {
    /// With their names, so many fields fill several pages.
    private static let fields: [[UInt8]] = (0..<24).map { Array("\($0)\(String(repeating: ".", count: 120))".utf8) }

    let key: CollectionKey
    let call: KeyCall

    var arguments: [[UInt8]] {
        switch (key.form, call) {
        case (_, .set(let value, _)): command("HSET") + Self.fields.flatMap { [$0, value] }
        case (_, .delete): command("DEL")
        case (.zset, .add(let number)): command("ZINCRBY", "\(number)", "n")
        case (_, .add(let number)): command("HINCRBY", "n", "\(number)")
        case (.stream, .append(let element)): command("XADD", "*", "e") + [element]
        case (_, .append(let element)): command("RPUSH") + [element]
        case (.hash, _): command("HVALS")
        case (.zset, _): command("ZSCORE", "n")
        case (.field, _): command("HGET", "n")
        case (.list, _): command("LRANGE", "0", "-1")
        case (.stream, _): command("XRANGE", "-", "+")
        }
    }

    private func command(_ name: String, _ rest: String...) -> [[UInt8]] { ([name, key.name] + rest).map { Array($0.utf8) } }

    /// Nil if the command cannot have this reply, as when it shows a hash that was written in part.
    func result(of reply: RedisReply) -> KeyResult? {
        switch (key.form, call) {
        case (_, .set): reply.integerValue == 0 || reply.integerValue == Self.fields.count ? .done : nil
        case (_, .delete): reply.integerValue == 0 || reply.integerValue == 1 ? .done : nil
        case (.zset, .add): reply.bytes.flatMap { Counter.number(in: $0) }.map { .number($0) }
        case (_, .add): reply.integerValue.map { .number(Int64($0)) }
        case (.stream, .append): reply.bytes == nil ? nil : .done
        // All elements of a list are equally long.
        case (_, .append(let element)): reply.integerValue.map { .length($0 * element.count) }
        case (.zset, _), (.field, _): reply == .null ? .value(nil) : reply.bytes.map { .value($0) }
        case (.hash, _), (.list, _), (.stream, _): value(in: reply)
        }
    }

    private func value(in reply: RedisReply) -> KeyResult? {
        guard case .array(let replies) = reply else { return nil }
        let elements: [[UInt8]] = replies.compactMap { key.form == .stream ? Self.element(ofEntry: $0) : $0.bytes }
        guard elements.count == replies.count else { return nil }
        guard let first = elements.first else { return .value(nil) }
        guard key.form == .hash else { return .value(Array(elements.joined())) }
        return elements.count == Self.fields.count && elements.allSatisfy { $0 == first } ? .value(first) : nil
    }

    private static func element(ofEntry entry: RedisReply) -> [UInt8]? {
        guard case .array(let parts) = entry, case .array(let pair)? = parts.last else { return nil }
        return pair.last?.bytes
    }
}
