import TorcBase

extension [UInt8] {
    mutating func append(buffer: UnsafeRawBufferPointer) {
        guard let source = buffer.baseAddress, !buffer.isEmpty else { return }
        append(upTo: buffer.count) { target in
            UnsafeMutableRawPointer(target).copyMemory(from: source, byteCount: buffer.count)
            return buffer.count
        }
    }

    mutating func append(littleEndian number: some FixedWidthInteger) {
        Swift.withUnsafeBytes(of: number.littleEndian) { append(buffer: $0) }
    }

    mutating func append(bigEndian number: some FixedWidthInteger) { append(littleEndian: number.byteSwapped) }
}
