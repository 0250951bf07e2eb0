import TorcBase
import TorcEngine
import TorcRedis

extension Context {
    // MARK: Words

    func streamID(_ index: Int, sequence: UInt64 = 0) throws(RedisFault) -> StreamID {
        guard let id = StreamID(text: words[index], sequence: sequence) else { throw .invalidStreamID }
        return id
    }

    /// Also `-` and `+`.
    func streamIDOrEnd(_ index: Int, sequence: UInt64 = 0) throws(RedisFault) -> StreamID {
        words[index].is("-") ? .zero : words[index].is("+") ? .max : try streamID(index, sequence: sequence)
    }

    /// The outermost id within a range. Behind `(` the one that is named is left out.
    func streamBound(_ index: Int, at side: Side) throws(RedisFault) -> StreamID {
        let sequence: UInt64 = side == .front ? 0 : .max
        guard words[index].first == UInt8(ascii: "(") else { return try streamIDOrEnd(index, sequence: sequence) }
        guard let id = StreamID(text: words[index].behind(1), sequence: sequence) else { throw .invalidStreamID }
        guard let inner = side == .front ? id.next : id.previous else {
            throw RedisFault("ERR invalid \(side == .front ? "start" : "end") ID for the interval")
        }
        return inner
    }

    // MARK: Keys and values of trees

    func key(of id: StreamID) -> Bytes { packed([id.milliseconds, id.sequence]) }

    /// Eight bytes each, the highest first, so that they sort as numbers.
    @inline(__always)
    func packed<let count: Int>(_ numbers: InlineArray<count, UInt64>) -> Bytes {
        let start = room(8 * count)
        for index in 0..<count { start.storeBytes(of: numbers[index].bigEndian, toByteOffset: 8 * index, as: UInt64.self) }
        return Bytes(start: start, count: 8 * count)
    }

    /// 0 for a time that an earlier primary, whose clock was ahead, has noted.
    func milliseconds(since time: UInt64) -> Int { Int(clamping: max(now.milliseconds, time) - time) }

    // MARK: Replies

    func reply(id: StreamID) {
        withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 2 * Digits.countMax + 1) { text in
            let start = text.baseAddress.unsafelyUnwrapped
            let dash = Digits.write(id.milliseconds, to: start)
            start[dash] = UInt8(ascii: "-")
            reply.bulk(Bytes(start: start, count: dash + 1 + Digits.write(id.sequence, to: start + dash + 1)))
        }
    }

    /// An array or map whose length is known only at its end. Where that is 1, nothing is moved.
    /// - Parameter write: writes the elements, none of them shared, and returns how many.
    @discardableResult
    func replyCounted(asMap: Bool = false, _ write: () throws(RedisFault) -> Int) throws(RedisFault) -> Int {
        let digit = reply.output.bytes.count + 1
        if asMap { reply.map(1) } else { reply.array(1) }
        let count = try write()
        if count != 1 { reply.output.bytes.replaceSubrange(digit...digit, with: decimal(count)) }
        return count
    }
}

extension UnsafeRawBufferPointer {
    /// Of `Context.packed`; 0 beyond the end.
    subscript(number index: Int) -> UInt64 { behind(8 * index).leadingWord }

    func `is`(_ sign: Unicode.Scalar) -> Bool { count == 1 && self[0] == UInt8(ascii: sign) }
}
