import TorcAdmin
import TorcFlags

/// The tables under `[[databases]]` in a file of settings. They stand for items of `-ring-settings`.
struct ListedDatabases {
    static let key: String = "databases"
    static let flag: String = "ring-settings"
    private static let numberKey: String = "number"

    private(set) var parameters: [Parameter] = []
    private var numbers: Set<UInt8> = []
    private let path: String

    init(_ entry: TOMLEntry, in path: String) throws(SettingsError) {
        self.path = path
        let advice: String = "each database stands under a line [[databases]], in two pairs of brackets"
        guard case .list(let elements) = entry.value.content else { throw SettingsError(in: path, at: entry.place, advice) }
        for element in elements {
            guard case .table(let entries) = element.content else { throw SettingsError(in: path, at: element.place, advice) }
            let number: UInt8 = try number(in: entries, at: element.place)
            for entry in entries where entry.key != Self.numberKey { parameters.append(try parameter(entry, of: number)) }
        }
    }

    private mutating func number(in entries: [TOMLEntry], at place: TOMLPlace) throws(SettingsError) -> UInt8 {
        let entry: TOMLEntry? = entries.first { $0.key == Self.numberKey }
        guard case .integer(let given)? = entry?.value.content, let number = UInt8(exactly: given) else {
            throw SettingsError(in: path, at: entry?.place ?? place, "a database has a number from 0 to 255: number = 1")
        }
        guard numbers.insert(number).inserted else {
            throw SettingsError(in: path, at: entry?.place ?? place, "database \(number) is listed twice")
        }
        return number
    }

    private func parameter(_ entry: TOMLEntry, of number: UInt8) throws(SettingsError) -> Parameter {
        guard let name = Parameter.Name.ofDatabase.first(where: { $0.text == entry.key }) else {
            let names: String = ([Self.numberKey] + Parameter.Name.ofDatabase.map(\.text)).joined(separator: ", ")
            throw SettingsError(
                in: path, at: entry.place, "unknown key \(Shown.text(entry.key)) of a database; there are \(names)")
        }
        do throws(BadCommand) {
            return try Parameter(Parameter.Key(name, of: number), text: entry.value.text ?? "")
        } catch {
            throw SettingsError(in: path, at: entry.value.place, "\(name.text): \(error.reason)")
        }
    }
}
