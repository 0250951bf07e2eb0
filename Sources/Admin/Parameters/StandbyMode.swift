/// The values of the setting `standby`. They are stored by their order: do not change it.
package enum StandbyMode: String, CaseIterable, Sendable {
    case no
    /// Only the follower of another ring may write.
    case yes
    /// Nobody may write, so that this ring's own standby can take over without loss.
    case frozen

    init(number: UInt64) { self = number < Self.allCases.count ? Self.allCases[Int(number)] : .no }
}
