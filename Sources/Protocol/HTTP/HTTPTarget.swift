import TorcModel

/// What a request is about: the path, still escaped, and what stands behind `?`.
struct HTTPTarget {
    let path: ArraySlice<UInt8>
    /// In the order in which they were written, unescaped.
    let parameters: [(name: String, value: [UInt8])]
    /// Where the target names the server itself, as it does for a proxy: with its port.
    let authority: String?
    /// Decides what database 0 stands for.
    let layout: DatabaseLayout

    init(_ text: [UInt8], layout: DatabaseLayout = .sharded) throws(HTTPFault) {
        self.layout = layout
        let (authority, relative) = Self.split(text)
        self.authority = authority
        // A fragment is for the browser alone.
        let rest = relative.prefix { $0 != UInt8(ascii: "#") }
        path = rest.prefix { $0 != UInt8(ascii: "?") }
        parameters = try Self.parameters(rest[path.endIndex...].dropFirst())
    }

    private static func split(_ text: [UInt8]) -> (authority: String?, relative: ArraySlice<UInt8>) {
        guard text.first != UInt8(ascii: "/"), let end = endOfScheme(text[...]) else { return (nil, text[...]) }
        let path = text[end...].firstIndex { $0 == UInt8(ascii: "/") || $0 == UInt8(ascii: "?") } ?? text.endIndex
        return (String(decoding: text[end..<path], as: UTF8.self), text[path...])
    }

    /// The same without the server, for another one: as it was written, but for bytes that a URL cannot have.
    static func relative(_ text: [UInt8]) -> String {
        split(text).relative.reduce(into: "") { output, byte in
            if byte > 0x20, byte < 0x7F {
                output.unicodeScalars.append(Unicode.Scalar(byte))
            } else {
                output += "%" + (byte < 16 ? "0" : "") + String(byte, radix: 16, uppercase: true)
            }
        }
    }

    private static func endOfScheme(_ text: ArraySlice<UInt8>) -> Int? {
        for scheme in ["http://", "https://"] where text.starts(with: scheme.utf8) { return text.startIndex + scheme.utf8.count }
        return nil
    }

    private static func parameters(_ query: ArraySlice<UInt8>) throws(HTTPFault) -> [(name: String, value: [UInt8])] {
        var found: [(name: String, value: [UInt8])] = []
        for part in query.split(separator: UInt8(ascii: "&")) {
            let written = part.prefix { $0 != UInt8(ascii: "=") }
            guard let name = PercentText.decode(written, plusIsSpace: true),
                let value = PercentText.decode(part[written.endIndex...].dropFirst(), plusIsSpace: true)
            else { throw .badEscape }
            found.append((String(decoding: name, as: UTF8.self), value))
        }
        return found
    }
}

extension HTTPFault {
    static let badEscape = HTTPFault(.badRequest, "a % in the URL needs two hexadecimal digits behind it; % itself is %25")
}
