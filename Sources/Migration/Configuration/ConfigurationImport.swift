import TorcBackups
import TorcConsole
import TorcProtocol
import TorcRingAccess
import TorcSnapshot

/// Brings over the source's settings and users if that was asked for, and lists those that stay behind.
///
/// Both are written after the keys: a memory limit would evict or refuse keys, and new users can end the operator's login.
struct ConfigurationImport {
    private let options: ImportOptions
    private let ring: ConfigurationClient
    private let source: SourceConfiguration
    private let settings: SettingsPlan
    private let users: UserConversion
    private let plan: UserPlan

    /// Reads both sides, and writes nothing.
    init(_ source: SourceConfiguration, _ options: ImportOptions, _ place: RingPlace) throws(CLIError) {
        if options.importsSettings, let problem = source.settingsProblem {
            throw .refused("cannot read the source's settings: \(problem)")
        }
        if options.importsUsers, let problem = source.usersProblem {
            throw .refused("cannot read the source's users: \(problem)")
        }
        (self.source, self.options, ring) = (source, options, ConfigurationClient(place))
        settings = SettingsPlan(source.settings, ring: source.settings.isEmpty ? [] : try ring.settings())
        var existing: [SavedUser] = []
        do throws(CLIError) { if !source.users.isEmpty { existing = try ring.users() } } catch {
            guard error.isDenied, !options.importsUsers else { throw error }
        }
        users = UserConversion(source, ring: existing)
        plan = UserPlan(
            saved: options.importsUsers ? users.changes : [], existing: existing, operatorName: word(place.user),
            replaces: options.replacesUsers, origin: "the source")
    }

    /// What was asked for and cannot be imported.
    var obstacles: [String] {
        (options.importsSettings ? settings.obstacles : []) + (options.importsUsers ? users.obstacles : [])
    }

    private var newSettings: [SavedSetting] { options.importsSettings ? settings.changes : [] }
    private var settingsLeft: [String] { options.importsSettings ? [] : settings.changes.map(\.text) }
    private var usersLeft: [String] {
        Self.names(users.changes.filter { user in !plan.changes.contains { $0.name == user.name } })
    }

    func apply() throws(CLIError) {
        try ring.set(newSettings)
        try ring.set(plan.changes)
    }

    /// What `apply` writes, such as "1 user (shop)". Nil if nothing was asked for.
    var summary: String? {
        func part(_ items: [String], _ noun: String) -> String {
            Amount.count(items.count, noun) + (items.isEmpty ? "" : " (\(items.joined(separator: ", ")))")
        }
        var parts: [String] = []
        if options.importsSettings { parts.append(part(newSettings.map(\.text), "setting")) }
        if options.importsUsers { parts.append(part(Self.names(plan.changes), "user")) }
        return parts.isEmpty ? nil : parts.joined(separator: " and ")
    }

    /// All that stays behind, and what to do about it: before the import, and after it.
    var forecast: [String] { remainder(flags: "") + plan.warnings.map { "at the end: " + $0 } }
    var warnings: [String] { remainder(flags: "-no-keys ") + plan.warnings }

    private func remainder(flags: String) -> [String] {
        var lines: [String] = [source.notes, settings.notes, settings.obstacles, users.obstacles].flatMap { $0 }
        if let problem = source.usersProblem, problem == source.settingsProblem {
            return lines + ["the source's users and settings are not in its data files: \(problem)"]
        }
        if let problem = source.settingsProblem { lines.append("the source's settings were not read: \(problem)") }
        if let problem = source.usersProblem { lines.append("the source's users were not read: \(problem)") }
        if !settingsLeft.isEmpty {
            lines.append("settings that stay behind (\(flags)-settings imports them): \(settingsLeft.joined(separator: ", "))")
        }
        if !usersLeft.isEmpty, !options.importsUsers {
            lines.append("users that stay behind (\(flags)-users imports them): \(usersLeft.joined(separator: ", "))")
        }
        return lines
    }

    func addFields(to object: inout JSONObject) {
        object.add("settings", newSettings.map(\.text))
        object.add("users", Self.names(plan.changes))
        object.add("settings_left", settingsLeft)
        object.add("users_left", usersLeft)
    }

    private static func names(_ users: [SavedUser]) -> [String] { users.map { String(word: $0.name) } }
}
