/// A key that holds a collection. Its name begins with its location and its type (`swapped-hash-…`), so a history needs no
/// fields for them.
struct CollectionKey {
    enum Location: String {
        case db0, db1
        /// In database 2 or 3, which the `Relocator` swaps.
        case swapped
        /// In database 0 or 4, between which the `Relocator` moves it.
        case moved

        /// The databases that may have the key.
        var databases: [Int] {
            switch self {
            case .db0: [0]
            case .db1: [1]
            case .swapped: [2, 3]
            case .moved: [0, 4]
            }
        }
    }

    /// How a register, a counter or a list of the history is stored.
    enum Form: String {
        /// A register: a hash of several pages, whose fields all have the register's value.
        case hash
        /// A counter: the score of a member.
        case zset
        /// A counter: one field of a hash.
        case field
        case list, stream
    }

    let name: String
    let location: Location
    let form: Form

    init?(_ name: String) {
        let parts: [String] = name.split(separator: "-").map(String.init)
        guard parts.count > 2, let location = Location(rawValue: parts[0]), let form = Form(rawValue: parts[1]) else {
            return nil
        }
        (self.name, self.location, self.form) = (name, location, form)
    }

    /// The beginnings of the names of keys of this kind.
    static func prefixes(of kind: KeyKind) -> [String] {
        func everywhere(_ form: Form) -> [String] { [Location.db0, .db1, .swapped].map { "\($0)-\(form)-" } }
        switch kind {
        case .register: return everywhere(.hash)
        case .counter: return everywhere(.zset) + Array(repeating: "\(Location.moved)-\(Form.field)-", count: 2)
        case .list: return everywhere(.list) + everywhere(.stream)
        case .contested: return []
        }
    }
}
