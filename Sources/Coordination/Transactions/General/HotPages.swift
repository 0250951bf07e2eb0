import TorcRequests

/// The pages that the latest cross-slot transaction used of each collection. Queues and streams are used at their ends, so fetching
/// these with the key saves a round trip for each level of the tree. They are only names, and a wrong one costs a few bytes.
final class HotPages {
    private static let keysMax: Int = 4_096
    private static let keyBytesMax: Int = 1_024

    private var pages: [[UInt8]: [[UInt8]]] = [:]

    func note(_ used: [(key: [UInt8], pages: [[UInt8]])]) {
        for item in used.prefix(Self.keysMax) where item.key.count <= Self.keyBytesMax {
            if pages.count >= Self.keysMax { pages.removeAll(keepingCapacity: true) }
            pages[item.key] = item.pages
        }
    }

    func adding(to fetch: SlotFetch) -> SlotFetch {
        guard !pages.isEmpty else { return fetch }
        var larger: SlotFetch = fetch
        for name in fetch.names { larger.names += pages[name] ?? [] }
        return larger
    }
}
