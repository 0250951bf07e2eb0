import TorcBase

/// Puts the answers of one connection into the order of its requests, whatever the order in which they come.
///
///     requests   head ────────────────▶ tail
///                waiting  answered  waiting       in `places`, a ring, from head to tail
///     answers before head: in `output`, ready to be written
///     answers behind it: in `early`, one behind the other as they came
///
/// Invariant: the request at `head` waits, or there is none. So the answer of the oldest request, which in a
/// quiet ring is the next that comes, is encoded straight into `output`.
package struct AnswerQueue<Request> {
    /// The range of an answer in `early`.
    private struct Piece {
        let start: Int
        let count: Int
    }

    private enum Place {
        case free
        case waiting(Request)
        /// An unconfirmed read. `next` is the sequence of the next read in its group.
        case found(Request, Piece, next: UInt64?)
        case answered(Piece)
        /// An answer that shares large values.
        case shared(Output)
    }

    /// Capacity that stays with an idle connection.
    private static var outputKeptMax: Int { 64 * 1024 }
    private static var earlyKeptMax: Int { 16 * 1024 }

    private var places: [Place]
    private var head: UInt64
    /// The sequence of the next request.
    package private(set) var tail: UInt64
    /// Answers that are ready to be written.
    package private(set) var output = Output()
    private var early = Output()
    /// How much of `early` is still needed.
    private var earlyBytes = 0
    /// The size of the final answers behind `head`.
    private var heldBytes = 0

    /// - Parameter first: the sequence of the first request.
    package init(first: UInt64) {
        head = first
        tail = first
        places = Array(repeating: .free, count: 4)
    }

    /// Requests whose answers are not in `output` yet.
    package var count: Int { Int(tail - head) }
    /// The sequence of the first of them.
    package var oldest: UInt64 { head }
    package var sequences: Range<UInt64> { head..<tail }
    package var isEmpty: Bool { head == tail }
    package var hasOutput: Bool { !output.isEmpty }
    /// Bytes of all answers here.
    package var bytes: Int { output.count + heldBytes }

    /// Takes a request; answer it under the sequence that this returns.
    package mutating func append(_ request: Request) -> UInt64 { append(.waiting(request)) }

    private mutating func append(_ place: Place) -> UInt64 {
        if count == places.count { grow() }
        places[index(tail)] = place
        tail += 1
        return tail - 1
    }

    // MARK: Answers at once

    /// Lends `output` for answering requests directly, while no earlier request waits.
    package mutating func lendOutput() -> Output {
        defer { output = Output() }
        return output
    }

    package mutating func takeBack(_ output: Output) { self.output = output }

    /// Counts requests that were answered into the lent output.
    /// - Precondition: no request waits.
    package mutating func pass(_ count: Int) {
        head += UInt64(count)
        tail += UInt64(count)
    }

    /// Appends a message after all earlier answers.
    package mutating func appendAnswer(_ write: (inout Output) -> Void) {
        guard !isEmpty else { return write(&output) }
        _ = append(held(write))
    }

    /// Inserts a message after the answers that are ready, and before all others.
    package mutating func insertAhead(_ message: Output) { output += message }

    /// Answers a request that has a sequence, but needs no place unless others wait before it.
    package mutating func appendTaken(_ write: (inout Output) -> Void) {
        if isEmpty { pass(1) }
        appendAnswer(write)
    }

    // MARK: Answers that are to be confirmed

    /// Appends an unconfirmed read. Its group is confirmed as a whole or not at all.
    /// - Parameters:
    ///   - last: the previous read of the group, or nil for the first, which names the group.
    ///   - write: writes the answer, which must share no memory.
    package mutating func append(_ request: Request, behind last: UInt64?, _ write: (inout Output) -> Void) -> UInt64 {
        let sequence = append(.found(request, written(write), next: nil))
        if let last, last >= head, case .found(let before, let piece, nil) = places[index(last)] {
            places[index(last)] = .found(before, piece, next: sequence)
        }
        return sequence
    }

    /// Confirms the group that starts at `sequence`, and returns its size.
    package mutating func confirm(_ sequence: UInt64) -> Int {
        var (next, count) = (Optional(sequence), 0)
        while let sequence = next, sequence >= head, sequence < tail,
            case .found(_, let piece, let behind) = places[index(sequence)]
        {
            places[index(sequence)] = .answered(piece)
            heldBytes += piece.count
            next = behind
            count += 1
        }
        moveAnswered()
        return count
    }

    // MARK: Answers

    /// Nil if the request is answered or unknown.
    package func waiting(_ sequence: UInt64) -> Request? {
        guard sequence >= head, sequence < tail else { return nil }
        switch places[index(sequence)] {
        case .waiting(let request), .found(let request, _, _): return request
        case .free, .answered, .shared: return nil
        }
    }

    /// Answers a request; the second time, and for a sequence that is not here, it does nothing.
    package mutating func answer(_ sequence: UInt64, _ write: (Request, inout Output) -> Void) {
        _ = answerIfPlain(sequence) { request, output in
            write(request, &output)
            return true
        }
    }

    /// Like `answer`, but `write` may write nothing and return false. The request then waits on.
    /// - Returns: whether it was answered.
    package mutating func answerIfPlain(_ sequence: UInt64, _ write: (Request, inout Output) -> Bool) -> Bool {
        guard let request = waiting(sequence) else { return false }
        if sequence == head {
            guard write(request, &output) else { return false }
            leave(sequence)
            places[index(head)] = .free
            head += 1
            moveAnswered()
        } else {
            var isPlain = false
            let place = held { isPlain = write(request, &$0) }
            guard isPlain else { return false }
            leave(sequence)
            places[index(sequence)] = place
        }
        return true
    }

    /// After `output` has been written.
    package mutating func clearOutput() { output.removeAll(keptMax: AnswerQueue.outputKeptMax) }

    private func index(_ sequence: UInt64) -> Int { Int(sequence & UInt64(places.count - 1)) }

    /// Discards the request's unconfirmed answer.
    private mutating func leave(_ sequence: UInt64) {
        if case .found(_, let piece, _) = places[index(sequence)] { free(piece) }
    }

    private mutating func moveAnswered() {
        while head < tail {
            switch places[index(head)] {
            case .answered(let piece):
                if piece.count > 0 { output.bytes.append(contentsOf: early.bytes[piece.start..<(piece.start + piece.count)]) }
                heldBytes -= piece.count
                free(piece)
            case .shared(let answer):
                output += answer
                heldBytes -= answer.count
            case .free, .waiting, .found: return
            }
            places[index(head)] = .free
            head += 1
        }
    }

    private mutating func grow() {
        var larger = [Place](repeating: .free, count: places.count * 2)
        for sequence in head..<tail {
            larger[Int(sequence & UInt64(larger.count - 1))] = places[index(sequence)]
        }
        places = larger
    }

    // MARK: Early answers

    private mutating func held(_ write: (inout Output) -> Void) -> Place {
        let piece = written(write)
        guard early.hasShared else {
            heldBytes += piece.count
            return .answered(piece)
        }
        let answer = early.split(from: piece.start)
        free(piece)
        heldBytes += answer.count
        return .shared(answer)
    }

    private mutating func written(_ write: (inout Output) -> Void) -> Piece {
        let unused = early.bytes.count - earlyBytes
        if unused > max(earlyBytes, Self.earlyKeptMax) { closeUp() }
        let start = early.bytes.count
        write(&early)
        earlyBytes += early.bytes.count - start
        return Piece(start: start, count: early.bytes.count - start)
    }

    private mutating func free(_ piece: Piece) {
        earlyBytes -= piece.count
        if earlyBytes == 0 { early.removeAll(keptMax: Self.earlyKeptMax) }
    }

    /// Compacts `early`, which never runs empty while one request waits long.
    private mutating func closeUp() {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(2 * earlyBytes)
        func moved(_ piece: Piece) -> Piece {
            defer { if piece.count > 0 { bytes += early.bytes[piece.start..<(piece.start + piece.count)] } }
            return Piece(start: bytes.count, count: piece.count)
        }
        for sequence in head..<tail {
            switch places[index(sequence)] {
            case .found(let request, let piece, let next): places[index(sequence)] = .found(request, moved(piece), next: next)
            case .answered(let piece): places[index(sequence)] = .answered(moved(piece))
            case .free, .waiting, .shared: break
            }
        }
        early = Output(bytes)
    }
}
