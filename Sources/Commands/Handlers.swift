/// The commands that are carried out on a `Context`, by their names.
package enum Handlers {
    package static let all: [String: Handler] = [
        StringCommands.table, StoringCommands.table, NumberCommands.table, BitCommands.table, KeyCommands.table,
        ExpiryCommands.table, ObjectCommands.table, HashCommands.table, ListCommands.table, SetCommands.table,
        SortedSetCommands.table, StreamCommands.table,
        GeoCommands.table, HyperLogLogCommands.table, BitFieldCommands.table, BitOperation.table, CommonSubsequence.table,
        Sort.table, ComparingCommands.table, SerializationCommands.table, FieldCommands.table,
    ].reduce(into: [:]) { $0.merge($1) { first, _ in first } }
}
