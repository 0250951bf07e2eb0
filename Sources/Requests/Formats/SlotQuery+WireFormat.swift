import TorcBase
import TorcModel

extension SlotQuery: WireFormat {
    package func write(to writer: inout ByteWriter) {
        switch self {
        case .entries(let keys):
            writer.write(UInt8(1))
            writer.write(keys: keys)
        case .keys(let after, let countMax):
            writer.write(UInt8(2))
            writer.write(after)
            writer.write(countMax)
        case .holders(let version):
            writer.write(UInt8(3))
            writer.write(version)
        case .place(let mark, let after):
            writer.write(UInt8(4))
            writer.write(mark.rawValue)
            writer.write(after)
        case .randomKey: writer.write(UInt8(5))
        case .emptySlots: writer.write(UInt8(20))
        case .entriesSince(let keys, let version):
            writer.write(UInt8(6))
            writer.write(keys: keys)
            writer.write(version)
        case .page(let after, let known, let takesLarge, let cut):
            writer.write(UInt8(7))
            writer.write(after)
            writer.write(known)
            writer.write(takesLarge)
            writer.write(cut)
        case .openCut: writer.write(UInt8(23))
        case .closeCut(let number): writer.write(kind: 24, number)
        case .names(let space, let after, let countMax):
            writer.write(UInt8(9))
            writer.write(space.rawValue)
            writer.write(after)
            writer.write(countMax)
        }
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch try reader.readUInt8() {
        case 1: self = .entries(try reader.readKeys())
        case 2:
            let after = try reader.readOptionalKey()
            let countMax = try reader.readUInt32()
            self = .keys(after: after, countMax: countMax)
        case 3: self = .holders(try reader.read())
        case 4:
            guard let mark = KeyMark(rawValue: try reader.readUInt64()) else { throw .invalid("mark of a key") }
            self = .place(mark, after: try reader.readOptionalKey())
        case 5: self = .randomKey
        case 20: self = .emptySlots
        case 6: self = .entriesSince(try reader.readKeys(), try reader.read())
        case 7:
            let after = try reader.readOptionalKey()
            let known: Version? = try reader.readOptional()
            self = try .page(after: after, known: known, takesLarge: reader.readBool(), cut: reader.readOptional())
        case 23: self = .openCut
        case 24: self = .closeCut(try reader.readUInt64())
        case 9:
            guard let space = Space(rawValue: try reader.readUInt8()) else { throw .invalid("space") }
            self = try .names(
                space, after: reader.readOptionalKey(), countMax: reader.readUInt32())
        default: throw .invalid("query")
        }
    }
}

extension SlotAnswer: WireFormat {
    package func write(to writer: inout ByteWriter) {
        switch self {
        case .entries(let entries):
            writer.write(UInt8(1))
            writer.write(entries)
        case .keys(let keys, let after, let total):
            writer.write(UInt8(2))
            writer.write(keys: keys)
            writer.write(after)
            writer.write(total)
        case .count(let count):
            writer.write(UInt8(3))
            writer.write(count)
        case .entriesAt(let entries, let version):
            writer.write(UInt8(4))
            writer.write(entries)
            writer.write(version)
        case .slots(let words):
            writer.write(UInt8(20))
            writer.write(words)
        case .fetched(let answer): writer.write(kind: 21, answer)
        case .piece(let piece):
            writer.write(UInt8(5))
            writer.write(piece)
        case .reply(let bytes):
            writer.write(UInt8(6))
            writer.write(bytes)
        }
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch try reader.readUInt8() {
        case 1:
            self = .entries(try reader.readEntries())
        case 2:
            let keys = try reader.readKeys()
            let after = try reader.readOptionalKey()
            self = .keys(keys, after: after, total: try reader.readUInt64())
        case 20: self = .slots(try reader.readArray(elementBytesMin: 8))
        case 21: self = .fetched(try reader.read())
        case 3: self = .count(try reader.readUInt64())
        case 4: self = .entriesAt(try reader.readEntries(), try reader.read())
        case 5: self = .piece(try reader.readOptional())
        case 6: self = .reply(try reader.readBytes(max: Limits.replyBytesMax))
        default: throw .invalid("answer of a slot")
        }
    }
}

extension ByteWriter {
    fileprivate mutating func write(_ entries: [Entry?]) {
        write(UInt32(entries.count))
        for entry in entries { write(Present(entry)) }
    }
}

extension ByteReader {
    fileprivate mutating func readEntries() throws(DecodeError) -> [Entry?] {
        var entries: [Entry?] = []
        for _ in 0..<(try readCount(elementBytesMin: 1)) {
            switch try read() as Present {
            case .nothing: entries.append(nil)
            case .entry(let entry): entries.append(entry)
            case .replaced: throw .invalid("entry")
            }
        }
        return entries
    }
}
