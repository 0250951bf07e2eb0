/// What an operator's command came to.
package enum AdministrationAnswer: Equatable, Sendable {
    /// In words.
    case done(String)
    case told(RingReport)
    /// Nothing was done.
    case refused(String)
    /// Nobody said what came of it: it may have been done.
    case unknown(String)
}
