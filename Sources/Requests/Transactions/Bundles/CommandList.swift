import TorcBase
import TorcModel

/// Commands in one buffer. The keys of each command share a shard.
///
/// This is on the wire: do not change it. Each command has its slot (2), its flags (1), the number of its script or 0 (2), and its
/// RESP behind a length (4).
package struct CommandList: Equatable, Sendable {
    package struct Item {
        package let slot: Slot
        package let command: CommandView
        /// True for a command that stands for one key of an MSET or the like. An error would leave the whole command half done.
        package let mustSucceed: Bool

        package init(_ command: CommandView, in slot: Slot, mustSucceed: Bool = false) {
            (self.command, self.slot, self.mustSucceed) = (command, slot, mustSucceed)
        }
    }

    private static let headBytes: Int = 9
    private static let mustSucceedBit: UInt8 = 0x40
    /// Set for a command of the database that lives in its slot.
    private static let databaseBit: UInt8 = 0x80

    private var bytes: [UInt8] = []
    package private(set) var scripts: [Script] = []
    /// The slots of the databases that it uses, apart from the sharded database 0.
    package private(set) var homes: [Slot] = []

    package init() {}

    package var isEmpty: Bool { bytes.isEmpty }
    /// The bytes of the commands, without their scripts.
    package var size: Int { bytes.count }

    package mutating func append(_ item: Item) {
        let resp: UnsafeRawBufferPointer = item.command.resp
        let script: UInt16 = item.command.script.map { number(of: $0.takeUnretainedValue()) } ?? 0
        var flags: UInt8 = item.command.flags.rawValue | (item.mustSucceed ? Self.mustSucceedBit : 0)
        if item.command.database != .zero {
            flags |= Self.databaseBit
            if !homes.contains(item.slot) { homes.append(item.slot) }
        }
        bytes.append(upTo: Self.headBytes + resp.count) { start in
            var target: UnsafeMutableRawPointer = UnsafeMutableRawPointer(start)
            target.pack(item.slot.rawValue)
            target.pack(flags)
            target.pack(script)
            target.pack(field: resp)
            return Self.headBytes + resp.count
        }
    }

    private mutating func number(of script: Script) -> UInt16 {
        if let index = scripts.lastIndex(where: { $0 === script }) { return UInt16(clamping: index + 1) }
        scripts.append(script)
        return UInt16(clamping: scripts.count)
    }

    /// Removes the commands that were appended since the list had that size.
    mutating func truncate(to size: Int) { bytes.removeLast(bytes.count - size) }

    /// - Returns: false if `body` has returned false, or if a peer has sent a malformed list.
    @discardableResult
    package func forEach(_ body: (Item) -> Bool) -> Bool {
        bytes.withUnsafeBytes { bytes in
            var start: Int = 0
            while bytes.count - start >= Self.headBytes {
                let (flags, script): (UInt8, Int) = (bytes[start + 2], Int(bytes.littleEndian(at: start + 3) as UInt16))
                let end: Int = start + Self.headBytes + Int(bytes.littleEndian(at: start + 5) as UInt32)
                guard let slot = Slot(Int(bytes.littleEndian(at: start) as UInt16)), script <= scripts.count, end <= bytes.count,
                    let database = flags & Self.databaseBit == 0 ? .zero : Database(in: slot)
                else { return false }
                let command: CommandView = CommandView(
                    UnsafeRawBufferPointer(rebasing: bytes[(start + Self.headBytes)..<end]),
                    script: script == 0 ? nil : scripts[script - 1], in: database,
                    CommandView.Flags(rawValue: flags & ~(Self.mustSucceedBit | Self.databaseBit)))
                guard body(Item(command, in: slot, mustSucceed: flags & Self.mustSucceedBit != 0)) else { return false }
                start = end
            }
            return start == bytes.count
        }
    }
}

extension CommandList: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(bytes)
        writer.write(scripts)
        writer.write(homes)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        bytes = try reader.readBytes(max: Limits.procedureBytesMax)
        scripts = try reader.readArray(elementBytesMin: Script.shaBytes)
        homes = try reader.readArray(elementBytesMin: 2)
    }
}
