import TorcModel

extension DatabaseLayout {
    /// Where an entry of a backup belongs in a ring of this layout. Only keys of database 0 in the other layout move.
    package func place(_ name: [UInt8], in slot: Slot) -> (name: [UInt8], slot: Slot) {
        guard let database = Database(of: name, in: slot), resolve(database) != database else { return (name, slot) }
        let key: [UInt8] = database.key(of: name)
        return (zero.name(of: key), zero.slot(of: key))
    }
}
