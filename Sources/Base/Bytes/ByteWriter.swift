/// Appends the fixed-width and length-prefixed pieces that frames, packets and stored records are made of.
/// Integers are little endian.
package struct ByteWriter: Sendable {
    private static var slackBytes: Int { 1 << 20 }

    /// Where a length stands that is known only after what it counts.
    package struct LengthField: Sendable {
        fileprivate let offset: Int
        /// How many bytes had been written with it.
        package let end: Int
    }

    package private(set) var output: Output = Output()
    private var sharesLargeFields: Bool = false

    package init() {}
    package init(reserving capacity: Int) { output.bytes.reserveCapacity(capacity) }

    /// Has `body` write behind what `output` has. Arrays of `Limits.largeValueBytes` or more are shared with it, not copied.
    @inline(__always)
    package static func append(to output: inout Output, _ body: (inout ByteWriter) -> Void) {
        var writer: ByteWriter = ByteWriter()
        writer.sharesLargeFields = true
        swap(&writer.output, &output)
        body(&writer)
        swap(&writer.output, &output)
    }

    /// All that was written, unless large fields are shared.
    package var bytes: [UInt8] { output.bytes }
    package var count: Int { output.count }

    package mutating func write(_ value: UInt8) { output.bytes.append(value) }
    package mutating func write(_ value: Bool) { output.bytes.append(value ? 1 : 0) }
    package mutating func write(_ value: UInt16) { writeLittleEndian(value) }
    package mutating func write(_ value: UInt32) { writeLittleEndian(value) }
    package mutating func write(_ value: UInt64) { writeLittleEndian(value) }

    /// A length of 32 bits, then the bytes.
    package mutating func write(_ value: [UInt8]) {
        write(UInt32(value.count))
        if value.count < Limits.largeValueBytes { output.bytes.append(contentsOf: value) } else { writeLarge(value) }
    }

    @inline(never)
    private mutating func writeLarge(_ value: [UInt8]) {
        guard !sharesLargeFields else { return output.append(shared: value) }
        // Without room behind the field, the next few bytes would move all that was written.
        if case let needed = count + value.count, value.count > Self.slackBytes, needed > output.bytes.capacity {
            output.bytes.reserveCapacity(max(needed + Self.slackBytes, 2 * output.bytes.capacity))
        }
        output.bytes.append(contentsOf: value)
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
        output.bytes.append(upTo: count) {
            body(UnsafeMutableRawPointer($0))
            return count
        }
    }

    /// `body` packs at most `count` bytes.
    @inline(__always)
    package mutating func writeRaw(upTo count: Int, _ body: (inout UnsafeMutableRawPointer) -> Void) {
        output.bytes.append(upTo: count) { start in
            var target: UnsafeMutableRawPointer = UnsafeMutableRawPointer(start)
            body(&target)
            assert(target - UnsafeMutableRawPointer(start) <= count, "the fields must fit their space")
            return target - UnsafeMutableRawPointer(start)
        }
    }

    /// A length of 32 bits, then the bytes.
    package mutating func write(_ value: UnsafeRawBufferPointer) {
        pack(count: 4 + value.count) { $0.pack(field: value) }
    }

    /// A length of 32 bits, then UTF-8.
    package mutating func write(_ value: String) {
        write(UInt32(value.utf8.count))
        output.bytes.append(contentsOf: value.utf8)
    }

    /// The bytes as they are, without a length.
    package mutating func writeRaw(_ value: [UInt8]) { output.bytes.append(contentsOf: value) }

    package mutating func writeRaw(_ value: UnsafeRawBufferPointer) {
        writeRaw(count: value.count) { UnsafeMutableRawBufferPointer(start: $0, count: value.count).copyMemory(from: value) }
    }

    /// Copies the bytes only if this writer does not share large fields.
    package mutating func writeRaw(shared value: SharedBytes) {
        if sharesLargeFields { output.append(shared: value) } else { value.withUnsafeBytes { output.append($0) } }
    }

    /// Leaves room for a length of 32 bits.
    package mutating func beginLength() -> LengthField {
        write(UInt32(0))
        return LengthField(offset: output.bytes.count - 4, end: count)
    }

    /// Fills it in with the size of all that was written since.
    package mutating func endLength(_ field: LengthField) {
        let length: UInt32 = UInt32(count - field.end)
        output.bytes.withUnsafeMutableBytes {
            $0.storeBytes(of: length.littleEndian, toByteOffset: field.offset, as: UInt32.self)
        }
    }

    /// A length of 32 bits, then the value.
    @inline(__always)
    package mutating func writeFramed(_ value: some WireFormat) {
        let length: LengthField = beginLength()
        write(value)
        endLength(length)
    }

    package mutating func removeAll(keepingCapacity: Bool) {
        output.bytes.removeAll(keepingCapacity: keepingCapacity)
    }

    private mutating func writeLittleEndian<Integer: FixedWidthInteger>(_ value: Integer) {
        output.bytes.append(upTo: MemoryLayout<Integer>.size) { start in
            UnsafeMutableRawPointer(start).storeBytes(of: value.littleEndian, as: Integer.self)
            return MemoryLayout<Integer>.size
        }
    }
}
