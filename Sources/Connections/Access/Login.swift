import TorcRedis

/// Whose a connection is.
package struct Login: Equatable {
    /// Of who has said nothing, where the default user needs no password.
    static let anonymous = Login(user: User.defaultName, proof: nil)

    package let user: [UInt8]
    /// The password that was shown; nil: none was needed.
    package let proof: PasswordHash?
}
