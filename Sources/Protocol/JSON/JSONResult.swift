import TorcBase

/// The reply of a command as a JSON value: maps are objects, sets are arrays, and a number that JSON lacks is a string.
///
/// Invariant: its strings, the names in objects too, are all text or all base64.
package struct JSONResult {
    package static let replyBytesMax = Limits.replyBytesMax
    private static let depthMax = 15

    private var text: [UInt8] = []
    private var isBase64 = false

    /// - Parameter reply: in RESP3.
    /// - Throws: the error that it is, or why it has no such form.
    package init(_ reply: ArraySlice<UInt8>, bytesMax: Int = replyBytesMax) throws(JSONFault) {
        guard reply.count <= bytesMax else {
            throw JSONFault("ERR the reply is over the limit of \(bytesMax) bytes: scan, or ask for a range")
        }
        // What frames the strings is ASCII, so the whole is UTF-8 exactly where each of them is.
        isBase64 = !JSONText.isUTF8(Array(reply)) || Self.isTooLongAsText(reply, bytesMax: bytesMax)
        var tokens = RESPTokens(reply)
        text.reserveCapacity(reply.count)
        try appendValue(&tokens, depth: 0)
    }

    /// An escape takes up to six bytes, and clients read objects of half as much again as a reply. In base64 any reply fits.
    private static func isTooLongAsText(_ reply: ArraySlice<UInt8>, bytesMax: Int) -> Bool {
        guard 6 * reply.count > bytesMax / 2 * 3 else { return false }
        let escapes: Int = reply.count { $0 < 0x20 || $0 == JSONText.quote || $0 == JSONText.backslash }
        return reply.count + 5 * escapes > bytesMax / 2 * 3
    }

    /// Appends the value of a field, and behind it the field that says how it is encoded.
    func append(to output: inout [UInt8]) {
        output += text
        if isBase64 { JSONText.append(literal: ",\"encoding\":\"base64\"", to: &output) }
    }

    private static var formless: JSONFault { JSONFault("ERR this reply has no form in JSON") }

    private mutating func appendValue(_ tokens: inout RESPTokens, depth: Int) throws(JSONFault) {
        guard depth < Self.depthMax, let token = tokens.next() else { throw Self.formless }
        switch token {
        case .null: JSONText.append(literal: "null", to: &text)
        case .number(let digits): if JSONNumber.isNumber(digits.span) { text += digits } else { appendString(digits) }
        case .string(let bytes): appendString(bytes)
        case .error(let words): throw JSONFault(String(decoding: words, as: UTF8.self))
        case .array(let count), .map(let count):
            let isMap = token == .map(count)
            text.append(UInt8(ascii: isMap ? "{" : "["))
            for index in 0..<count {
                if index > 0 { text.append(UInt8(ascii: ",")) }
                if isMap { try appendName(&tokens) }
                try appendValue(&tokens, depth: depth + 1)
            }
            text.append(UInt8(ascii: isMap ? "}" : "]"))
        }
    }

    private mutating func appendName(_ tokens: inout RESPTokens) throws(JSONFault) {
        guard case .string(let name) = tokens.next() else { throw Self.formless }
        appendString(name)
        text.append(UInt8(ascii: ":"))
    }

    private mutating func appendString(_ bytes: ArraySlice<UInt8>) {
        if isBase64 { JSONText.append(Array(bytes), asText: false, to: &text) } else { JSONText.append(bytes.span, to: &text) }
    }
}
