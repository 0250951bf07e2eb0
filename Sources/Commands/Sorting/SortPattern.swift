import TorcBase
import TorcRedis

/// What BY and GET look up for an element: `#` is the element itself, `a*b` the string whose key has it for the star, `a*b->c` a field.
enum SortPattern {
    case element
    /// Without a star.
    case nothing
    case key(before: Bytes, after: Bytes, field: Bytes?)

    init(_ word: Bytes) {
        guard let star = word.firstIndex(of: UInt8(ascii: "*")) else {
            self = word.is("#") ? .element : .nothing
            return
        }
        let rest = word.behind(star + 1)
        let arrow = rest.indices.dropLast(2).first { rest[$0] == UInt8(ascii: "-") && rest[$0 + 1] == UInt8(ascii: ">") }
        self = .key(
            before: word.cut(to: star), after: rest.cut(to: arrow ?? rest.count), field: arrow.map { rest.behind($0 + 2) })
    }

    /// A key of another type counts as none.
    func value(for element: Bytes, in c: Context) throws(RedisFault) -> Bytes? {
        switch self {
        case .element: return element
        case .nothing: return nil
        case .key(let before, let after, let field):
            guard before.count + element.count + after.count <= Limits.keyBytesMax else { return nil }
            let entry = try c.key(c.joined(c.joined(before, element), after))
            try c.spend(8 + (entry.bytes.count + (field?.count ?? 0)) / 100)
            guard let field else { return entry.isThere && !entry.isOfOtherType ? try c.bytes(of: entry) : nil }
            return entry.head?.kind == .hash ? try Hash(at: entry, in: c)?.value(of: field) : nil
        }
    }
}
