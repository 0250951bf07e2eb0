/// What a committed write did to a key, as Redis's keyspace notifications name it.
package struct KeyEvent: Equatable, Sendable {
    package enum Kind: String, Sendable {
        case set, setrange, setbit, incrby, incrbyfloat, append
        case del, expire, persist, expired, new
        case copyTo = "copy_to"
        case renameFrom = "rename_from"
        case renameTo = "rename_to"
    }

    package let kind: Kind
    package let database: Database
    package let key: [UInt8]

    package init(_ kind: Kind, database: Database, key: [UInt8]) {
        self.kind = kind
        self.database = database
        self.key = key
    }
}
