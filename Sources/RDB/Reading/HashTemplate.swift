/// The field names that several hashes share from Redis 8.10 on. Each such hash stores only its values.
struct HashTemplate {
    private let fields: RDBStrings

    /// Reads a count and that many names.
    init(from reader: inout RDBReader) throws(RDBError) { fields = try reader.strings(count: reader.count()) }

    private init(fields: RDBStrings) { self.fields = fields }

    /// A payload of DUMP has its own template. A key in a file has the id of one that came earlier in the file.
    static func hash(of type: RDBType, from reader: inout RDBReader) throws(RDBError) -> RDBValue {
        let own: HashTemplate? = type == .templateHash || type == .templateHashListpack ? try embedded(in: &reader) : nil
        var (id, list): (UInt64, Listpack?) = (0, nil)
        if type == .templateHashListpack || type == .sharedTemplateHashListpack {
            var values: Listpack = try Listpack(reader.blob())
            id = UInt64(truncatingIfNeeded: try values.integer())
            list = values
        } else if own == nil {
            id = try reader.number()
        }
        guard let template = own ?? reader.templates[id] else { throw .damaged("a hash names an unknown template") }
        var pairs: RDBStrings = RDBStrings()
        try template.fields.withView { fields throws(RDBError) in
            for field in fields {
                try reader.append(.bytes(field), to: &pairs)
                let value: RawString = if let packed = try list?.required() { packed } else { try reader.string() }
                try reader.append(value, to: &pairs)
            }
        }
        guard try list?.next() == nil else { throw .damaged("a hash has more values than its template") }
        return .hash(pairs)
    }

    private static func embedded(in reader: inout RDBReader) throws(RDBError) -> HashTemplate {
        switch try reader.number() {
        case 0: return HashTemplate(fields: try reader.strings(in: Listpack.self))
        case 1: return try HashTemplate(from: &reader)
        default: throw .damaged("a hash template has an unknown encoding")
        }
    }
}
