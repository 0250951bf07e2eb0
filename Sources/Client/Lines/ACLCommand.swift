import TorcBase
import TorcProtocol
import TorcRequests
import TorcUV

/// `ACL …`, which nodes take in the protocol of Redis only. It is sent once, and answered as any command is in JSON.
final class ACLCommand: SideTask {
    private static let depthMax = 16

    private let words: RESPCommand
    private let finish: @Sendable (Exchange.Outcome) -> Void
    private var input: [UInt8] = []
    private var wasSent = false

    init(_ words: RESPCommand, finish: @escaping @Sendable (Exchange.Outcome) -> Void) {
        self.words = words
        self.finish = finish
    }

    var speaksJSON: Bool { false }
    var mayBeginAgain: Bool { !wasSent }

    func begin(on line: SideLine) {
        var writer = RESPWriter(.two)
        // For maps in the reply.
        writer.bulks(["HELLO", "3"])
        writer.bulks((0..<words.count).map { words[$0] })
        wasSent = true
        line.stream.write(writer.output.bytes)
    }

    func take(_ bytes: UnsafeRawBufferPointer) -> SideStep {
        input += bytes
        var tokens = RESPTokens(input[...])
        guard tokens.nextValue() != nil, let reply = tokens.nextValue() else {
            return input.count <= Limits.frameBytesMax ? .goesOn : .broken("it does not answer as a node does")
        }
        let text = JSONValue.object([("type", .string("RESPONSE"))] + Self.fields(of: reply)).bytes
        guard let response = try? JSONResponseParser().parse(text) else { return .broken("it does not answer as a node does") }
        finish(.success(Answer(text: text, response: response)))
        return .ended(leavesLineUsable: false)
    }

    private static func fields(of reply: ArraySlice<UInt8>) -> [(name: String, value: JSONValue)] {
        var tokens = RESPTokens(reply)
        let value = value(&tokens, depth: 0)
        guard reply.first == UInt8(ascii: "-"), let error = value.text else {
            return [("result", value), ("status", .string("SUCCESS"))]
        }
        let kinds: [Substring: String] = ["TRYAGAIN": "busy", "UNAVAILABLE": "unavailable", "CLUSTERDOWN": "unavailable"]
        // Other errors may end with the caller's own words.
        let known = kinds[error.prefix { $0 != " " }]
        let kind = known.map { error.hasSuffix(Outcome.unknownEnd) ? "outcome unknown" : $0 } ?? "refused"
        return [("status", .string("ERROR")), ("error", .string("\(kind): \(error)"))]
    }

    private static func value(_ tokens: inout RESPTokens, depth: Int) -> JSONValue {
        guard depth < depthMax else { return .null }
        func inner() -> JSONValue { value(&tokens, depth: depth + 1) }
        switch tokens.next() {
        case .null, nil: return .null
        case .number(let digits): return .number(String(decoding: digits, as: UTF8.self))
        case .string(let text), .error(let text): return .string(String(decoding: text, as: UTF8.self))
        case .array(let count): return .array((0..<count).map { _ in inner() })
        case .map(let count): return .object((0..<count).map { _ in (inner().text ?? "", inner()) })
        }
    }

    func cancel(on line: SideLine?) -> Bool {
        fail(TorcError(.unavailable, "unavailable: the task was cancelled"))
        return true
    }

    func fail(_ error: TorcError) { finish(.failure(wasSent ? error.leavingUnknown("command") : error)) }
}
