import TorcBase
import TorcModel
import TorcWire

/// A queue of remembered requests, versions ascending.
///
/// A shard keeps 64 or more, and each write touches the first and the last. So an item has 40 bytes and no reference. The common
/// answers (nothing, or a number) are inline, and the others are in a second queue.
struct RememberedRequests: ~Copyable {
    // Not private: an optimized build of the tests refers to it from their module.
    struct Item {
        let request: RequestID
        let version: Version
        let timestamp: Timestamp
        /// `BriefAnswer.plain`, or `elsewhere` if the answer is in `others`.
        let answer: Int64

        static let elsewhere = Int64.min + 1
    }

    private var items = Deque<Item>()
    /// The answers that are not inline, in the order of their items.
    private var others: Deque<(version: Version, answer: BriefAnswer)> = Deque()

    /// How many ids there are beyond one for each item, since requests have shared entries.
    private var sharingCount: Int = 0

    var count: Int { items.count }
    var idCount: Int { items.count + sharingCount }

    subscript(index: Int) -> RememberedRequest {
        let item: Item = items[index]
        return Self.whole(item, item.answer == Item.elsewhere ? otherAnswer(of: item.version) : nil)
    }

    func name(at index: Int) -> (request: RequestID, version: Version) { (items[index].request, items[index].version) }

    /// The index of the first request beyond `version`.
    func index(after version: Version) -> Int { (0..<items.count).partition { items[$0].version <= version } }

    /// Gives back the memory of a burst.
    mutating func shrink() {
        var smaller: Deque<Item> = Deque()
        while let item = items.popFirst() { smaller.append(item) }
        items = smaller
    }

    /// - Precondition: it is not empty.
    var oldestVersion: Version { items[0].version }

    var latestVersion: Version? { items.last?.version }

    mutating func append(_ request: RememberedRequest) {
        var answer = request.answer.plain ?? Item.elsewhere
        if request.answer.plain == nil || answer == Item.elsewhere {
            answer = Item.elsewhere
            others.append((request.version, request.answer))
            sharingCount += request.answer.requestCount - 1
        }
        items.append(
            Item(request: request.request, version: request.version, timestamp: request.timestamp, answer: answer))
    }

    mutating func removeFirst() -> RememberedRequest? {
        guard let item = items.popFirst() else { return nil }
        return Self.whole(item, item.answer == Item.elsewhere ? discount(others.popFirst()?.answer) : nil)
    }

    mutating func removeLast() -> RememberedRequest? {
        guard let item = items.popLast() else { return nil }
        return Self.whole(item, item.answer == Item.elsewhere ? discount(others.popLast()?.answer) : nil)
    }

    private mutating func discount(_ answer: BriefAnswer?) -> BriefAnswer? {
        sharingCount -= (answer?.requestCount ?? 1) - 1
        return answer
    }

    /// The index of the first of the latest items that have at least `count` ids, or of all.
    func start(ofLatest count: Int) -> Int {
        guard sharingCount > 0 else { return max(items.count - count, 0) }
        var (start, left): (Int, Int) = (items.count, count)
        while start > 0, left > 0 {
            start -= 1
            left -= self[start].answer.requestCount
        }
        return start
    }

    private static func whole(_ item: Item, _ other: BriefAnswer?) -> RememberedRequest {
        RememberedRequest(
            request: item.request, version: item.version, timestamp: item.timestamp,
            answer: other ?? BriefAnswer(plain: item.answer))
    }

    private func otherAnswer(of version: Version) -> BriefAnswer {
        others[(0..<others.count - 1).partition { others[$0].version < version }].answer
    }

    /// Oldest first.
    var all: [RememberedRequest] { (0..<count).map { self[$0] } }
}
