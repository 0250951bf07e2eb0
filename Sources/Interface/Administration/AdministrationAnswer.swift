/// The result of an admin operation.
package enum AdministrationAnswer: Equatable, Sendable {
    /// Success, with a message for the operator.
    case done(String)
    case told(RingReport)
    /// Nothing was done.
    case refused(String)
    /// No answer arrived, so the operation may or may not have taken effect.
    case unknown(String)
}
