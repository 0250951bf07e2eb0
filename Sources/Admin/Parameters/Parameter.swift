import TorcBase

/// One assignment to a setting of the ring (`maxmemory=1gb`) or of a database (`db1.maxmemory=100mb`).
package struct Parameter: Hashable, Sendable {
    /// What is assigned to.
    package struct Key: Hashable, Comparable, Sendable {
        package let name: Name
        /// The number of a database, or nil for the whole ring.
        package let database: UInt8?

        package init(_ name: Name, of database: UInt8? = nil) {
            self.name = name
            self.database = database
        }

        /// Nil for a database's setting that is inherited from the ring.
        package var defaultValue: UInt64? { database != nil && name.spec.scope != .database ? nil : name.spec.defaultValue }

        var exists: Bool { (database == nil ? Name.ofRing : Name.ofDatabase).contains(name) }

        package static func < (left: Key, right: Key) -> Bool {
            (left.database.map(Int.init) ?? -1, left.name.rawValue) < (right.database.map(Int.init) ?? -1, right.name.rawValue)
        }
    }

    package let key: Key
    /// As its `ParameterType` stores it. Nil resets the setting.
    package let value: UInt64?

    package init(_ key: Key, _ value: UInt64?) {
        self.key = key
        self.value = value ?? (key.name.hasOwnField ? 0 : nil)
    }
}

extension Parameter: WireFormat {
    static let wireBytesMin: Int = 4

    package func write(to writer: inout ByteWriter) {
        writer.write(key.name.rawValue)
        writer.write(key.database != nil)
        writer.write(key.database ?? 0)
        writer.write(value != nil)
        if let value { writer.write(value) }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        guard let name = Name(rawValue: try reader.readUInt8()) else { throw .invalid("parameter") }
        let isOfDatabase: Bool = try reader.readBool()
        let database: UInt8 = try reader.readUInt8()
        key = Key(name, of: isOfDatabase ? database : nil)
        value = try reader.readBool() ? try reader.readUInt64() : nil
        guard key.exists, value.map(name.spec.type.admits) != false else { throw .invalid("parameter") }
    }
}
