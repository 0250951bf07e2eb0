import TorcCollections
import TorcProtocol
import TorcRedis

/// What scripts mostly do to strings, without a copy of anything: as plain commands have a short way for clients. Whatever is unusual, errors
/// and keyspace events included, is left to the rules of all writes.
extension Context {
    private enum Shortcut: String {
        case get, exists, set, del, incr, incrby, expire, pexpire, setex

        func fits(_ count: Int) -> Bool {
            switch self {
            case .get, .exists, .del, .incr: count == 2
            case .incrby, .expire, .pexpire: count == 3
            case .set, .setex: true
            }
        }
    }

    private static let shortcuts = CommandTable.pages.map { Shortcut(rawValue: $0.name) }

    /// - Parameter place: of the command.
    /// - Returns: whether it is done and answered; else nothing is.
    func takeShortcut(at place: Int) -> Bool {
        guard let shortcut = Self.shortcuts[place], shortcut.fits(count),
            draft.events == nil,
            let key = try? key(1), key.kind != .collection
        else { return false }
        switch shortcut {
        case .get: if key.isThere { reply.bulk(key.bytes) } else { reply.null() }
        case .exists: reply.integer(key.isThere ? 1 : 0)
        case .del:
            reply.integer(key.isThere ? 1 : 0)
            if key.isThere { draft.remove(key) }
        case .set: return setWithOptions(key)
        case .setex: return expiry(2, unit: 1_000).map { set(key, to: self[3], expiry: $0) } ?? false
        case .expire, .pexpire:
            guard let expiry = expiry(2, unit: shortcut == .expire ? 1_000 : 1) else { return false }
            reply.integer(key.isThere ? 1 : 0)
            if key.isThere { draft.setExpiry(expiry, of: key) }
        case .incr, .incrby:
            guard let old = key.isThere ? key.bytes.integer : 0, let amount = shortcut == .incr ? 1 : self[2].integer,
                case (let sum, false) = old.addingReportingOverflow(amount)
            else { return false }
            reply.integer(sum)
            // The reply has the digits, between a colon and the end of its line.
            reply.output.bytes.withUnsafeBytes {
                draft.edit(key, as: .plain, count: $0.count - 3).copyMemory(from: Bytes(rebasing: $0.dropFirst().dropLast(2)))
            }
        }
        return true
    }

    /// NX, and one of EX and PX.
    private func setWithOptions(_ key: DraftEntry) -> Bool {
        var (index, isForNew, end) = (3, false, Timestamp?.none)
        while index < count {
            if self[index].means("nx") {
                isForNew = true
            } else {
                guard end == nil, index + 1 < count,
                    let unit: UInt64 = self[index].means("px") ? 1 : self[index].means("ex") ? 1_000 : nil,
                    let expiry = expiry(index + 1, unit: unit)
                else { return false }
                (end, index) = (expiry, index + 1)
            }
            index += 1
        }
        guard isForNew, key.isThere else { return set(key, to: self[2], expiry: end) }
        reply.null()
        return true
    }

    private func set(_ key: DraftEntry, to value: Bytes, expiry: Timestamp?) -> Bool {
        guard value.count < Limits.largeValueBytes else { return false }
        draft.remove(key)
        draft.edit(key, as: .plain, count: value.count).copyMemory(from: value)
        draft.setExpiry(expiry, of: key)
        reply.ok()
        return true
    }

    /// - Parameter unit: in milliseconds.
    /// - Returns: nil: that word is no usual ttl.
    private func expiry(_ index: Int, unit: UInt64) -> Timestamp? {
        guard let number = self[index].integer, (1...Int64(Int32.max)).contains(number) else { return nil }
        return Timestamp(milliseconds: draft.now.milliseconds &+ UInt64(number) * unit)
    }
}
