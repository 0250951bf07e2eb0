import TorcModel

/// The highest request number of each of the last few origins (clients or coordinators). An origin numbers its requests upwards, so
/// a higher number is a request that never came before.
struct OriginNumbers: Sendable {
    private typealias Reached = (origin: UInt64, number: UInt64)

    private static let othersMax = 6

    /// The two origins that were noted last. A ring of three has no more, and then `others` need not be fetched from memory.
    private var latest: Reached?
    private var second: Reached?
    private var others: [Reached] = []
    /// The highest number of any origin that was evicted from `others`; nil if none was.
    private var forgotten: UInt64?

    /// False if the request is certainly new.
    func mayReach(_ request: RequestID) -> Bool {
        if let latest, latest.origin == request.origin { return request.number <= latest.number }
        if let second, second.origin == request.origin { return request.number <= second.number }
        for item in others where item.origin == request.origin { return request.number <= item.number }
        return forgotten.map { request.number <= $0 } ?? false
    }

    mutating func note(_ request: RequestID) {
        if let latest, latest.origin == request.origin {
            self.latest = (request.origin, max(latest.number, request.number))
        } else if let second, second.origin == request.origin {
            self.second = (request.origin, max(second.number, request.number))
        } else {
            noteAnother(request)
        }
    }

    @inline(never)
    private mutating func noteAnother(_ request: RequestID) {
        // This origin may have been evicted earlier, so assume the highest evicted number.
        var before = forgotten ?? 0
        if let index = others.firstIndex(where: { $0.origin == request.origin }) { before = others.remove(at: index).number }
        if let second { others.append(second) }
        second = latest
        latest = (request.origin, max(before, request.number))
        guard others.count > Self.othersMax else { return }
        forgotten = max(forgotten ?? 0, others.removeFirst().number)
    }
}
