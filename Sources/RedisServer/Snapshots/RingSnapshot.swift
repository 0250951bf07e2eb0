import TorcBase
import TorcConnections
import TorcConsole
import TorcModel
import TorcProcedures
import TorcRedis
import TorcRequests
import TorcSnapshot
import TorcUV

/// Reads the ring at one `Cut` into an `RDBSpool`. The pages are converted and written on another thread, a few at a time.
///
/// Invariant: it succeeds only if every slot was read at the same cut. If the ring loses the cut, all slots are read again.
final class RingSnapshot {
    private static let slotsAtOnce: Int = 64
    private static let cutsMax: Int = 8
    private static let retryPause: Duration = .milliseconds(200)
    /// In milliseconds: how long the ring may fail to answer.
    private static let troubleMax: UInt64 = 60_000

    private unowned let redis: RedisNode
    private let spool: RDBSpool
    private let wantsKeys: Bool
    private var libraries: [[UInt8]] = []
    private var cut: UInt64?
    private var cutCount: Int = 0
    /// The pages that have yet to be converted, one for each slot, and the slot after theirs.
    private var pages: ArraySlice<SlotPiece> = []
    private var nextSlot: Int = 0
    private var troubleSince: UInt64?
    private var timer: Timer?
    /// Nil once it has ended.
    private var onEnd: ((Result<RDBSpool, CLIError>) -> Void)?

    init(at redis: RedisNode, wantsKeys: Bool = true) throws(RedisFault) {
        (self.redis, self.wantsKeys) = (redis, wantsKeys)
        do { spool = try RDBSpool(for: .redis, in: redis.dataFolder) } catch { throw RedisFault("ERR \(error.message)") }
    }

    func begin(onEnd: @escaping (Result<RDBSpool, CLIError>) -> Void) {
        self.onEnd = onEnd
        readLibraries()
    }

    func cancel() {
        onEnd = nil
        timer.take()?.close()
        closeCut()
    }

    // MARK: Reading

    private func readLibraries() {
        redis.functions.read(orElse: { [self] in retry(after: $0, readLibraries) }) { [self] functions in
            libraries = functions.libraries.map(\.text)
            convert({ [libraries] in $0.begin(with: libraries) }, then: wantsKeys ? openCut : succeed)
        }
    }

    private func openCut() {
        ask(.openCut, of: Slot(key: [])) { [self] outcome in
            guard case .answer(.count(let number)) = outcome else { return retry(after: outcome, openCut) }
            (cut, cutCount, nextSlot) = (number, cutCount + 1, 0)
            if onEnd == nil { closeCut() } else { readFirstPages() }
        }
    }

    private func closeCut() { if let number = cut.take() { ask(.closeCut(number), of: Slot(key: [])) { _ in } } }

    private func readFirstPages() {
        guard nextSlot < Slot.count else { return succeed() }
        let end: Int = min(nextSlot + Self.slotsAtOnce, Slot.count)
        read((nextSlot..<end).compactMap { Slot($0) }.filter(redis.walksOver), after: nil, takesLarge: false) { [self] in
            (pages, nextSlot) = ($0[...], end)
            convertPages()
        }
    }

    private func read(_ slots: [Slot], after name: [UInt8]?, takesLarge: Bool, then take: @escaping ([SlotPiece]) -> Void) {
        guard let cut, let first = slots.first else { return take([]) }
        let query: SlotQuery = .page(after: name, takesLarge: takesLarge, cut: Cut(number: cut, slotsDone: first.index))
        var (found, failure, missing): ([SlotPiece], Outcome?, Int) = ([], nil, slots.count)
        for slot in slots {
            ask(query, of: slot) { [self] outcome in
                if case .answer(.piece(let page?)) = outcome { found.append(page) } else { failure = outcome }
                missing -= 1
                guard missing == 0 else { return }
                guard let failure else {
                    troubleSince = nil
                    return take(found.sorted { $0.slot < $1.slot })
                }
                guard failure != .answer(.piece(nil)) else { return startOver() }
                retry(after: failure) { [self] in read(slots, after: name, takesLarge: takesLarge, then: take) }
            }
        }
    }

    private func ask(_ query: SlotQuery, of slot: Slot, _ take: @escaping (Outcome) -> Void) {
        redis.clients.willHandOver()
        redis.ring?.ask(.query(query), of: [], in: slot, take)
    }

    // MARK: Converting

    /// Converts the pages up to the first whose slot has more, and then reads on.
    private func convertPages() {
        let open: Int? = pages.firstIndex { !$0.isLast }
        let (batch, time): ([SlotPiece], Timestamp) = (
            Array(open.map { pages[...$0] } ?? pages),
            min(Timestamp(milliseconds: cut ?? 0), redis.ring?.time ?? Timestamp(milliseconds: 0))
        )
        convert({ spool throws(CLIError) in for page in batch { try spool.add(page, at: time) } }) { [self] in
            guard let open else { return readFirstPages() }
            read([pages[open].slot], after: pages[open].end, takesLarge: true) { [self] next in
                pages = ArraySlice(next + pages[(open + 1)...])
                convertPages()
            }
        }
    }

    private func convert(_ work: @escaping @Sendable (RDBSpool) throws(CLIError) -> Void, then next: @escaping () -> Void) {
        guard onEnd != nil else { return }
        Work(redis.clients.loop).run({ [spool] in Result { () throws(CLIError) in try work(spool) } }) { [self] result in
            guard onEnd != nil else { return }
            if case .failure(let error) = result { end(.failure(error)) } else { next() }
        }
    }

    // MARK: Ending

    private func startOver() {
        guard cutCount < Self.cutsMax else {
            return end(.failure(.refused("the ring lost the snapshot's point in time \(cutCount) times")))
        }
        closeCut()
        resume(after: Self.retryPause * (1 << cutCount), readLibraries)
    }

    private func retry(after failure: Outcome, _ step: @escaping () -> Void) {
        guard onEnd != nil else { return }
        let now: UInt64 = redis.clients.loop.turnTime
        troubleSince = troubleSince ?? now
        guard now - (troubleSince ?? now) < Self.troubleMax else { return end(.failure(.refused(failure.reason))) }
        resume(after: Self.retryPause, step)
    }

    private func resume(after pause: Duration, _ step: @escaping () -> Void) {
        guard onEnd != nil else { return }
        timer?.close()
        timer = Timer(redis.clients.loop, onFire: step)
        timer?.start(after: pause)
    }

    private func succeed() { end(.success(spool)) }

    private func end(_ result: Result<RDBSpool, CLIError>) {
        let onEnd: ((Result<RDBSpool, CLIError>) -> Void)? = onEnd
        cancel()
        onEnd?(result)
    }
}
