import TorcBase
import TorcConsole
import TorcModel
import TorcRDB
import TorcRedis
import TorcSnapshot

extension RDBValue {
    /// True if it has a member or field twice, which RESTORE refuses.
    var hasDuplicates: Bool {
        func repeats(_ strings: RDBStrings, step: Int) -> Bool {
            var seen: Set<SIMD2<Int>> = []
            return strings.withView { view in
                stride(from: 0, to: view.count, by: step).contains {
                    !seen.insert(KeyName(0, Array(view[$0])).fingerprint).inserted
                }
            }
        }
        switch self {
        case .string, .list: return false
        case .set(let members), .sortedSet(let members, _): return repeats(members, step: 1)
        case .hash(let pairs), .expiringHash(let pairs, _): return repeats(pairs, step: 2)
        case .stream(let stream): return Set(stream.groups.map(\.name)).count < stream.groups.count
        }
    }

    var byteCount: Int { if case .string(let string) = self { string.count } else { strings?.byteCount ?? 0 } }
}

extension RDBKey {
    /// Why the ring cannot hold it; nil if it can.
    package var obstacle: String? {
        if let fault = name.withUnsafeBytes(RedisFault.init(ofKey:)) { return String(decoding: fault.message, as: UTF8.self) }
        switch content {
        case .unsupported(let what): return "Torc does not support \(what)"
        case .value(let value):
            guard value.byteCount > Limits.valueBytesMax else { return nil }
            let isTooLong: Bool = value.strings?.withView { $0.contains { $0.count > Limits.valueBytesMax } } ?? true
            return isTooLong ? "a value or element may have \(Amount.bytes(UInt64(Limits.valueBytesMax))) at most" : nil
        }
    }

    var keyName: KeyName { KeyName(database, name) }
}
