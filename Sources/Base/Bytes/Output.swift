/// What is to be written to a client, a peer or the log: bytes, and among them large values that others have too and that nobody copies.
package struct Output: Sendable {
    /// A large value, and how many of `bytes` come before it.
    private struct Shared {
        let place: Int
        let value: SharedBytes
    }

    /// All but the large values. To be appended to.
    package var bytes: [UInt8] = []
    /// In their order; nil: there are none.
    private var shared: [Shared]?
    @usableFromInline private(set) var sharedBytes = 0

    package init() {}

    package init(_ bytes: [UInt8]) { self.bytes = bytes }

    @inlinable package var count: Int { bytes.count + sharedBytes }
    @inlinable package var isEmpty: Bool { count == 0 }

    package mutating func append(_ piece: UnsafeRawBufferPointer) {
        bytes.append(upTo: piece.count) { start in
            UnsafeMutableRawBufferPointer(start: start, count: piece.count).copyMemory(from: piece)
            return piece.count
        }
    }

    package mutating func append(shared value: [UInt8]) { append(shared: SharedBytes(value[...])) }

    package mutating func append(shared value: SharedBytes) {
        append(Shared(place: bytes.count, value: value))
        sharedBytes += value.count
    }

    /// Shares a large piece, and copies a small one.
    package mutating func append(slice piece: ArraySlice<UInt8>) {
        guard piece.count >= Limits.largeValueBytes else { return piece.withUnsafeBytes { append($0) } }
        append(shared: SharedBytes(piece))
    }

    private mutating func append(_ item: Shared) {
        if shared == nil { shared = [] }
        shared?.append(item)
    }

    @inlinable package var hasShared: Bool { sharedBytes > 0 }

    /// Takes out what was appended since there were `start` bytes, and all shared values.
    /// - Precondition: there were none then.
    package mutating func split(from start: Int) -> Output {
        var last = Output(Array(bytes[start...]))
        last.shared = shared.map { $0.map { Shared(place: $0.place - start, value: $0.value) } }
        last.sharedBytes = sharedBytes
        bytes.removeSubrange(start...)
        (shared, sharedBytes) = (nil, 0)
        return last
    }

    package static func += (left: inout Output, right: Output) {
        for item in right.shared ?? [] {
            left.append(Shared(place: left.bytes.count + item.place, value: item.value))
        }
        left.sharedBytes += right.sharedBytes
        left.bytes += right.bytes
    }

    /// Empties it.
    /// - Parameter keptMax: memory beyond that is given back.
    package mutating func removeAll(keptMax: Int) {
        if bytes.capacity > keptMax { bytes = [] } else { bytes.removeAll(keepingCapacity: true) }
        shared = nil
        sharedBytes = 0
    }

    /// Calls one of the two with each piece, in order.
    package func forEachPiece(bytes take: (UnsafeRawBufferPointer) -> Void, shared takeShared: (SharedBytes) -> Void) {
        bytes.withUnsafeBytes { bytes in
            var start = 0
            for item in shared ?? [] {
                take(UnsafeRawBufferPointer(rebasing: bytes[start..<item.place]))
                takeShared(item.value)
                start = item.place
            }
            take(UnsafeRawBufferPointer(rebasing: bytes[start...]))
        }
    }

    /// Shows each piece, in order.
    package func forEachPiece(_ body: (UnsafeRawBufferPointer) -> Void) {
        forEachPiece(bytes: body, shared: { $0.withUnsafeBytes(body) })
    }

    /// Each piece, in order and without a copy. Some may be empty.
    package var pieces: [SharedBytes] {
        var (all, start): ([SharedBytes], Int) = ([], 0)
        for item in shared ?? [] {
            all += [SharedBytes(bytes[start..<item.place]), item.value]
            start = item.place
        }
        return all + [SharedBytes(bytes[start...])]
    }

    /// All in one.
    package var whole: [UInt8] {
        guard hasShared else { return bytes }
        var all: [UInt8] = []
        all.reserveCapacity(count)
        forEachPiece { all += $0 }
        return all
    }
}
