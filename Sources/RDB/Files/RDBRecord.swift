/// One thing that a snapshot holds.
package enum RDBRecord: Equatable, Sendable {
    case key(RDBKey)
    /// The text of a library of functions.
    case library([UInt8])
    /// What the named module keeps outside of keys, such as the definitions of search indexes.
    case moduleData(String)
}

package struct RDBKey: Equatable, Sendable {
    package enum Content: Equatable, Sendable {
        case value(RDBValue)
        /// As the text of `RDBError.unsupported`.
        case unsupported(String)
    }

    package let database: Int
    package let name: [UInt8]
    /// In Unix milliseconds.
    package let expiry: UInt64?
    package let content: Content

    package init(database: Int, name: [UInt8], expiry: UInt64?, content: Content) {
        (self.database, self.name, self.expiry, self.content) = (database, name, expiry, content)
    }
}
