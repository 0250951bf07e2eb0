import TorcModel

/// The type and bounds of a setting. Every value is stored as 64 bits.
package enum ParameterType: Sendable {
    case boolean, bytes
    /// Stored in two's complement.
    case integer(ClosedRange<Int64>)
    /// Stored as the index of its name.
    case choice([String])
    case eventClasses

    /// Redis's units, and the binary ones of Torc's flags.
    private static let units: [String: UInt64] = [
        "": 1, "b": 1, "k": 1_000, "m": 1_000_000, "g": 1_000_000_000, "kb": 1 << 10, "mb": 1 << 20, "gb": 1 << 30, "tb": 1 << 40,
        "kib": 1 << 10, "mib": 1 << 20, "gib": 1 << 30, "tib": 1 << 40,
    ]

    func admits(_ value: UInt64) -> Bool {
        switch self {
        case .boolean: value <= 1
        case .bytes: value <= 1 << 60
        case .integer(let range): range.contains(Int64(bitPattern: value))
        case .choice(let names): value < names.count
        case .eventClasses: value <= UInt16.max
        }
    }

    func format(_ value: UInt64) -> String {
        switch self {
        case .boolean: value == 0 ? "no" : "yes"
        case .bytes, .integer: "\(Int64(bitPattern: value))"
        case .choice(let names): admits(value) ? names[Int(value)] : "\(value)"
        case .eventClasses: KeyEventClasses(rawValue: UInt16(clamping: value)).text
        }
    }

    /// - Throws: what the value must be, in Redis's words.
    func parse(_ text: String) throws(BadCommand) -> UInt64 {
        switch self {
        case .boolean:
            if let index = ["no", "yes"].firstIndex(of: text.lowercased()) { return UInt64(index) }
            throw BadCommand("argument must be 'yes' or 'no'")
        case .bytes:
            if let bytes = Self.byteCount(text.lowercased()), admits(bytes) { return bytes }
            throw BadCommand("argument must be a memory value, such as 100mb or 2gb")
        case .integer(let range):
            guard let number = Int64(text) else { throw BadCommand("argument couldn't be parsed into an integer") }
            if range.contains(number) { return UInt64(bitPattern: number) }
            throw BadCommand("argument must be between \(range.lowerBound) and \(range.upperBound) inclusive")
        case .choice(let names):
            if let index = names.firstIndex(of: text.lowercased()) { return UInt64(index) }
            throw BadCommand("argument(s) must be one of the following: \(names.joined(separator: ", "))")
        case .eventClasses:
            if let classes = KeyEventClasses(letters: text.utf8) { return UInt64(classes.rawValue) }
            throw BadCommand("Invalid event class character. Use 'Ag$lshzxeKEtmdn'.")
        }
    }

    private static func byteCount(_ text: String) -> UInt64? {
        let digits: Substring = text.prefix { $0.isASCII && $0.isNumber }
        guard let count = UInt64(digits), let unit = units[String(text[digits.endIndex...])] else { return nil }
        let (bytes, overflows): (UInt64, Bool) = count.multipliedReportingOverflow(by: unit)
        return overflows ? nil : bytes
    }
}
