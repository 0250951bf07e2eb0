import TorcConsole
import TorcModel

/// Restores the collections with pages that a backup has in one slot. They go to that slot, except for those of database 0 in a ring
/// of the other layout, so there is one `CollectionWriter` for each slot that gets any.
struct CollectionRouter {
    private static let checkEvery: Duration = .seconds(1)

    /// The slot in the backup.
    let slot: Slot
    private let layout: DatabaseLayout
    private var destinations: [CollectionID: Slot] = [:]
    private var writers: [Slot: CollectionWriter] = [:]
    private var checked: ContinuousClock.Instant = .now

    init(_ slot: Slot, _ census: PageCensus, to ring: any PageSink, _ layout: DatabaseLayout) {
        self.slot = slot
        self.layout = layout
        var counts: [Slot: [CollectionID: Int]] = [:]
        for (id, count) in census.counts(in: slot) {
            let destination: Slot = census.destination(of: id, in: slot, layout)
            destinations[id] = destination
            counts[destination, default: [:]][id] = count
        }
        for (destination, pages) in counts { writers[destination] = CollectionWriter(destination, pageCounts: pages, to: ring) }
    }

    /// Takes a page or a head.
    /// - Returns: whether it is restored.
    mutating func add(_ item: KeyedEntry, of id: CollectionID) throws(CLIError) -> Bool {
        guard let destination = destinations[id] else { return false }
        let renamed: KeyedEntry = KeyedEntry(key: layout.place(item.key, in: slot).name, entry: item.entry)
        return try writers[destination]?.add(renamed, of: id) == true
    }

    /// To be called for every entry. There may be thousands of writers, so they are asked only now and then.
    mutating func keepReservations() throws(CLIError) {
        guard !writers.isEmpty, .now - checked >= Self.checkEvery else { return }
        for destination in Array(writers.keys) { try writers[destination]?.keepReservations() }
        checked = .now
    }

    /// The slot has no more entries.
    mutating func finish() throws(CLIError) {
        while var (_, writer) = writers.popFirst() {
            try writer.finish()
            try keepReservations()
        }
    }
}
