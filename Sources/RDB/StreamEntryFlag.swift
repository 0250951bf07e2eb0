/// The flags of an entry in a stream's listpack.
enum StreamEntryFlag {
    static let deleted: Int64 = 1
    /// The entry has the same fields as the first of its listpack, and stores only the values.
    static let sameFields: Int64 = 2
}
