import TorcModel
import TorcRedis
import TorcRequests

/// Decides which key names and logged commands a report may show to a user: only those of keys that the user may GET.
package struct KeyVisibility {
    /// Stands for the unknown rest of a name. In practice only a trailing `*` matches it.
    private static let anySuffix: [UInt8] = [0xFF, 0x00, 0x7F, 0xFE] + Array("any key".utf8) + [0x01]

    private let rights: Rights?

    /// - Parameter rights: the user's ACL, or nil if unrestricted.
    package init(_ rights: Rights?) { self.rights = rights }

    /// A partial name is visible only if all keys that start with it are.
    package func allows(_ key: KeyLabel) -> Bool {
        let read: Demand = Demand("get", key.isPartial ? key.name + Self.anySuffix : key.name)
        return rights?.denial(of: Demand.all(in: Database(number: key.database)) + [read]) == nil
    }

    /// A command without keys is visible to those who may run it.
    /// - Parameter command: as SLOWLOG keeps it.
    /// - Parameter isComplete: false if arguments were cut that may have been keys.
    package func allows(_ command: RESPCommand, database: UInt8, isComplete: Bool) -> Bool {
        guard let rights else { return true }
        guard command.count > 0, let info = CommandTable.find(command.slice(0)), info.accepts(count: command.count),
            !info.isContainer || (try? info.checkedPlace(of: command)) != nil
        else { return false }
        let keys: [[UInt8]] = info.keys(of: command)
        let mayReadAll: Bool = allows(KeyLabel([], database: database, isPartial: true))
        guard isComplete || mayReadAll else { return false }
        guard keys.isEmpty else { return keys.allSatisfy { allows(KeyLabel($0, database: database)) } }
        return rights.denial(of: Demand.all(in: Database(number: database)) + [.command(command)]) == nil
    }
}
