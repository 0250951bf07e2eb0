/// Which form a Redis client wants its answers in.
package enum RESPVersion: Int, Sendable {
    case two = 2
    case three = 3

    /// The reply of a blocking command whose time has run out.
    package var nullArray: StaticString { self == .three ? "_\r\n" : "*-1\r\n" }
}
