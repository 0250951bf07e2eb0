import TorcModel
import TorcProtocol
import TorcRequests

/// Parses requests ahead of their execution, so that their memory can be prefetched, as in `LookAhead`.
struct JSONLookAhead {
    struct Item {
        let request: JSONRequest
        let slot: Slot

        var name: [UInt8] { request.database.name(of: request.key) }
    }

    private static let countMax = 16
    /// The most input that is parsed ahead.
    private static let bytesMax = 16 * 1_024

    /// Those from `next` on wait.
    private var items: [Item] = []
    private var next = 0
    /// A parse error that follows the items.
    private var error: JSONRequestError?
    /// The input size of the waiting items.
    private(set) var bytes = 0

    /// Whether none wait.
    var isEmpty: Bool { next == items.count && error == nil }

    /// The next request; nil when more bytes are needed. After an error the next call goes on behind it.
    mutating func next(
        of reader: JSONRequestReader, _ prefetch: (UnsafeBufferPointer<RequestView>) -> Void
    ) throws(JSONRequestError) -> Item? {
        if next == items.count {
            if let error = error.take() { throw error }
            fill(from: reader)
            tell(prefetch)
            if items.isEmpty, let error = error.take() { throw error }
        }
        guard next < items.count else { return nil }
        defer {
            next += 1
            if next == items.count { removeAll() }
        }
        return items[next]
    }

    /// Corrects the requests that were read before the node knew its ring's layout.
    mutating func resolve(in layout: DatabaseLayout) {
        items = items.map { item in
            var request: JSONRequest = item.request
            request.database = layout.resolve(request.database)
            return Item(request: request, slot: request.slot)
        }
    }

    private mutating func removeAll() {
        items.removeAll(keepingCapacity: true)
        next = 0
        bytes = 0
    }

    private mutating func fill(from reader: JSONRequestReader) {
        removeAll()
        let before = reader.pendingBytes
        do throws(JSONRequestError) {
            while items.count < Self.countMax, before - reader.pendingBytes < Self.bytesMax,
                let request = try reader.next()
            {
                items.append(Item(request: request, slot: request.slot))
            }
        } catch {
            self.error = error
        }
        if !items.isEmpty { bytes = before - reader.pendingBytes }
    }

    private func tell(_ prefetch: (UnsafeBufferPointer<RequestView>) -> Void) {
        guard items.count > 1 else { return }
        var keys: [UInt8] = []
        for item in items { keys += item.name }
        keys.withUnsafeBytes { keys in
            withUnsafeTemporaryAllocation(of: RequestView.self, capacity: Self.countMax) { expected in
                var start = 0
                for (index, item) in items.enumerated() {
                    let end = start + item.name.count
                    expected.initializeElement(
                        at: index,
                        to: RequestView(
                            .other(isWrite: item.request.isWrite), slot: item.slot,
                            key: UnsafeRawBufferPointer(rebasing: keys[start..<end]),
                            consistency: item.request.consistency))
                    start = end
                }
                prefetch(UnsafeBufferPointer(rebasing: expected[..<items.count]))
            }
        }
    }
}

extension JSONRequest {
    fileprivate var isWrite: Bool {
        if case .operation(let operation) = kind { operation.isWrite } else { false }
    }
}
