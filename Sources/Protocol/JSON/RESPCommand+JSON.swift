import TorcBase
import TorcRequests

/// A command as a JSON array of its words. A number is the word that it is written as.
extension RESPCommand {
    package static let jsonWordsMax = 1 << 20

    /// - Parameter isBase64: whether the strings are.
    init(json text: [UInt8], isBase64: Bool) throws(JSONFault) {
        guard JSONText.isUTF8(text) else { throw JSONFault("invalid UTF-8") }
        var list = WordList(text: text, isBase64: isBase64)
        self.init(try list.words())
    }

    /// Appends the value of a field, and behind it the field that says how it is encoded.
    func appendJSON(to output: inout [UInt8]) {
        let isText = (0..<count).allSatisfy { JSONText.isUTF8(self[$0]) }
        for index in 0..<count {
            output.append(UInt8(ascii: index == 0 ? "[" : ","))
            JSONText.append(self[index], asText: isText, to: &output)
        }
        JSONText.append(literal: isText ? "]" : "],\"encoding\":\"base64\"", to: &output)
    }
}

private struct WordList {
    let text: [UInt8]
    let isBase64: Bool
    var at = 0

    private static var malformed: JSONFault {
        JSONFault("a command is an array of strings and numbers, such as [\"LLEN\",\"jobs\"]")
    }

    mutating func words() throws(JSONFault) -> [[UInt8]] {
        guard take("[") else { throw Self.malformed }
        var words: [[UInt8]] = []
        repeat {
            guard words.count < RESPCommand.jsonWordsMax else { throw .tooManyWords() }
            words.append(take("\"") ? try string() : try number())
        } while take(",")
        guard take("]"), text[at...].allSatisfy(JSONText.isWhiteSpace) else { throw Self.malformed }
        return words
    }

    private mutating func take(_ mark: Unicode.Scalar) -> Bool {
        while at < text.count, JSONText.isWhiteSpace(text[at]) { at += 1 }
        guard at < text.count, text[at] == UInt8(ascii: mark) else { return false }
        at += 1
        return true
    }

    /// Its first quote has been taken.
    private mutating func string() throws(JSONFault) -> [UInt8] {
        let start = at - 1
        at = JSONText.plainEnd(text.span, from: at, to: text.count)
        while at + 1 < text.count, text[at] == JSONText.backslash {
            at = JSONText.plainEnd(text.span, from: at + 2, to: text.count)
        }
        guard at < text.count, text[at] == JSONText.quote else { throw Self.malformed }
        at += 1
        let written = try JSONText.decode(text.span, start..<at)
        guard let word = isBase64 ? Base64.decode(written) : written else { throw JSONFault("bad base64 in the command") }
        return word
    }

    private mutating func number() throws(JSONFault) -> [UInt8] {
        let word = Array(text[at...].prefix { $0 != UInt8(ascii: ",") && $0 != UInt8(ascii: "]") && !JSONText.isWhiteSpace($0) })
        guard !word.isEmpty, JSONNumber.isNumber(word.span) else { throw Self.malformed }
        at += word.count
        return word
    }
}

extension JSONFault {
    static func tooManyWords(closes: Bool = false) -> JSONFault {
        JSONFault("a command of more than \(RESPCommand.jsonWordsMax) words", closes: closes)
    }
}
