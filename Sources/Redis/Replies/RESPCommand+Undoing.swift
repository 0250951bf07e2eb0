import TorcProtocol
import TorcRequests

extension RESPCommand {
    /// The command that puts back what this blocking pop has answered; nil: it took nothing, or has put it elsewhere.
    package func undoing(_ reply: ArraySlice<UInt8>) -> RESPCommand? {
        let found = Self.strings(in: reply)
        guard let key = found.first, found.count > 1 else { return nil }
        let isLeft: Bool
        switch nameText {
        case "blpop", "brpop": isLeft = nameText == "blpop"
        case "blmpop": isLeft = slice(slice(count - 1).integer == nil ? count - 1 : count - 3).means("left")
        // Backwards each score stands before its member. One that was added since keeps its own.
        case "bzpopmin", "bzpopmax", "bzmpop":
            return RESPCommand([Array("zadd".utf8), key, Array("nx".utf8)] + found[1...].reversed())
        default: return nil
        }
        return RESPCommand([Array((isLeft ? "lpush" : "rpush").utf8), key] + found[1...].reversed())
    }

    /// Its strings and numbers, however they are nested.
    private static func strings(in reply: ArraySlice<UInt8>) -> [[UInt8]] {
        var (tokens, found): (RESPTokens, [[UInt8]]) = (RESPTokens(reply), [])
        while let token = tokens.next() {
            switch token {
            case .string(let bytes), .number(let bytes): found.append(Array(bytes))
            case .null, .error, .array, .map: break
            }
        }
        return found
    }
}
