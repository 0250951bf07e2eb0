/// One of the structures in which Redis packs many strings into one. It reads in place, front to back.
protocol PackedList {
    init(_ bytes: UnsafeRawBufferPointer) throws(RDBError)

    /// - Returns: nil at the end, once the structure was found to be complete.
    mutating func next() throws(RDBError) -> RawString?
}

extension PackedList {
    mutating func required() throws(RDBError) -> RawString {
        guard let string = try next() else { throw .damaged("a packed list lacks an element") }
        return string
    }
}
