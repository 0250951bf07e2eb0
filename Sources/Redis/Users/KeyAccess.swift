/// What is done with a key's value. Neither: the command only tells of the key, as EXISTS and STRLEN, and any pattern will do.
struct KeyAccess: OptionSet, Sendable {
    static let read = KeyAccess(rawValue: 1)
    static let write = KeyAccess(rawValue: 2)
    static let both: KeyAccess = [.read, .write]

    let rawValue: UInt8
}

extension KeyAccess {
    /// - Parameter flags: of `KeyPositions`.
    init(flags: [String]) {
        self = flags.contains("access") ? .read : []
        if flags.contains(where: { $0 == "insert" || $0 == "update" || $0 == "delete" }) { insert(.write) }
    }
}
