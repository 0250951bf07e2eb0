/// A stream is a series of nodes, then its counters, then its groups. A node is a base id and a listpack:
///
///     live entries, deleted entries, number of fields, the fields of the first entry, 0
///     for each entry:
///         flags, milliseconds and sequence as differences to the base id
///         the values (with `sameFields`), or the number of fields and then fields and values
///         the number of the entry's elements before this one
extension RDBReader {
    mutating func stream(_ type: RDBType) throws(RDBError) -> RDBStream {
        var stream: RDBStream = RDBStream()
        for _ in 0..<(try count()) { try appendNode(to: &stream) }
        guard try number() == stream.entries.count else { throw .damaged("a stream has the wrong length") }
        stream.lastID = try streamID()
        guard stream.entries.last?.id ?? .zero <= stream.lastID else { throw .damaged("a stream entry is above the last id") }
        stream.entriesAdded = UInt64(stream.entries.count)
        if type.isAtLeast(.stream2) {
            // The first id follows from the entries.
            _ = try streamID()
            stream.maxDeletedID = try streamID()
            stream.entriesAdded = try number()
        }
        for _ in 0..<(try count()) { stream.groups.append(try group(type, of: stream)) }
        if type.isAtLeast(.stream4) { try skipProducers() }
        return stream
    }

    mutating func streamID() throws(RDBError) -> RDBStream.ID { RDBStream.ID(try number(), try number()) }

    private mutating func appendNode(to stream: inout RDBStream) throws(RDBError) {
        var key: ByteCursor = ByteCursor(try blob())
        let base: RDBStream.ID = try key.rawStreamID()
        guard key.remaining == 0 else { throw .damaged("a stream node has an invalid id") }
        var list: Listpack = try Listpack(blob())
        let (live, deleted): (Int, Int) = (try list.count(), try list.count())
        let fields: [RawString] = try sharedFields(&list)
        let before: Int = stream.entries.count
        for _ in 0..<live + deleted { try appendEntry(from: &list, base: base, sharedFields: fields, to: &stream) }
        guard try list.next() == nil, stream.entries.count - before == live else {
            throw .damaged("a stream node has the wrong number of entries")
        }
    }

    private mutating func sharedFields(_ list: inout Listpack) throws(RDBError) -> [RawString] {
        var fields: [RawString] = []
        for _ in 0..<(try list.count()) {
            try charge(MemoryLayout<RawString>.stride)
            fields.append(try list.required())
        }
        guard try list.integer() == 0 else { throw .damaged("a stream node has an invalid header") }
        return fields
    }

    private mutating func appendEntry(
        from list: inout Listpack, base: RDBStream.ID, sharedFields: [RawString], to stream: inout RDBStream
    ) throws(RDBError) {
        let flags: Int64 = try list.integer()
        let id: RDBStream.ID = RDBStream.ID(
            base.milliseconds &+ UInt64(bitPattern: try list.integer()), base.sequence &+ UInt64(bitPattern: try list.integer()))
        let (isLive, sharesFields): (Bool, Bool) = (flags & StreamEntryFlag.deleted == 0, flags & StreamEntryFlag.sameFields != 0)
        let (fieldCount, start): (Int, Int) = (sharesFields ? sharedFields.count : try list.count(), stream.strings.count)
        for index in 0..<fieldCount {
            let (field, value): (RawString, RawString) = (
                sharesFields ? sharedFields[index] : try list.required(), try list.required()
            )
            guard isLive else { continue }
            try append(field, to: &stream.strings)
            try append(value, to: &stream.strings)
        }
        guard fieldCount > 0, try list.integer() == (sharesFields ? fieldCount + 3 : 2 * fieldCount + 4) else {
            throw .damaged("a stream entry has the wrong number of fields")
        }
        guard isLive else { return }
        guard stream.entries.last?.id ?? .zero < id else { throw .damaged("stream entries are out of order") }
        try charge(MemoryLayout<RDBStream.Entry>.stride)
        stream.entries.append(RDBStream.Entry(id: id, strings: start..<stream.strings.count))
    }

    /// Only XADD's IDMP options use these records, and Torc does not have those options.
    private mutating func skipProducers() throws(RDBError) {
        // How long and how many records are kept.
        for _ in 0..<2 { _ = try number() }
        for _ in 0..<(try count()) {
            _ = try string()
            for _ in 0..<(try count()) { _ = (try string(), try streamID()) }
        }
        // How many records were added, and how many duplicates they caught.
        for _ in 0..<2 { _ = try number() }
    }
}

extension ByteCursor {
    mutating func rawStreamID() throws(RDBError) -> RDBStream.ID {
        RDBStream.ID(try bigEndian(UInt64.self), try bigEndian(UInt64.self))
    }
}
