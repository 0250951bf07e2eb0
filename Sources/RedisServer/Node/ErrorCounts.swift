/// Error replies by their code, the first word.
///
/// Scripts can make up codes. Invariant: whatever they return, the table is bounded and its keys are plain ASCII words.
struct ErrorCounts {
    /// The codes of Redis and Torc.
    private static let standardCodes: Set<String> = [
        "ASK", "BUSY", "BUSYGROUP", "BUSYKEY", "CLUSTERDOWN", "CROSSSLOT", "DENIED", "ERR", "EXECABORT", "INVALIDOBJ", "LOADING",
        "MASTERDOWN", "MOVED", "NOAUTH", "NOGROUP", "NOPERM", "NOPROTO", "NOREPLICAS", "NOSCRIPT", "NOTBUSY", "OOM", "READONLY",
        "TRYAGAIN", "UNAVAILABLE", "UNBLOCKED", "UNKILLABLE", "WRONGPASS", "WRONGTYPE",
    ]
    private static let customCodesMax: Int = 128
    private static let codeBytesMax: Int = 32

    private var standard: [String: UInt64] = [:]
    private var custom: [String: UInt64] = [:]
    /// Errors whose first word is no code, or did not fit into `custom`.
    private var unnamed: UInt64 = 0

    var total: UInt64 { standard.values.reduce(0, +) + customTotal }
    private var customTotal: UInt64 { custom.values.reduce(unnamed, +) }

    /// For INFO. As in Redis, scripts' codes are listed and an error without a code counts as ERR.
    var byCode: [(code: String, count: UInt64)] {
        var all = standard.merging(custom, uniquingKeysWith: +)
        if unnamed > 0 { all["ERR", default: 0] += unnamed }
        return all.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }

    /// For metrics, whose labels come from a fixed set: all that scripts make up is `other`.
    var byLabel: [(label: String, value: UInt64)] {
        standard.sorted { $0.key < $1.key }.map { ($0.key, $0.value) } + (customTotal > 0 ? [("other", customTotal)] : [])
    }

    /// - Parameter text: an error without its leading `-`.
    mutating func count(_ text: some Sequence<UInt8>) {
        let word = Array(text.prefix(Self.codeBytesMax + 1).prefix { $0 > UInt8(ascii: " ") })
        guard (1...Self.codeBytesMax).contains(word.count), word.allSatisfy(Self.isOfCode) else { return unnamed += 1 }
        let code = String(decoding: word, as: UTF8.self)
        if Self.standardCodes.contains(code) {
            standard[code, default: 0] += 1
        } else if custom[code] != nil || custom.count < Self.customCodesMax {
            custom[code, default: 0] += 1
        } else {
            unnamed += 1
        }
    }

    private static func isOfCode(_ byte: UInt8) -> Bool {
        (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte | 0x20) || "0123456789_-".utf8.contains(byte)
    }
}
