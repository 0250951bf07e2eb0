import TorcBase

extension Operation: WireFormat {
    package func write(to writer: inout ByteWriter) {
        switch self {
        case .get: writer.write(UInt8(1))
        case .write(let write):
            writer.write(UInt8(2))
            writer.write(write)
        case .batch(let items):
            writer.write(UInt8(3))
            writer.write(items)
        case .query(let query):
            writer.write(UInt8(5))
            writer.write(query)
        case .procedure(let procedure):
            writer.write(UInt8(6))
            writer.write(procedure)
        case .lock(let step):
            writer.write(UInt8(7))
            writer.write(step)
        case .crossSlot(let step): writer.write(kind: 8, step)
        case .mirror(let write): writer.write(kind: 9, write)
        }
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch try reader.readUInt8() {
        case 1: self = .get
        case 2: self = .write(try reader.read())
        case 3:
            let items: [KeyedWrite] = try reader.readArray(elementBytesMin: 9)
            guard (1...Limits.batchWritesMax).contains(items.count) else { throw .invalid("batch") }
            self = .batch(items)
        case 5: self = .query(try reader.read())
        case 6: self = .procedure(try reader.read())
        case 7: self = .lock(try reader.read())
        case 8: self = .crossSlot(try reader.read())
        case 9: self = .mirror(try reader.read())
        default: throw .invalid("operation")
        }
    }
}

extension KeyedWrite: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(key)
        writer.write(write)
        writer.write(isRequired)
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        let key = try reader.readBytes(max: Limits.nameBytesMax)
        let write: Write = try reader.read()
        self.init(key: key, write: write, isRequired: try reader.readBool())
    }
}
