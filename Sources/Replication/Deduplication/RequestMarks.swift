import TorcBase
import TorcModel
import TorcWire

/// What is left of request ids that a shard no longer remembers: for each origin the highest forgotten id, its *mark*.
///
/// Invariant: if an id was forgotten, its origin has a mark at or above it, or its write is not later than `unmarked`.
/// An origin numbers its requests upwards. So an id beyond the mark of its origin was never forgotten.
struct RequestMarks {
    /// The origin of each of `marks`, in an array of its own: a search reads nothing else.
    private var origins: [UInt64] = []
    private var marks: [RememberedRequest] = []
    /// The latest version of a mark that was evicted. Ids of writes up to it may be forgotten without a mark.
    private(set) var unmarked: Version

    init(unmarked: Version = .zero) { self.unmarked = unmarked }

    var count: Int { marks.count }
    var all: [RememberedRequest] { marks }

    subscript(origin: UInt64) -> RememberedRequest? { origins.firstIndex(of: origin).map { marks[$0] } }

    /// Whether an id that was first sent in `epoch`, and is not remembered, may be one of those that were forgotten.
    func mayCover(_ request: RequestID, firstEpoch epoch: Epoch) -> Bool {
        if let mark = self[request.origin], request.number <= mark.request.number { return true }
        // Its origin may have had a higher mark before, which was dropped.
        return unmarked != .zero && epoch <= unmarked.epoch
    }

    /// `request` is forgotten, and may become the mark of its origin.
    /// - Returns: what need no longer be stored: the earlier mark, or `request` itself.
    mutating func note(_ request: RememberedRequest) -> RememberedRequest? {
        guard let index = origins.firstIndex(of: request.request.origin) else { return add(request) }
        guard marks[index].request.number < request.request.number else { return request }
        let old = marks[index]
        marks[index] = request
        return old
    }

    private mutating func add(_ request: RememberedRequest) -> RememberedRequest? {
        origins.append(request.request.origin)
        marks.append(request)
        guard marks.count > Limits.requestMarksPerSlotMax,
            let oldest = marks.indices.min(by: { marks[$0].version < marks[$1].version })
        else { return nil }
        unmarked = max(unmarked, marks[oldest].version)
        origins.remove(at: oldest)
        return marks.remove(at: oldest)
    }

    /// Removes the marks of truncated writes. The ids that those marks covered become unmarked.
    mutating func undo(after version: Version) {
        let kept = marks.filter { $0.version <= version }
        guard kept.count < marks.count else { return }
        unmarked = max(unmarked, version)
        marks = kept
        origins = kept.map(\.request.origin)
    }
}
