import TorcRequests

/// AUTH, or HELLO with it.
package struct LoginCall: Equatable {
    /// Nil: none was named.
    package let user: [UInt8]?
    package let password: [UInt8]
    /// What HELLO asks for beside it; it holds only where the password is right.
    var version: RESPVersion?
    var clientName: [UInt8]?
}
