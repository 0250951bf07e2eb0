import TorcBase

/// A write's answer in two words. A node remembers up to a million of them, and the common ones allocate nothing: no result, a number,
/// and the replies `+OK` and `:<integer>`.
package struct BriefAnswer: Sendable {
    private final class Other: Sendable {
        let answer: WriteAnswer
        let shared: SharedAnswers?

        init(_ answer: WriteAnswer, shared: SharedAnswers? = nil) { (self.answer, self.shared) = (answer, shared) }
    }

    /// In the place of a number: the write took effect and has no result.
    private static let nothing: Int64 = .min
    private static let okText: StaticString = "+OK\r\n"
    private static let okReply: Other = Other(.written(.reply(okText.withUTF8Buffer { ReplyPiece.bytes(of: .init($0)) })))
    /// Marks `number` as an integer reply.
    private static let integerReply: Other = Other(.written(.reply([])))

    private let number: Int64
    private let other: Other?

    /// A write without a result.
    package init() { (number, other) = (Self.nothing, nil) }

    package init(_ answer: WriteAnswer) {
        switch answer {
        case .written(.none): (number, other) = (Self.nothing, nil)
        case .written(.number(let result)) where result != Self.nothing: (number, other) = (result, nil)
        case .written(.reply(let bytes?)):
            (number, other) =
                bytes.withUnsafeBytes { ReplyPiece.onlyReply(in: $0).flatMap(Self.common) } ?? (Self.nothing, Other(answer))
        default: (number, other) = (Self.nothing, Other(answer))
        }
    }

    /// The answer of a procedure that has this one reply, in RESP.
    package init(reply: UnsafeRawBufferPointer) {
        (number, other) = Self.common(reply) ?? (Self.nothing, Other(.written(.reply(ReplyPiece.bytes(of: reply)))))
    }

    /// The answers of all the writes that share an entry.
    package init(_ shared: SharedAnswers) { (number, other) = (Self.nothing, Other(.written(), shared: shared)) }

    private init(number: Int64, other: Other) { (self.number, self.other) = (number, other) }

    static var ok: BriefAnswer { BriefAnswer(number: nothing, other: okReply) }
    init(integer: Int64) { self.init(number: integer, other: Self.integerReply) }
    var isOK: Bool { other === Self.okReply }
    var integer: Int64? { other === Self.integerReply ? number : nil }

    package var shared: SharedAnswers? { other?.shared }

    var sharedBytes: Int { other?.shared?.byteCount ?? 0 }

    /// How many requests it answers.
    package var requestCount: Int { other?.shared?.count ?? 1 }

    /// Leaves out a reply that is too long to be remembered.
    package var remembered: BriefAnswer {
        guard case .written(.reply(let bytes?))? = other?.answer, bytes.count > Limits.rememberedReplyBytesMax else {
            return self
        }
        return BriefAnswer(answer.remembered)
    }

    private static func common(_ reply: UnsafeRawBufferPointer) -> (Int64, Other)? {
        if okText.withUTF8Buffer({ reply.isSame(as: UnsafeRawBufferPointer($0)) }) { return (nothing, okReply) }
        // Only what is written back with the same bytes: no sign, no leading zero, and too few digits to overflow.
        guard (4...21).contains(reply.count), reply[0] == UInt8(ascii: ":"), reply[reply.count - 2] == 0x0D,
            reply[reply.count - 1] == 0x0A, reply[1] != UInt8(ascii: "0") || reply.count == 4
        else { return nil }
        var number: Int64 = 0
        for index in 1..<(reply.count - 2) {
            let digit: UInt8 = reply[index] &- UInt8(ascii: "0")
            guard digit < 10 else { return nil }
            number = number &* 10 &+ Int64(digit)
        }
        return (number, integerReply)
    }

    /// - Parameter plain: what `plain` was.
    package init(plain: Int64) { (number, other) = (plain, nil) }

    /// All of it in one word; nil: that does not hold it.
    @inline(__always)
    package var plain: Int64? { other == nil ? number : nil }

    @inline(__always)
    package var isNothing: Bool { other == nil && number == Self.nothing }

    package var answer: WriteAnswer {
        guard let other else { return number == Self.nothing ? .written() : .written(.number(number)) }
        guard other === Self.integerReply else { return other.answer }
        return withIntegerReply { .written(.reply(ReplyPiece.bytes(of: $0))) }
    }

    /// Shows the reply in RESP, if the answer is one reply and nothing else.
    /// - Returns: whether `body` was called.
    package func withReply(_ body: (UnsafeRawBufferPointer) -> Void) -> Bool {
        if other === Self.integerReply {
            withIntegerReply(body)
            return true
        }
        guard case .written(.reply(let bytes?))? = other?.answer else { return false }
        return bytes.withUnsafeBytes { ReplyPiece.onlyReply(in: $0).map(body) != nil }
    }

    private func withIntegerReply<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        withUnsafeTemporaryAllocation(of: UInt8.self, capacity: Digits.countMax + 3) { text in
            let start: UnsafeMutablePointer<UInt8> = text.baseAddress.unsafelyUnwrapped
            let end: Int = 1 + Digits.write(number.magnitude, to: start + 1)
            (start[0], start[end], start[end + 1]) = (UInt8(ascii: ":"), 0x0D, 0x0A)
            return body(UnsafeRawBufferPointer(start: start, count: end + 2))
        }
    }
}

extension BriefAnswer: Equatable {
    package static func == (left: BriefAnswer, right: BriefAnswer) -> Bool {
        left.number == right.number
            && (left.other === right.other || left.other?.answer == right.other?.answer && left.shared == right.shared)
    }
}

/// On the wire it is a `WriteAnswer`, or `sharedOnWire` and `SharedAnswers`.
extension BriefAnswer: WireFormat {
    /// The bytes of `.written(.none)`.
    static let nothingOnWire: UInt16 = 0x0001
    /// The first bytes of `.written(.reply(bytes))`.
    private static let replyOnWire: UInt16 = 0x0601
    private static let sharedOnWire: UInt16 = 0x0006

    package func write(to writer: inout ByteWriter) {
        if isNothing { return writer.write(Self.nothingOnWire) }
        if let shared {
            writer.write(Self.sharedOnWire)
            return writer.write(shared)
        }
        guard other === Self.integerReply else { return answer.write(to: &writer) }
        withIntegerReply { reply in
            writer.writeRaw(count: 6 + ReplyPiece.headBytes + reply.count) { start in
                start.storeBytes(of: Self.replyOnWire.littleEndian, as: UInt16.self)
                start.storeBytes(
                    of: UInt32(ReplyPiece.headBytes + reply.count).littleEndian, toByteOffset: 2, as: UInt32.self)
                ReplyPiece.write(reply: reply, to: start + 6)
            }
        }
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        var ahead: ByteReader = reader
        let kind: UInt16 = try ahead.readUInt16()
        if kind == Self.nothingOnWire {
            self.init()
        } else if kind == Self.replyOnWire, case let range = try ahead.readRange(max: Limits.replyBytesMax),
            let brief = ahead.withBytes({ ReplyPiece.onlyReply(in: .init(rebasing: $0[range])).map(Self.init(reply:)) })
        {
            self = brief
        } else if kind == Self.sharedOnWire {
            self.init(try ahead.read() as SharedAnswers)
        } else {
            self.init(try reader.read() as WriteAnswer)
            return
        }
        reader = ahead
    }
}
