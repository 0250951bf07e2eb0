import TorcSnapshot

/// Decides which users a restore or an import writes, and in which order.
///
/// Invariants: a protected ring gains no login without a password. The operator's own user comes last, so every earlier step can
/// still log in. No user is deleted.
package struct UserPlan {
    package private(set) var changes: [SavedUser] = []
    /// For the operator, once the changes are made.
    package private(set) var warnings: [String] = []

    /// - Parameter replaces: overwrite users that the ring already has. That can bring back a revoked password.
    /// - Parameter isOld: the users are from the past, so one that a protected ring lacks may have been deleted on purpose.
    package init(
        saved: [SavedUser], existing: [SavedUser], operatorName: [UInt8], replaces: Bool, isOld: Bool = false,
        origin: String = "the backup"
    ) {
        let isProtected: Bool = !existing.contains(where: \.isUnrestrictedDefault)
        let byName: [[UInt8]: SavedUser] = Dictionary(existing.map { ($0.name, $0) }) { first, _ in first }
        var (kept, keptProtected, disabled): ([SavedUser], [SavedUser], [SavedUser]) = ([], [], [])
        var missing: [SavedUser] = []
        for user in saved where user != byName[user.name] {
            let opensRing: Bool = isProtected && user.acceptsAnyPassword
            switch byName[user.name] {
            case .none where opensRing: disabled.append(user.disabled)
            case .none where isProtected && isOld && !replaces: missing.append(user)
            case .some where opensRing: keptProtected.append(user)
            case .some(let current) where !replaces && !current.isUnrestrictedDefault: kept.append(user)
            default: changes.append(user)
            }
        }
        var own: [SavedUser] = changes.filter { $0.name == operatorName }
        if !disabled.isEmpty || !keptProtected.isEmpty {
            warn("your own user was kept, since \(origin)'s administrator may be a user without a password", own)
            own = []
        }
        changes = disabled + missing.map(\.disabled) + changes.filter { $0.name != operatorName } + own
        warn("users that differ from \(origin) were kept (-replace-users overwrites them)", kept)
        warn("users that have no password in \(origin) were kept, so the ring stays protected", keptProtected)
        warn("users without a password were restored as off, so the ring stays protected", disabled)
        warn(
            "users that the ring lacks were restored as off, since they may have been deleted on purpose (ACL SETUSER NAME on enables one)",
            missing.filter { $0 != $0.disabled })
        warn(
            "passwords have changed, so update the files that archives, standbys, backups and exporters log in with",
            changes.filter { user in byName[user.name]?.passwords.contains { !user.passwords.contains($0) } ?? false })
        warn("your own user now has the passwords and permissions of \(origin)", own)
    }

    private mutating func warn(_ text: String, _ users: [SavedUser]) {
        if !users.isEmpty { warnings.append("\(text): \(users.map { String(word: $0.name) }.joined(separator: ", "))") }
    }
}
