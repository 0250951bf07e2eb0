import TorcRDB
import TorcRedis
import TorcSnapshot

/// The keys and hash fields of one database that have a TTL at the source. The ring expires them by its own clock, so a command that is
/// replayed late may find one gone and create it again without a TTL. This adds the probes that reveal that.
///
/// Invariant: it knows every key and field with a TTL. Knowing too many costs only a copy, which corrects it.
struct VolatileKeys {
    private typealias Fingerprint = SIMD2<Int>

    private var keys: Set<Fingerprint> = []
    private var fields: [Fingerprint: Set<Int>] = [:]
    /// Volatile keys that a replay may have created again.
    private var unchecked: Set<[UInt8]> = []

    private static func fingerprint(_ name: [UInt8]) -> Fingerprint { KeyName(0, name).fingerprint }

    /// - Parameter key: nil if the source does not have it.
    mutating func noteCopy(of name: [UInt8], _ key: RDBKey?) {
        let id: Fingerprint = Self.fingerprint(name)
        reset(id, hasTTL: key?.expiry != nil)
        guard case .value(.expiringHash(let pairs, let expiries))? = key?.content else { return }
        fields[id] = pairs.withView { pairs in
            Set(expiries.indices.filter { expiries[$0] != 0 }.map { [UInt8](pairs[2 * $0]).hashValue })
        }
    }

    /// A replica hides a key that has expired by its clock, while its master may still be writing to it.
    mutating func noteHidden(_ name: [UInt8]) { keys.insert(Self.fingerprint(name)) }

    /// Notes what the command does to TTLs.
    /// - Returns: the command, with the probes that cannot wait for the end of the batch.
    mutating func guarded(_ replay: Replay) -> [Replay] {
        let (name, key): (String, [UInt8]) = (String(word: replay.words[0]).lowercased(), replay.keys[0])
        let id: Fingerprint = Self.fingerprint(key)
        func has(_ option: StaticString) -> Bool { replay.words.dropFirst(3).contains { $0[...].means(option) } }
        switch name {
        case "del": reset(id, hasTTL: false)
        case "set" where !has("keepttl"): reset(id, hasTTL: has("pxat") || has("exat"))
        case "persist": keys.remove(id)
        case "pexpireat":
            unchecked.remove(key)
            return [keys.insert(id).inserted ? replay : Replay(replay.words + [word("XX")], keys: replay.keys, .notZero)]
        default:
            // A move must not take anything from a key that was created again.
            let before: [Replay] = replay.keys.count > 1 && unchecked.remove(key) != nil ? [Self.probe(key)] : []
            if name == "rename" {
                rename(id, to: replay.keys[replay.keys.count - 1])
            } else {
                for key in replay.keys where keys.contains(Self.fingerprint(key)) { unchecked.insert(key) }
            }
            return before + [replay] + noteFields(of: name, replay.words, in: id)
        }
        unchecked.remove(key)
        return [replay]
    }

    /// The probes that end a batch.
    mutating func takeProbes() -> [Replay] {
        defer { unchecked = [] }
        return unchecked.map(Self.probe)
    }

    private static func probe(_ key: [UInt8]) -> Replay { Replay([word("PEXPIRETIME"), key], keys: [key], .notNegative) }

    private mutating func reset(_ id: Fingerprint, hasTTL: Bool) {
        if hasTTL { keys.insert(id) } else { keys.remove(id) }
        fields[id] = nil
    }

    private mutating func rename(_ id: Fingerprint, to name: [UInt8]) {
        let (hasTTL, moved): (Bool, Set<Int>?) = (keys.remove(id) != nil, fields.removeValue(forKey: id))
        reset(Self.fingerprint(name), hasTTL: hasTTL)
        fields[Self.fingerprint(name)] = moved
        unchecked.remove(name)
    }

    /// - Returns: a probe of the fields whose TTL the command must keep.
    private mutating func noteFields(of name: String, _ words: [[UInt8]], in id: Fingerprint) -> [Replay] {
        guard let (effect, named) = Self.fieldEffect(of: name, words) else { return [] }
        switch effect {
        case .sets: fields[id, default: []].formUnion(named.map(\.hashValue))
        case .clears:
            for field in named { fields[id]?.remove(field.hashValue) }
            if fields[id]?.isEmpty == true { fields[id] = nil }
        case .keeps:
            let kept: [[UInt8]] = named.filter { fields[id]?.contains($0.hashValue) == true }
            guard !kept.isEmpty else { break }
            return [
                Replay([word("HPEXPIRETIME"), words[1], word("FIELDS"), word(kept.count)] + kept, keys: [words[1]], .notNegative)
            ]
        }
        return []
    }

    private enum FieldEffect { case sets, clears, keeps }

    private static func fieldEffect(of name: String, _ words: [[UInt8]]) -> (FieldEffect, [[UInt8]])? {
        func every(_ step: Int, in range: Range<Int>) -> [[UInt8]] {
            stride(from: range.lowerBound, to: range.upperBound, by: step).map { words[$0] }
        }
        /// The arguments behind `FIELDS count`.
        func listed(width: Int) -> Range<Int> {
            guard let start = words.indices.dropFirst(2).dropLast().first(where: { words[$0][...].means("fields") }),
                let count = UInt32(String(word: words[start + 1]))
            else { return 0..<0 }
            return start + 2..<min(words.count, start + 2 + Int(count) * width)
        }
        switch name {
        case "hset", "hmset": return (.clears, every(2, in: 2..<words.count))
        case "hdel": return (.clears, Array(words[2...]))
        case "hincrby", "hincrbyfloat": return (.keeps, [words[2]])
        case "hpersist", "hgetdel": return (.clears, Array(words[listed(width: 1)]))
        case "hpexpireat", "hexpireat": return (.sets, Array(words[listed(width: 1)]))
        case "hsetex":
            let pairs: Range<Int> = listed(width: 2)
            func has(_ option: StaticString) -> Bool {
                words.indices.dropFirst(2).contains { !pairs.contains($0) && words[$0][...].means(option) }
            }
            return (has("keepttl") ? .keeps : has("pxat") || has("exat") ? .sets : .clears, every(2, in: pairs))
        default: return nil
        }
    }
}
