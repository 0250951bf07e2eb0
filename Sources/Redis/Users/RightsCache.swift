/// The rights that procedures have brought lately, so that they are not read anew for each.
package struct RightsCache {
    private static let countMax = 256

    private var known: [[UInt8]: Rights] = [:]

    package init() {}

    package mutating func rights(of bytes: [UInt8]) -> Rights {
        if let rights = known[bytes] { return rights }
        if known.count >= Self.countMax { known = [:] }
        let rights = Rights(bytes: bytes)
        known[bytes] = rights
        return rights
    }
}
