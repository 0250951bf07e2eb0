import TorcBackups
import TorcModel

/// Decides how a standby's users follow those of its source.
///
/// Invariants:
/// - The operator's user, and the standby's own administrators, keep their permissions and their own passwords.
/// - Only a user or password that came from the source is removed.
/// - A protected standby of an open source gains no login without a password.
struct StandbyUserPlan {
    private(set) var changes: [SavedUser] = []
    private(set) var removed: [[UInt8]] = []
    /// The source's users that the standby will not have in the same form.
    private(set) var differing: [[UInt8]] = []
    /// `StandbyState.copiedLogins`, once the plan is carried out.
    private(set) var copied: Set<UInt64> = []

    private let earlier: Set<UInt64>

    init(source: [SavedUser], standby: [SavedUser], copied earlier: Set<UInt64>, operatorName: [UInt8]) {
        self.earlier = earlier
        let existing: [[UInt8]: SavedUser] = Dictionary(standby.map { ($0.name, $0) }) { first, _ in first }
        var followed: [SavedUser] = []
        for user in source {
            let isCopy: Bool = earlier.contains(Self.hash(user.name))
            if let own = existing[user.name], user.name == operatorName || own != user && !isCopy && own.mayAdminister {
                keep(own, beside: user)
            } else {
                copied.insert(Self.hash(user.name))
                if user != existing[user.name] { followed.append(user) }
            }
        }
        let allowed: [SavedUser] =
            source.contains(where: \.isUnrestrictedDefault)
            ? UserPlan(saved: followed, existing: standby, operatorName: operatorName, replaces: true).changes : followed
        changes += allowed
        differing += followed.filter { !allowed.contains($0) }.map(\.name)
        let names: Set<[UInt8]> = Set(source.map(\.name))
        for own in standby where !names.contains(own.name) {
            if own.name != operatorName, earlier.contains(Self.hash(own.name)) {
                removed.append(own.name)
            } else {
                keep(own, beside: nil)
            }
        }
    }

    /// The source's passwords are added only where they give the same permissions at both sites.
    private mutating func keep(_ own: SavedUser, beside user: SavedUser?) {
        let local: [[UInt8]] = own.passwords.filter { !earlier.contains(Self.hash(own.name, $0)) }
        var wanted: SavedUser = own
        if !local.isEmpty { wanted.passwords = local }
        if let user, user.hasRules(of: own) {
            let added: [[UInt8]] = user.passwords.filter { !wanted.passwords.contains($0) }
            wanted.passwords += added
            copied.formUnion(added.map { Self.hash(own.name, $0) })
        } else if user != nil {
            differing.append(own.name)
        }
        if Set(wanted.passwords) != Set(own.passwords) { changes.append(wanted) }
    }

    /// A name has no space, so no user is taken for a password.
    private static func hash(_ name: [UInt8], _ password: [UInt8] = []) -> UInt64 {
        XXH3.hash(name + [UInt8(ascii: " ")] + password)
    }
}
