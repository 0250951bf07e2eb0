/// Appends the fixed-width and length-prefixed pieces that frames, packets and stored records are made of.
/// Integers are little endian.
package struct ByteWriter: Sendable {
    private static var slackBytes: Int { 1 << 20 }

    package private(set) var bytes: [UInt8] = []

    package init() {}
    package init(reserving capacity: Int) { bytes.reserveCapacity(capacity) }

    /// Has `body` write behind what `bytes` has.
    package static func append(to bytes: inout [UInt8], _ body: (inout ByteWriter) -> Void) {
        var writer: ByteWriter = ByteWriter()
        swap(&writer.bytes, &bytes)
        body(&writer)
        swap(&writer.bytes, &bytes)
    }

    package var count: Int { bytes.count }

    package mutating func write(_ value: UInt8) { bytes.append(value) }
    package mutating func write(_ value: Bool) { bytes.append(value ? 1 : 0) }
    package mutating func write(_ value: UInt16) { writeLittleEndian(value) }
    package mutating func write(_ value: UInt32) { writeLittleEndian(value) }
    package mutating func write(_ value: UInt64) { writeLittleEndian(value) }

    /// A length of 32 bits, then the bytes.
    package mutating func write(_ value: [UInt8]) {
        write(UInt32(value.count))
        if value.count > Self.slackBytes { makeRoom(forLarge: value.count) }
        bytes.append(contentsOf: value)
    }

    /// Leaves room behind a large field. Without it, the next few bytes would move all that was written.
    @inline(never)
    private mutating func makeRoom(forLarge count: Int) {
        let needed: Int = bytes.count + count
        if needed > bytes.capacity { bytes.reserveCapacity(max(needed + Self.slackBytes, 2 * bytes.capacity)) }
    }

    /// Several fields with one check of the capacity. `body` packs exactly `count` bytes.
    @inline(__always)
    package mutating func pack(count: Int, _ body: (inout UnsafeMutableRawPointer) -> Void) {
        writeRaw(count: count) { start in
            var target: UnsafeMutableRawPointer = start
            body(&target)
            assert(target == start + count, "the fields must fill their space")
        }
    }

    /// As many bytes as `body` is to write.
    @inline(__always)
    package mutating func writeRaw(count: Int, _ body: (UnsafeMutableRawPointer) -> Void) {
        bytes.append(upTo: count) {
            body(UnsafeMutableRawPointer($0))
            return count
        }
    }

    /// A length of 32 bits, then the bytes.
    package mutating func write(_ value: UnsafeRawBufferPointer) {
        pack(count: 4 + value.count) { $0.pack(field: value) }
    }

    /// A length of 32 bits, then UTF-8.
    package mutating func write(_ value: String) {
        write(UInt32(value.utf8.count))
        bytes.append(contentsOf: value.utf8)
    }

    /// The bytes as they are, without a length.
    package mutating func writeRaw(_ value: [UInt8]) { bytes.append(contentsOf: value) }

    package mutating func writeRaw(_ value: UnsafeRawBufferPointer) {
        writeRaw(count: value.count) { UnsafeMutableRawBufferPointer(start: $0, count: value.count).copyMemory(from: value) }
    }

    /// Overwrites the 32 bits at `offset`: for a length that is known only after what it counts.
    package mutating func patch(_ value: UInt32, at offset: Int) {
        precondition(offset >= 0 && offset + 4 <= bytes.count, "only what is written can be patched")
        bytes.withUnsafeMutableBytes { $0.storeBytes(of: value.littleEndian, toByteOffset: offset, as: UInt32.self) }
    }

    package mutating func removeAll(keepingCapacity: Bool) {
        bytes.removeAll(keepingCapacity: keepingCapacity)
    }

    private mutating func writeLittleEndian<Integer: FixedWidthInteger>(_ value: Integer) {
        bytes.append(upTo: MemoryLayout<Integer>.size) { start in
            UnsafeMutableRawPointer(start).storeBytes(of: value.littleEndian, as: Integer.self)
            return MemoryLayout<Integer>.size
        }
    }
}
