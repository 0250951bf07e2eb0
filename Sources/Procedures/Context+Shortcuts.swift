import TorcCollections
import TorcProtocol
import TorcRedis

/// What scripts mostly do to strings, without a copy of anything: as plain commands have a short way for clients. Whatever is unusual, errors
/// and keyspace events included, is left to the rules of all writes.
extension Context {
    private enum Shortcut: String { case get, exists, set, del, incr, incrby }

    private static let shortcuts = CommandTable.pages.map { Shortcut(rawValue: $0.name) }

    /// - Parameter place: of the command.
    /// - Returns: whether it is done and answered; else nothing is.
    func takeShortcut(at place: Int) -> Bool {
        guard let shortcut = Self.shortcuts[place], count == (shortcut == .set || shortcut == .incrby ? 3 : 2),
            draft.events == nil,
            let key = try? key(1), key.kind != .collection
        else { return false }
        switch shortcut {
        case .get: if key.isThere { reply.bulk(key.bytes) } else { reply.null() }
        case .exists: reply.integer(key.isThere ? 1 : 0)
        case .del:
            reply.integer(key.isThere ? 1 : 0)
            if key.isThere { draft.remove(key) }
        case .set:
            guard self[2].count < Limits.largeValueBytes else { return false }
            draft.remove(key)
            draft.edit(key, as: .plain, count: self[2].count).copyMemory(from: self[2])
            reply.ok()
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
}
