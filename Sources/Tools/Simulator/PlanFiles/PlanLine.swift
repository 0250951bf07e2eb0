/// Reads the fields of one line of a plan file, which are separated by spaces.
struct PlanLine {
    struct Malformed: Error {}

    private var fields: ArraySlice<Substring>

    init(_ text: Substring) { fields = text.split(whereSeparator: \.isWhitespace)[...] }

    var isAtEnd: Bool { fields.isEmpty }

    mutating func read<Value: PlanValue>() throws(Malformed) -> Value { try Value.read(from: &self) }

    mutating func parse<Value>(_ convert: (String) -> Value?) throws(Malformed) -> Value {
        guard let field = fields.popFirst(), let value = convert(String(field)) else { throw Malformed() }
        return value
    }

    mutating func name() throws(Malformed) -> String { try parse { $0 } }

    /// Consumes the next field if it is `field`.
    mutating func skip(_ field: Substring) -> Bool {
        guard fields.first == field else { return false }
        fields.removeFirst()
        return true
    }
}
