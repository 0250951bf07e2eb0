import TorcBase
import TorcRequests

/// A section of INFO.
struct InfoSection {
    let name: String
    /// An alias that also selects it.
    var otherName: String?
    /// True if INFO without arguments includes it.
    var isDefault = true
    let fields: () -> [(String, String)]

    var text: String { "# \(name)\r\n" + fields().map { VisibleText.line("\($0):\($1)") + "\r\n" }.joined() }

    static func asked(by command: RESPCommand, among sections: [InfoSection]) -> [InfoSection] {
        let words: [String] = (1..<max(command.count, 1)).map { command.slice($0).text.lowercased() }
        return sections.filter { $0.isAsked(by: words) }
    }

    /// - Parameter words: the command's arguments, in lower case.
    func isAsked(by words: [String]) -> Bool {
        if isDefault, words.isEmpty || words.contains("default") { return true }
        return words.contains { ["all", "everything", name.lowercased(), otherName].contains($0) }
    }
}

/// Formats a size like the `_human` fields of Redis.
func readable(_ bytes: UInt64) -> String {
    var (amount, unit) = (Double(bytes), 0)
    while amount >= 1_024, unit < 5 {
        amount /= 1_024
        unit += 1
    }
    return unit == 0 ? "\(bytes)B" : decimal(amount) + ["", "K", "M", "G", "T", "P"][unit]
}

/// Formats a number with a fixed count of decimal places.
func decimal(_ number: Double, digits: Int = 2) -> String {
    let scale = (0..<digits).reduce(1.0) { scale, _ in scale * 10 }
    let whole = Int64((max(number, 0) * scale).rounded())
    let rest = String(whole % Int64(scale))
    return "\(whole / Int64(scale))." + String(repeating: "0", count: digits - rest.count) + rest
}
