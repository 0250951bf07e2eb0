import TorcBase
import TorcStore

/// The records of a family, in key order, read on a thread of its own while who takes them is busy with those before: a
/// start lasts as long as the slower of both, not as long as both.
///
/// It is no snapshot. A scan keeps the table files with which it began on the disk, so a new scan takes over when they have changed.
final class ReadAhead: Sendable {
    private static let pieceBytes = 256 << 10
    private static let piecesMax = 4

    private struct State {
        /// Records as `append` writes them, the earliest first.
        var pieces: [[UInt8]] = []
        var isOver = false
        var problem: RocksError?
        /// Nobody takes any more.
        var isUnwanted = false
    }

    private let database: RocksDatabase
    private let family: RocksFamily
    private let end: [UInt8]
    private let state = Monitor(State())
    private let thread: Thread = Thread()

    /// - Parameter end: the records before it.
    init(_ database: RocksDatabase, _ family: RocksFamily, to end: [UInt8]) {
        self.database = database
        self.family = family
        self.end = end
    }

    /// Calls `each` with them; what it is given is gone when it returns. Once only.
    func forEach(
        _ each: (_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) throws(StoreError) -> Void
    ) throws(StoreError) {
        try start(onPiece: {})
        defer { stop() }
        while try takePiece(each) {}
    }

    /// - Parameter onPiece: called on the other thread whenever `isReady` may have become true.
    func start(onPiece: @escaping @Sendable () -> Void) throws(StoreError) {
        if let problem = thread.start({ self.read(onPiece) }) { throw problem }
    }

    func stop() {
        state.withLock { $0.isUnwanted = true }
        state.signal()
        thread.join()
    }

    /// Whether `takePiece` would not wait.
    var isReady: Bool { state.withLock { !$0.pieces.isEmpty || $0.isOver } }

    /// Calls `each` with the records of the next piece.
    /// - Returns: false if there was none left.
    func takePiece(
        _ each: (_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) throws(StoreError) -> Void
    ) throws(StoreError) -> Bool {
        guard let piece = try nextPiece() else { return false }
        try Self.forEach(in: piece, each)
        return true
    }

    /// - Returns: nil: that was the last.
    private func nextPiece() throws(StoreError) -> [UInt8]? {
        let (piece, problem) = state.wait { state -> Monitor<State>.Step<([UInt8]?, RocksError?)> in
            if !state.pieces.isEmpty { return .done((state.pieces.removeFirst(), nil)) }
            return state.isOver ? .done((nil, state.problem)) : .wait(deadline: nil)
        }
        if let problem { throw .cannotRead(problem, in: database.path) }
        state.signal()
        return piece
    }

    private static func forEach(
        in piece: [UInt8],
        _ each: (_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) throws(StoreError) -> Void
    ) throws(StoreError) {
        try piece.withUnsafeBufferPointer { bytes throws(StoreError) in
            var rest = UnsafeRawBufferPointer(bytes)[...]
            func take(_ count: Int) -> UnsafeRawBufferPointer {
                defer { rest = rest.dropFirst(count) }
                return UnsafeRawBufferPointer(rebasing: rest.prefix(count))
            }
            func takeCount() -> Int { Int(take(4).loadUnaligned(as: UInt32.self)) }
            while !rest.isEmpty {
                let (keyCount, valueCount) = (takeCount(), takeCount())
                try each(take(keyCount), take(valueCount))
            }
        }
    }

    // MARK: On the other thread

    private func read(_ onPiece: () -> Void) {
        var piece = Self.newPiece()
        var problem: RocksError?
        do throws(RocksError) {
            var next: [UInt8]? = []
            while let start = next.take() {
                let files: UInt64 = filesVersion
                try database.scan(family, from: start, to: end) { record in
                    Self.append(record, to: &piece)
                    guard piece.count >= Self.pieceBytes else { return true }
                    defer {
                        piece = Self.newPiece()
                        onPiece()
                    }
                    guard give(piece) else { return false }
                    if filesVersion != files { next = record.key + [0] }
                    return next == nil
                }
            }
            _ = give(piece)
        } catch {
            problem = error
        }
        state.withLock { state in
            state.problem = problem
            state.isOver = true
        }
        state.signal()
        onPiece()
    }

    /// Changes with each flush and each merge.
    private var filesVersion: UInt64 { database.number("rocksdb.current-super-version-number", of: family) }

    private static func newPiece() -> [UInt8] {
        var piece: [UInt8] = []
        piece.reserveCapacity(pieceBytes + pieceBytes / 4)
        return piece
    }

    /// The lengths of key and value, then both.
    private static func append(_ record: RocksDatabase.Record, to piece: inout [UInt8]) {
        let (key, value) = (record.rawKey, record.rawValue)
        let counts = (UInt32(truncatingIfNeeded: key.count), UInt32(truncatingIfNeeded: value.count))
        withUnsafeBytes(of: counts) { piece.append(contentsOf: $0) }
        piece.append(contentsOf: key)
        piece.append(contentsOf: value)
    }

    /// - Returns: whether more is wanted.
    private func give(_ piece: [UInt8]) -> Bool {
        let isWanted = state.wait { state -> Monitor<State>.Step<Bool> in
            if state.isUnwanted { return .done(false) }
            guard state.pieces.count < Self.piecesMax else { return .wait(deadline: nil) }
            state.pieces.append(piece)
            return .done(true)
        }
        state.signal()
        return isWanted
    }
}
