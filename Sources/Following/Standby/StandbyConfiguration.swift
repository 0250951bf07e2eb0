import TorcAdmin
import TorcBackups
import TorcConsole
import TorcSnapshot

/// Gives a standby the users and settings of its source. What it cannot copy stops nothing, and is reported once.
struct StandbyConfiguration {
    private let ring: StandbyRing
    private let printer: Printer
    private var reported: [String] = []

    init(of ring: StandbyRing, printer: Printer) { (self.ring, self.printer) = (ring, printer) }

    /// - Returns: the new `StandbyState.copiedLogins`.
    @discardableResult
    mutating func copy(_ source: FollowedConfiguration) -> [UInt64] {
        var (copied, problems): ([UInt64], [String]) = (ring.state?.copiedLogins ?? [], [])
        do throws(CLIError) {
            try ring.configuration.set(Self.changes(from: ring.configuration.settings(), to: source.settings))
        } catch { problems.append("cannot copy the settings: \(error.message) at the standby") }
        switch source.users {
        case .failure(let error): problems.append("cannot copy the users: \(error.message) at the source")
        case .success(let users):
            do throws(CLIError) {
                let plan: StandbyUserPlan = try copy(users, after: copied)
                copied = plan.copied.sorted()
                if !plan.differing.isEmpty {
                    let names: String = plan.differing.map { String(word: $0) }.joined(separator: ", ")
                    problems.append("users that differ from the source's, to keep the standby's own logins as they are: \(names)")
                }
            } catch { problems.append("cannot copy the users: \(error.message) at the standby") }
        }
        for problem in problems where !reported.contains(problem) { printer.error(problem) }
        reported = problems
        return copied
    }

    private func copy(_ users: [SavedUser], after copied: [UInt64]) throws(CLIError) -> StandbyUserPlan {
        let existing: [SavedUser] = try ring.configuration.users()
        let plan: StandbyUserPlan = StandbyUserPlan(
            source: users, standby: existing, copied: Set(copied), operatorName: word(ring.place.user))
        try ring.configuration.set(plan.changes)
        try ring.configuration.remove(users: plan.removed)
        return plan
    }

    /// Both lists leave out the settings that have their defaults.
    static func changes(from own: [SavedSetting], to source: [SavedSetting]) -> [SavedSetting] {
        let resets: [SavedSetting] = own.filter { setting in !source.contains { $0.name == setting.name } }.map {
            SavedSetting(name: $0.name, value: Parameter.resetWord)
        }
        return (source.filter { !own.contains($0) } + resets).filter(isCopied)
    }

    /// False for a setting that describes the site, and not the data or its clients.
    private static func isCopied(_ setting: SavedSetting) -> Bool {
        switch Parameter.Key(setting.name)?.name {
        case nil, .standby, .readLeases: false
        case .keyEvents, .maxmemory, .policy, .samples, .lfuLogFactor, .lfuDecayTime, .scriptTimeLimit, .durability, .idleTimeout,
            .keepAlive, .clusterCommands, .slowLogThreshold, .slowLogLength, .latencyThreshold, .aclLogLength, .trackedKeysMax,
            .pipelineOrder:
            true
        }
    }
}
