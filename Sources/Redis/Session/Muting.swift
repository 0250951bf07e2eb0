/// Which commands of a connection are carried out without a reply: CLIENT REPLY.
///
///     none ── SKIP ──▶ next ── the next command ──▶ this ── the one behind it ──▶ none
///      └── OFF ──▶ all ── ON, RESET ──▶ none
package enum Muting: Equatable, Sendable {
    case none
    /// The next command's; also the SKIP that asked for it has none.
    case next
    case this, all

    /// A command begins.
    mutating func pass() {
        switch self {
        case .none, .all: break
        case .next: self = .this
        case .this: self = .none
        }
    }

    mutating func set(_ word: ArraySlice<UInt8>) throws(RedisFault) {
        if word.means("on") {
            self = .none
        } else if word.means("off") {
            self = .all
        } else if word.means("skip") {
            if self != .all { self = .next }
        } else {
            throw .syntax
        }
    }
}

extension RedisSession {
    /// CLIENT REPLY, whose own reply depends on it too.
    package mutating func takeReply(_ word: ArraySlice<UInt8>) throws(RedisFault) { try muting.set(word) }
}
