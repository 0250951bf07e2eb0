import TorcBase
import TorcModel

/// A client's commands that take effect together and in order, although their keys are in several shards
/// (docs/design/cross-slot.md#parallel-commit). No command needs a value from another shard, so each runs at its own leader.
///
/// A command such as MSET becomes one command for each key, and their replies are merged again.
package struct CommandBundle: Sendable {
    /// How the replies of a command's keys make one.
    package enum Merge: Sendable {
        /// An array with an element for each key.
        case values
        case sum
        case ok
    }

    /// A state to which the bundle can return.
    package struct Savepoint {
        fileprivate let size: Int
        fileprivate let count: Int
        fileprivate let replyCount: Int
        fileprivate let isWrite: Bool
        fileprivate let spansSlots: Bool
    }

    package private(set) var commands: CommandList = CommandList()
    package private(set) var watches: [WatchedKey] = []
    /// The slot of the first key of each command in `commands`.
    package private(set) var slots: [Slot] = []
    package private(set) var isWrite: Bool = false
    package private(set) var spansSlots: Bool = false
    /// True if some command may use several slots of its shard. It stays true after a `rollBack`.
    package private(set) var needsWholeShards: Bool = false
    /// The index of the command whose shard gives the outcome its version.
    package private(set) var anchor: Int = 0
    /// One for each of the client's commands; nil if it was not split.
    private var merges: [(merge: Merge, keyCount: Int)?] = []

    package init() {}

    /// How many replies the client gets.
    package var replyCount: Int { merges.count }

    /// For each of the client's commands, how many of `commands` stand for it.
    var commandCounts: [Int] { merges.map { $0?.keyCount ?? 1 } }

    package var savepoint: Savepoint {
        Savepoint(size: commands.size, count: slots.count, replyCount: replyCount, isWrite: isWrite, spansSlots: spansSlots)
    }

    /// WAIT asks about a connection's last write.
    package mutating func anchorAtLastWrite() {
        guard isWrite else { return }
        var (index, last): (Int, Int) = (0, 0)
        commands.forEach { item in
            if item.command.isWrite { last = index }
            index += 1
            return true
        }
        anchor = last
    }

    package mutating func rollBack(to savepoint: Savepoint) {
        commands.truncate(to: savepoint.size)
        slots.removeLast(slots.count - savepoint.count)
        merges.removeLast(merges.count - savepoint.replyCount)
        (isWrite, spansSlots) = (savepoint.isWrite, savepoint.spansSlots)
    }

    /// - Precondition: the bundle has all its commands, and at least one.
    package mutating func watch(_ keys: [WatchedKey]) {
        (watches, needsWholeShards) = (keys, needsWholeShards || !keys.isEmpty)
        if keys.contains(where: { $0.slot != slots[0] }) { spansSlots = true }
    }

    /// - Parameter hasOtherSlots: whether the command also names keys of other slots in the same shard.
    package mutating func append(_ command: CommandView, in slot: Slot, hasOtherSlots: Bool = false) {
        append(CommandList.Item(command, in: slot))
        if hasOtherSlots { spansSlots = true }
        if hasOtherSlots || command.script != nil { needsWholeShards = true }
        merges.append(nil)
    }

    /// Appends a command that was split.
    /// - Parameter commandOfKey: is called for each key in turn, and passes that key's command and slot on.
    package mutating func append(keyCount: Int, _ merge: Merge, commandOfKey: (Int, (CommandView, Slot) -> Void) -> Void) {
        for index in 0..<keyCount { commandOfKey(index) { append(CommandList.Item($0, in: $1, mustSucceed: true)) } }
        merges.append((merge, keyCount))
    }

    private mutating func append(_ item: CommandList.Item) {
        commands.append(item)
        slots.append(item.slot)
        isWrite = isWrite || item.command.isWrite
        spansSlots = spansSlots || item.slot != slots[0]
    }

    // MARK: Replies

    /// - Parameter next: returns the reply of the next command in `commands`, after appending that command's other pieces to its argument.
    /// - Returns: the client's replies; nil if one is missing.
    package func reply(from next: (inout ProcedureReply) -> ArraySlice<UInt8>?) -> ProcedureReply? {
        var result: ProcedureReply = ProcedureReply(capacity: 16 * merges.count)
        for split in merges {
            let reply: ArraySlice<UInt8>? =
                if let split {
                    Self.merge(split.merge, of: split.keyCount) { next(&result) }
                } else {
                    next(&result)
                }
            guard let reply else { return nil }
            reply.withUnsafeBytes { result.append(reply: $0) }
        }
        return result
    }

    private static func merge(_ merge: Merge, of keyCount: Int, _ next: () -> ArraySlice<UInt8>?) -> ArraySlice<UInt8>? {
        var (values, sum): ([UInt8], Int) = (merge == .values ? Array("*\(keyCount)\r\n".utf8) : [], 0)
        for _ in 0..<keyCount {
            guard let reply = next() else { return nil }
            switch merge {
            case .values: values += reply.dropFirst("*1\r\n".utf8.count)
            case .sum: if reply.starts(with: ":1".utf8) { sum += 1 }
            case .ok: break
            }
        }
        return merge == .values ? values[...] : ArraySlice((merge == .ok ? "+OK\r\n" : ":\(sum)\r\n").utf8)
    }
}
