/// Elements of a collection, fetched some at a time as they are asked for. It ends early where the task is cancelled.
///
///     for try await (field, value) in ring.hash("user:1").scan() { print(field, value) }
public struct TorcScan<Element: Sendable>: AsyncSequence, Sendable {
    public typealias Failure = TorcError
    typealias Fetch = @Sendable (_ cursor: String) async throws(TorcError) -> (page: [Element], next: String?)

    private let first: String
    private let fetch: Fetch

    init(from first: String, _ fetch: @escaping Fetch) {
        self.first = first
        self.fetch = fetch
    }

    public func makeAsyncIterator() -> Iterator { Iterator(fetch: fetch, cursor: first) }

    public struct Iterator: AsyncIteratorProtocol {
        let fetch: Fetch
        var cursor: String?
        var page: ArraySlice<Element> = []

        public mutating func next() async throws(TorcError) -> Element? { try await next(isolation: nil) }

        public mutating func next(isolation: isolated (any Actor)?) async throws(TorcError) -> Element? {
            while page.isEmpty, let place = cursor, !Task.isCancelled {
                let fetched = try await fetch(place)
                (page, cursor) = (fetched.page[...], fetched.next)
            }
            return page.popFirst()
        }
    }
}
