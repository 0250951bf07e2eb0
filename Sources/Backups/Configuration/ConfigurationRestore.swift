import TorcAdmin
import TorcConsole
import TorcRingAccess
import TorcSnapshot

/// Restores the settings and then the users, both after the keys: a memory limit would evict or refuse keys, an async database could
/// lose them in a failover, and new users can end the operator's login.
struct ConfigurationRestore {
    private let question: BackupQuestion
    private let ring: ConfigurationClient
    private let operatorName: [UInt8]
    private let users: [SavedUser]
    private let settings: [SavedSetting]
    /// Only reported: the right number depends on the target's nodes.
    private let replicas: Int?

    init(_ saved: RingConfiguration, _ question: BackupQuestion, _ place: RingPlace) {
        self.question = question
        ring = ConfigurationClient(place)
        operatorName = word(place.user)
        users = question.skipsUsers ? [] : saved.users
        let wanted: [SavedSetting] = question.skipsSettings ? [] : saved.settings
        settings = wanted.filter { $0.name != Parameter.replicas.text }
        replicas = Self.replicas(in: wanted)
    }

    /// Runs `writeKeys` without those of the target's memory limits and async modes that the backup sets anyway. A repeated restore
    /// could not bring back any others after an interruption, so these stay in force.
    func suspendingLimits(_ writeKeys: () throws(CLIError) -> TransferReport) throws(CLIError) -> TransferReport {
        let current: [SavedSetting] = try ring.settings()
        var suspended: [SavedSetting] = current.contains(where: \.canLoseKeys) ? settings.compactMap(\.suspended) : []
        do throws(CLIError) { try ring.set(suspended) } catch {
            guard error.isDenied else { throw error }
            suspended = []
        }
        let remaining: [SavedSetting] = current.filter { own in own.canLoseKeys && !suspended.contains { $0.name == own.name } }
        if !remaining.isEmpty {
            RingConfiguration.warn("the ring's own settings apply to the restored keys: \(Self.text(of: remaining))")
        }
        do throws(CLIError) { return try writeKeys() } catch {
            let previous: [SavedSetting] = suspended.map { setting in
                current.first { $0.name == setting.name } ?? SavedSetting(name: setting.name, value: Parameter.resetWord)
            }
            if (try? ring.set(previous)) == nil {
                RingConfiguration.warn("some settings are still suspended; to undo that: torc RING \(Self.text(of: previous))")
            }
            throw error
        }
    }

    /// - Returns: how many of each were written.
    func apply() throws(CLIError) -> (settings: Int, users: Int) {
        (try skippingIfDenied("settings", applySettings), try skippingIfDenied("users", applyUsers))
    }

    private func applySettings() throws(CLIError) -> Int {
        guard let replicas else { return 0 }
        if let own = Self.replicas(in: try ring.settings()), own < replicas {
            RingConfiguration.warn("the ring keeps replicas=\(own); to match the backup: torc REPLICAS \(replicas)")
        }
        try ring.set(settings)
        return settings.count
    }

    private func applyUsers() throws(CLIError) -> Int {
        guard !users.isEmpty else { return 0 }
        let existing: [SavedUser] = try ring.users()
        let plan: UserPlan = UserPlan(
            saved: users, existing: existing, operatorName: operatorName, replaces: question.replacesUsers, isOld: true)
        try ring.set(plan.changes)
        for warning in plan.warnings { RingConfiguration.warn(warning) }
        return plan.changes.count
    }

    /// A user who may only restore keys still succeeds, unless keys were not asked for.
    private func skippingIfDenied(_ part: String, _ step: () throws(CLIError) -> Int) throws(CLIError) -> Int {
        do throws(CLIError) { return try step() } catch {
            let problem: String = "cannot restore the \(part): \(error.message)"
            guard !question.skipsKeys else { throw CLIError(message: problem, code: error.code) }
            let message: String = "\(problem); all keys are restored, and restore -no-keys adds the rest"
            guard error.isDenied else { throw CLIError(message: message, code: error.code) }
            RingConfiguration.warn(message)
            return 0
        }
    }

    private static func replicas(in settings: [SavedSetting]) -> Int? {
        settings.first { $0.name == Parameter.replicas.text }.flatMap { Int($0.value) }
    }

    private static func text(of settings: [SavedSetting]) -> String { settings.map(\.text).joined(separator: " ") }
}
