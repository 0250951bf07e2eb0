import TorcBase

extension OperationFault: WireFormat {
    package func write(to writer: inout ByteWriter) { writer.write(rawValue) }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        guard let fault = OperationFault(rawValue: try reader.readUInt8()) else { throw .invalid("fault") }
        self = fault
    }
}

extension WriteAnswer: WireFormat {
    static let batchKind: UInt8 = 4
    static let abortedKind: UInt8 = 5

    package func write(to writer: inout ByteWriter) {
        switch self {
        case .written(let result):
            writer.write(UInt8(1))
            writer.write(result)
        case .conflict(let present):
            writer.write(UInt8(2))
            writer.write(present)
        case .refused(let fault):
            writer.write(UInt8(3))
            writer.write(fault)
        case .batch(let answers):
            writer.write(Self.batchKind)
            writer.write(answers)
        case .aborted(let index, let answer):
            writer.write(Self.abortedKind)
            writer.write(index)
            writer.write(answer)
        }
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch try reader.readUInt8() {
        case Self.batchKind where Self.isOfTransaction(reader): try self.init(migratingTransaction: &reader)
        case Self.batchKind: self = .batch(try Self.batch(from: &reader))
        case Self.abortedKind: self = try .aborted(at: reader.readUInt32(), Self.single(reader.readUInt8(), &reader))
        case let kind: self = try Self.single(kind, &reader)
        }
    }

    package static func batch(from reader: inout ByteReader) throws(DecodeError) -> [WriteAnswer] {
        var answers: [WriteAnswer] = []
        for _ in 0..<(try reader.readCount(elementBytesMin: 2)) { answers.append(try single(reader.readUInt8(), &reader)) }
        return answers
    }

    package static func single(_ kind: UInt8, _ reader: inout ByteReader) throws(DecodeError) -> WriteAnswer {
        switch kind {
        case 1: return .written(try reader.read())
        case 2: return .conflict(try reader.read())
        case 3: return .refused(try reader.read())
        default: throw .invalid("answer")
        }
    }
}

extension WriteResult: WireFormat {
    package func write(to writer: inout ByteWriter) {
        switch self {
        case .none: writer.write(UInt8(0))
        case .number(let number):
            writer.write(UInt8(1))
            writer.write(number)
        case .reply(nil): writer.write(UInt8(5))
        case .reply(let bytes?):
            writer.write(UInt8(6))
            writer.write(bytes)
        case .value(nil): writer.write(UInt8(2))
        case .value(let value?):
            writer.write(UInt8(3))
            writer.write(value)
        case .old(let present):
            writer.write(UInt8(4))
            writer.write(present)
        }
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch try reader.readUInt8() {
        case 0: self = .none
        case 1: self = .number(try reader.read())
        case 2: self = .value(nil)
        case 3: self = .value(try reader.readBytes(max: Limits.valueBytesMax))
        case 4: self = .old(try reader.read())
        case 5: self = .reply(nil)
        case 6: self = .reply(try reader.readBytes(max: Limits.replyBytesMax))
        default: throw .invalid("result")
        }
    }
}

extension Present: WireFormat {
    package func write(to writer: inout ByteWriter) {
        switch self {
        case .nothing: writer.write(UInt8(1))
        case .entry(let entry):
            writer.write(UInt8(2))
            writer.write(entry)
        case .replaced(let version):
            writer.write(UInt8(3))
            writer.write(version)
        }
    }
    package init(from reader: inout ByteReader) throws(DecodeError) {
        switch try reader.readUInt8() {
        case 1: self = .nothing
        case 2: self = .entry(try reader.read())
        case 3: self = .replaced(try reader.read())
        default: throw .invalid("present")
        }
    }
}
