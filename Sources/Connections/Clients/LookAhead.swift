import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

/// Parses plain commands ahead, so that their keys can be prefetched. In a large table, the cache misses of several lookups then overlap.
package struct LookAhead {
    package struct Item {
        package let command: PlainCommand
        package let slot: Slot
        package var isWrite: Bool { command.isWrite }
    }

    /// Slightly more than the number of fetches that a processor can overlap.
    package static let countMax = 16

    private var items: [Item] = []
    private var next = 0
    /// It changes only while no command waits.
    package var database = Database.zero
    /// A forbidden command is left to the general route, which refuses it.
    package var rights: Rights? { didSet { removeAll() } }
    /// Whether none of those that were read has been taken.
    var isFresh: Bool { next == 0 }

    package init() {}

    /// The parsed commands, beginning with the reader's next one.
    package var waiting: ArraySlice<Item> { items[next...] }

    /// Parses ahead, if the reader's next command is plain.
    /// - Returns: whether any command waits.
    mutating func look(into reader: some PlainCommandReader) -> Bool {
        if next == items.count { fill(from: reader) }
        guard next < items.count, reader.isNext(items[next].command) else {
            removeAll()
            return false
        }
        return true
    }

    /// Forgets the waiting commands from the first one on that is for another slot. They are parsed again later.
    package mutating func keepToFirstSlot() {
        guard let slot = waiting.first?.slot, let other = waiting.firstIndex(where: { $0.slot != slot }) else { return }
        items.removeSubrange(other...)
    }

    /// The last consumed command of the current batch.
    package var lastTaken: Item? { next > 0 ? items[next - 1] : nil }

    /// Consumes commands. The caller advances the reader.
    package mutating func take(_ count: Int) { next += count }

    /// Submits the waiting commands to the coordinator.
    /// - Parameters:
    ///   - gets: the consistency level of GETs, as `writes` is that of writes.
    ///   - token: the first command's token. The others follow consecutively.
    ///   - admit: says how many of them may be submitted now.
    ///   - hear: gets the state of each command, and returns whether to continue.
    /// - Returns: how many were submitted.
    mutating func hand(
        to clients: Clients, from reader: some PlainCommandReader, gets: Consistency, writes: Consistency, token: UInt64,
        showsVersions: Bool = true, admit: (UnsafeBufferPointer<RequestView>) -> Int, _ hear: (RequestView, Reception) -> Bool
    ) -> Int {
        var count = 0
        withViews(in: reader, gets: gets, writes: writes, showsVersions: showsVersions) { requests in
            if isFresh, requests.count > 1 { clients.prefetch(requests) }
            count = clients.submitInPlace(UnsafeBufferPointer(rebasing: requests[..<admit(requests)]), token: token, hear)
        }
        next += count
        return count
    }

    /// Shows the reader's next command, if there is only one and it is a plain one.
    /// - Parameter gets: the level of consistency of a GET.
    mutating func showOnly(in reader: some PlainCommandReader, gets: Consistency = .quorum, _ body: (RequestView) -> Void) {
        guard look(into: reader), items.count - next == 1 else { return }
        withViews(in: reader, gets: gets, writes: .quorum) { body($0[0]) }
    }

    /// Shows the waiting commands in place.
    private func withViews(
        in reader: some PlainCommandReader, gets: Consistency, writes: Consistency, showsVersions: Bool = true,
        _ body: (UnsafeBufferPointer<RequestView>) -> Void
    ) {
        reader.withBytes { bytes in
            withUnsafeTemporaryAllocation(of: RequestView.self, capacity: items.count - next) { views in
                for index in views.indices {
                    let item = items[next + index]
                    let kind: RequestView.Kind
                    if let value = item.command.value {
                        kind = .set(UnsafeRawBufferPointer(rebasing: bytes[value]))
                    } else {
                        kind = .get
                    }
                    let view = RequestView(
                        kind, slot: item.slot,
                        key: UnsafeRawBufferPointer(rebasing: bytes[item.command.key]),
                        consistency: item.isWrite ? writes : gets, showsVersion: showsVersions)
                    views.initializeElement(at: index, to: view)
                }
                if database == .zero { body(UnsafeBufferPointer(views)) } else { Self.withNames(in: views, body) }
            }
        }
    }

    /// Shows them with their keys prefixed for their database.
    @inline(never)
    private static func withNames(
        in views: UnsafeMutableBufferPointer<RequestView>, _ body: (UnsafeBufferPointer<RequestView>) -> Void
    ) {
        withUnsafeTemporaryAllocation(byteCount: views.reduce(0) { $0 + Space.prefixBytes + $1.key.count }, alignment: 1) {
            names in
            var start = 0
            for (index, view) in views.enumerated() {
                let name = UnsafeMutableRawBufferPointer(
                    rebasing: names[start..<(start + Space.prefixBytes + view.key.count)])
                Space.database.writeName(of: view.key, in: view.slot, to: name)
                views[index] = RequestView(
                    view.kind, slot: view.slot, key: UnsafeRawBufferPointer(name), consistency: view.consistency,
                    showsVersion: view.showsVersion)
                start += name.count
            }
            body(UnsafeBufferPointer(views))
        }
    }

    /// Call this when the reader's buffer has moved.
    package mutating func removeAll() {
        guard !items.isEmpty else { return }
        items.removeAll(keepingCapacity: true)
        next = 0
    }

    private mutating func fill(from reader: some PlainCommandReader) {
        removeAll()
        reader.withBytes { bytes in
            var last: PlainCommand?
            while items.count < Self.countMax, let command = reader.plain(after: last, in: bytes) {
                let slot = database.slot ?? Slot(key: UnsafeRawBufferPointer(rebasing: bytes[command.key]))
                items.append(Item(command: command, slot: slot))
                last = command
            }
            if rights != nil { dropDenied(in: bytes) }
        }
    }

    @inline(never)
    private mutating func dropDenied(in bytes: UnsafeRawBufferPointer) {
        guard let rights else { return }
        let denied = items.firstIndex {
            !rights.allows($0.command, key: UnsafeRawBufferPointer(rebasing: bytes[$0.command.key]), in: database)
        }
        if let denied { items.removeSubrange(denied...) }
    }
}

/// The same for RESP. These are not generic, so their bodies are specialized here whether or not the caller's module can see them.
extension LookAhead {
    package mutating func look(intoRESP reader: RESPReader) -> Bool { look(into: reader) }

    package mutating func showOnly(inRESP reader: RESPReader, gets: Consistency, _ body: (RequestView) -> Void) {
        showOnly(in: reader, gets: gets, body)
    }

    package mutating func hand(
        to clients: Clients, fromRESP reader: RESPReader, gets: Consistency, writes: Consistency, token: UInt64,
        admit: (UnsafeBufferPointer<RequestView>) -> Int, _ hear: (RequestView, Reception) -> Bool
    ) -> Int {
        hand(to: clients, from: reader, gets: gets, writes: writes, token: token, showsVersions: false, admit: admit, hear)
    }
}
