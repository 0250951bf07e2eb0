import TorcRedis

/// Whose a connection is.
struct Login: Equatable {
    /// Of who has said nothing, where the default user needs no password.
    static let anonymous = Login(user: User.defaultName, proof: nil)

    let user: [UInt8]
    /// The password that was shown; nil: none was needed.
    let proof: PasswordHash?
}
