/// Servers disagree on an element of 16,383, 2,097,151 or 268,435,455 bytes, and crash on the other side's form.
enum ListpackForm {
    /// Up to Redis 8.6 and Valkey 9.0, its size has a needless byte.
    case padded
    case compact

    /// Whether the forms differ for a string of this length.
    static func differ(forLength length: Int) -> Bool { [16_383, 2_097_151, 268_435_455].contains(length + 5) }
}

/// Builds a `Listpack`.
struct ListpackWriter {
    private let form: ListpackForm
    private var elements: [UInt8] = []
    private var count: Int = 0

    init(_ form: ListpackForm = .padded) { self.form = form }

    mutating func append(integer: Int64) {
        let start: Int = elements.count
        if (0...127).contains(integer) {
            elements.append(UInt8(integer))
        } else if let short = Int16(exactly: integer) {
            elements.append(0xF1)
            elements.append(littleEndian: short)
        } else {
            elements.append(0xF4)
            elements.append(littleEndian: integer)
        }
        endElement(from: start)
    }

    mutating func append(string: UnsafeRawBufferPointer) {
        let start: Int = elements.count
        if string.count < 64 {
            elements.append(0x80 | UInt8(string.count))
        } else if string.count < 4_096 {
            elements.append(bigEndian: 0xE000 | UInt16(string.count))
        } else {
            elements.append(0xF0)
            elements.append(littleEndian: UInt32(string.count))
        }
        elements.append(buffer: string)
        endElement(from: start)
    }

    func finished() -> [UInt8] {
        let size: Int = Listpack.headerBytes + elements.count + 1
        var bytes: [UInt8] = []
        bytes.reserveCapacity(size)
        bytes.append(littleEndian: UInt32(size))
        bytes.append(littleEndian: UInt16(clamping: count))
        bytes += elements
        bytes.append(Listpack.end)
        return bytes
    }

    private func backLengthBytes(for size: Int) -> Int {
        let padded: Int = form == .padded ? size + 1 : size
        return size < 1 << 7 ? 1 : padded < 1 << 14 ? 2 : padded < 1 << 21 ? 3 : padded < 1 << 28 ? 4 : 5
    }

    /// Writes the element's size, seven bits a byte, highest first. All bytes but the first have the eighth bit set.
    private mutating func endElement(from start: Int) {
        let size: Int = elements.count - start
        let width: Int = backLengthBytes(for: size)
        for index in 0..<width {
            let bits: UInt8 = UInt8(size >> (7 * (width - 1 - index)) & 0x7F)
            elements.append(index == 0 ? bits : bits | 0x80)
        }
        count += 1
    }
}
