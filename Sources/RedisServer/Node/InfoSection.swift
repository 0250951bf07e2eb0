import TorcBase
import TorcModel

/// A part of what INFO says.
struct InfoSection {
    let name: String
    /// What else asks for it.
    var otherName: String?
    /// Whether INFO shows it to who names none.
    var isDefault = true
    let fields: () -> [(String, String)]

    var text: String { "# \(name)\r\n" + fields().map { VisibleText.line("\($0):\($1)") + "\r\n" }.joined() }

    static func asked(by command: RESPCommand, among sections: [InfoSection]) -> [InfoSection] {
        let words: [String] = (1..<max(command.count, 1)).map { command.slice($0).text.lowercased() }
        return sections.filter { $0.isAsked(by: words) }
    }

    /// - Parameter words: of the command, in lower case.
    func isAsked(by words: [String]) -> Bool {
        if isDefault, words.isEmpty || words.contains("default") { return true }
        return words.contains { ["all", "everything", name.lowercased(), otherName].contains($0) }
    }
}

/// As Redis shows an amount of memory to people.
func readable(_ bytes: UInt64) -> String {
    var (amount, unit) = (Double(bytes), 0)
    while amount >= 1_024, unit < 5 {
        amount /= 1_024
        unit += 1
    }
    return unit == 0 ? "\(bytes)B" : decimal(amount) + ["", "K", "M", "G", "T", "P"][unit]
}

/// With so many digits behind the point.
func decimal(_ number: Double, digits: Int = 2) -> String {
    let scale = (0..<digits).reduce(1.0) { scale, _ in scale * 10 }
    let whole = Int64((max(number, 0) * scale).rounded())
    let rest = String(whole % Int64(scale))
    return "\(whole / Int64(scale))." + String(repeating: "0", count: digits - rest.count) + rest
}
