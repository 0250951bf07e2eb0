import TorcBase
import TorcDefects
import TorcModel
import TorcRequests

/// Decides for each request of a connection whether it is sent now or waits (docs/design/requests.md#pipelines). Redis and JSON
/// connections drive it, and so do the simulator's clients.
///
/// Invariant, if `isStrict`: a request takes effect, or reads, only after every earlier one has done so or never will. So requests are open
/// together only if one leader orders them, and no write is sent behind an open read, which a failover would repeat after that write. The
/// coordinator keeps the order of those that are open together (`ReadLines`, `SerialResends`).
///
/// The parameter `open` has the sequences from the connection's oldest unanswered request up to the request in question. A request counts
/// as open until all before it are answered too, so answers need no bookkeeping.
package struct ConnectionOrder {
    package struct Request {
        package let isWrite: Bool
        /// Nil if it may use several.
        package let slot: Slot?
        /// Stands for what it uses under `per-key`: its key's hash or its slot. Nil if it may use anything.
        package var item: UInt64?
        /// True if it hands work to other clients, who expect to find the earlier writes.
        package var handsOver: Bool = false

        package init(isWrite: Bool, in slot: Slot?) {
            (self.isWrite, self.slot, item) = (isWrite, slot, slot.map { UInt64($0.rawValue) })
        }
    }

    /// The latest requests of one kind.
    private struct Run {
        private var slot: Slot?
        /// The sequence after the latest request, and after the latest one that was not for `slot`.
        private(set) var end: UInt64 = 0
        private var otherEnd: UInt64 = 0

        func end(outside slot: Slot?) -> UInt64 { slot != nil && slot == self.slot ? otherEnd : end }

        mutating func note(_ slot: Slot?, end: UInt64) {
            (otherEnd, self.slot, self.end) = (self.end(outside: slot), slot, max(self.end, end))
        }
    }

    private static let bundleUnitsLimit: Int = 1_024

    /// False under `per-key`.
    package private(set) var isStrict: Bool = true
    /// True while the ring is one shard.
    package private(set) var isOneLog: Bool = false
    /// The sequence of the latest request that had to wait.
    package private(set) var heldSequence: UInt64?
    #if DEFECTS
        package var defect: Defect?
    #endif
    private let comparesKeys: Bool
    private var reads: Run = Run()
    private var writes: Run = Run()
    /// The sequence after the latest request beside which nothing may run.
    private var aloneEnd: UInt64 = 0
    /// What the open reads use under `per-key`, and the sequence after the latest one that is missing there.
    private var readItems: ReadHashes = ReadHashes()
    private var unknownReadsEnd: UInt64 = 0
    /// Halved when a bundle is declined, until the command that needs the general route is alone.
    private var bundleUnitsMax: Int = ConnectionOrder.bundleUnitsLimit
    private var hasOpenBundle: Bool = false

    /// - Parameter comparesKeys: whether a view's `Request.item` is its key's hash.
    package init(comparesKeys: Bool = false) { self.comparesKeys = comparesKeys }

    /// What is open was sent by the former rules, so all later requests wait for it.
    @inline(__always)
    package mutating func follow(isStrict: Bool, isOneLog: Bool) {
        guard isStrict != self.isStrict || isOneLog != self.isOneLog else { return }
        (self.isStrict, self.isOneLog) = (isStrict, isOneLog)
        if !has(.passRequestsOfFormerShape) { aloneEnd = max(reads.end, writes.end) }
    }

    // MARK: Single requests

    /// - Returns: false if the request has to wait.
    package mutating func admits(_ request: Request, behind open: Range<UInt64>) -> Bool {
        guard
            hasOpenBundle && !has(.passOpenBundles)
                || !open.isEmpty && mustWait(request, oldest: open.lowerBound, open.upperBound)
        else { return true }
        heldSequence = open.upperBound
        return false
    }

    @inline(__always)
    private func mustWait(_ request: Request, oldest: UInt64, _ sequence: UInt64) -> Bool {
        if aloneEnd > oldest { return true }
        if !isOneLog, request.slot == nil || isStrict && !has(.passOpenRequests),
            max(reads.end(outside: request.slot), writes.end(outside: request.slot)) > oldest
        {
            return true
        }
        guard request.isWrite else { return false }
        if request.handsOver, !isOneLog, writes.end(outside: request.slot) > oldest { return true }
        guard reads.end > oldest, !has(.writePastOpenReads) else { return false }
        guard !isStrict, unknownReadsEnd <= oldest, let item = request.item else { return true }
        return readItems.contains(item, among: oldest..<sequence)
    }

    /// The request has been sent.
    @inline(__always)
    package mutating func note(_ request: Request, behind open: Range<UInt64>) {
        let end: UInt64 = open.upperBound + 1
        if request.slot == nil, !isOneLog { aloneEnd = max(aloneEnd, end) }
        guard !request.isWrite else { return writes.note(request.slot, end: end) }
        reads.note(request.slot, end: end)
        if !isStrict, request.item.map({ readItems.insert($0, behind: open) }) != true {
            unknownReadsEnd = max(unknownReadsEnd, end)
        }
    }

    // MARK: Requests in a read buffer

    /// Admits and notes the requests up to the first that has to wait. It does no harm if fewer are sent.
    /// - Returns: their number.
    package mutating func admit(_ views: UnsafeBufferPointer<RequestView>, behind open: Range<UInt64>) -> Int {
        guard let first = views.first, admits(request(first), behind: open) else { return 0 }
        guard isStrict, isOneLog else { return admitEach(views, behind: open) }
        let writeCount: Int = views.firstIndex { !$0.isWrite } ?? views.count
        let count: Int = views[writeCount...].firstIndex(where: \.isWrite) ?? views.count
        if writeCount > 0 { writes.note(nil, end: open.upperBound + UInt64(writeCount)) }
        if count > writeCount { reads.note(nil, end: open.upperBound + UInt64(count)) }
        return count
    }

    private mutating func admitEach(_ views: UnsafeBufferPointer<RequestView>, behind open: Range<UInt64>) -> Int {
        for (index, view) in views.enumerated() {
            let (request, earlier): (Request, Range<UInt64>) = (request(view), open.lowerBound..<open.upperBound + UInt64(index))
            if index > 0, mustWait(request, oldest: earlier.lowerBound, earlier.upperBound) { return index }
            note(request, behind: earlier)
        }
        return views.count
    }

    @inline(__always)
    private func request(_ view: RequestView) -> Request {
        if case .command(let command) = view.kind {
            return request(isWrite: view.isWrite, in: view.slot, isScript: command.script != nil)
        }
        var request: Request = Request(isWrite: view.isWrite, in: view.slot)
        if comparesKeys, !isStrict { request.item = XXH3.hash(view.key) }
        return request
    }

    /// A script shows only by running whether it keeps to the slot of its keys. `per-key` trusts it to.
    package func request(isWrite: Bool, in slot: Slot?, isScript: Bool) -> Request {
        Request(isWrite: isWrite, in: isScript && isStrict && !has(.trustScripts) ? nil : slot)
    }

    // MARK: Bundles

    /// False while the next bundle is likely to be declined too.
    package var isBundlingWell: Bool { bundleUnitsMax == Self.bundleUnitsLimit }

    /// In a ring of several shards, the commands that have waited can go together as one bundle.
    /// - Returns: how many may; nil if the next has to go by itself.
    package mutating func offerBundle(behind open: Range<UInt64>) -> Int? {
        guard isStrict || heldSequence == open.upperBound, !isOneLog, open.isEmpty, !hasOpenBundle || has(.passOpenBundles) else {
            return nil
        }
        guard bundleUnitsMax <= 1 else { return bundleUnitsMax }
        bundleUnitsMax = 2
        return nil
    }

    /// Its commands stay in the input until it has ended, and must not be taken up again.
    package mutating func onBundleSent() { hasOpenBundle = true }

    /// - Parameter isDeclined: true if nothing was done, because one of its commands needs the general route.
    package mutating func onBundleEnded(unitCount: Int, isDeclined: Bool) {
        hasOpenBundle = false
        bundleUnitsMax = isDeclined ? unitCount / 2 : min(2 * bundleUnitsMax, Self.bundleUnitsLimit)
    }

    @inline(__always)
    private func has(_ defect: Defect) -> Bool {
        #if DEFECTS
            self.defect == defect
        #else
            false
        #endif
    }
}
