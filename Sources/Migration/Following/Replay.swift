import TorcProtocol

/// A command for the ring. Its keys are copied from the source if its reply fails the check.
struct Replay: Equatable {
    /// Which replies show that the ring's key was what the source's key was. An error or nil never does.
    enum Check: Equatable { case none, notZero, notEmpty, notNegative }

    let words: [[UInt8]]
    /// Not empty. Of a move, the source comes first.
    let keys: [[UInt8]]
    var check: Check

    init(_ words: [[UInt8]], keys: [[UInt8]], _ check: Check = .none) {
        (self.words, self.keys, self.check) = (words, keys, check)
    }

    func hasSucceeded(_ reply: RedisReply) -> Bool {
        guard reply.errorText == nil, reply != .null, reply != .nullArray else { return false }
        switch check {
        case .none: return true
        case .notZero: return reply != .integer(0)
        case .notEmpty: return !reply.items.isEmpty
        case .notNegative: return ([reply] + reply.items).allSatisfy { $0.number ?? 0 >= 0 }
        }
    }
}
