import TorcRedis

/// The identity of a connection.
package struct Login: Equatable {
    /// The login of a client without credentials, if the default user needs no password.
    static let anonymous = Login(user: User.defaultName, proof: nil)

    package let user: [UInt8]
    /// The hash of the password that was presented, or nil if none was needed.
    package let proof: PasswordHash?
}
