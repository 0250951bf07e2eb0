import TorcBase

extension WriteAnswer {
    /// Reads the answer to a transaction of 0.1.0, which is a batch of batches, as one batch (docs/design/storage.md#migration). Logs and
    /// request ids may still have some, but no client can send that request again.
    init(migratingTransaction reader: inout ByteReader) throws(DecodeError) {
        var answers: [WriteAnswer] = []
        for _ in 0..<(try reader.readCount(elementBytesMin: 2)) {
            switch try reader.readUInt8() {
            case Self.batchKind: answers += try Self.batch(from: &reader)
            case Self.abortedKind:
                _ = try reader.readUInt32()
                answers.append(try Self.single(reader.readUInt8(), &reader))
            default: throw .invalid("answer")
            }
        }
        self = .batch(answers)
    }

    /// - Parameter reader: at the count of a batch's answers.
    static func isOfTransaction(_ reader: ByteReader) -> Bool {
        var reader: ByteReader = reader
        guard let count = try? reader.readUInt32(), count > 0, let kind = try? reader.readUInt8() else { return false }
        return kind == batchKind || kind == abortedKind
    }
}
