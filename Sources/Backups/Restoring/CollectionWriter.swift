import TorcConsole
import TorcModel
import TorcProtocol

/// Where a `CollectionWriter` writes to.
package protocol PageSink {
    /// - Returns: exactly so many.
    func reserve(_ count: Int, in slot: Slot) throws(CLIError) -> [CollectionID]
    /// A page, a head, or the name of a reservation that is to go on.
    func addPart(_ item: KeyedEntry, in slot: Slot) throws(CLIError)
    /// Returns when the ring has acknowledged all so far.
    func finish() throws(CLIError)
}

/// Restores those collections of one slot that have pages, under new ids (`HTTPPagesRequest`).
///
/// Invariant: a head is sent only after all its pages are acknowledged. That they were sent before it is not enough: a node goes on with the
/// next request where one has failed.
struct CollectionWriter {
    private struct Arrival {
        var missingPages: Int
        var newID: CollectionID?
        var head: KeyedEntry?
    }

    private static let renewEvery = Duration.milliseconds(HTTPPagesRequest.standardLease / 10)

    let slot: Slot
    private let ring: any PageSink
    /// By their ids in the backup, until they are whole.
    private var arrivals: [CollectionID: Arrival]
    /// For how many no id is reserved yet.
    private var unreserved: Int
    private var spareIDs: [CollectionID] = []
    /// Heads whose pages are all on their way.
    private var whole: [KeyedEntry] = []
    private var renewed = ContinuousClock.now

    /// - Parameter pageCounts: by the ids in the backup.
    init(_ slot: Slot, pageCounts: [CollectionID: Int], to ring: any PageSink) {
        self.slot = slot
        self.ring = ring
        arrivals = pageCounts.mapValues { Arrival(missingPages: $0) }
        unreserved = arrivals.count
    }

    /// Takes a page or a head.
    /// - Returns: whether it is restored.
    mutating func add(_ item: KeyedEntry, of id: CollectionID) throws(CLIError) -> Bool {
        guard var arrival = arrivals[id] else { return false }
        if item.entry.isCollection {
            arrival.head = item
        } else {
            let prefix = try newID(of: &arrival).name(in: .pages, of: slot)
            try ring.addPart(KeyedEntry(key: prefix + item.key.dropFirst(prefix.count), entry: item.entry), in: slot)
            arrival.missingPages -= 1
        }
        arrivals[id] = arrival
        guard arrival.missingPages == 0, let head = arrival.head else { return true }
        arrivals[id] = nil
        whole.append(Self.head(head, under: try newID(of: &arrival)))
        if whole.count >= HTTPPagesRequest.countMax { try sendHeads() }
        return true
    }

    /// To be called often: the rest of a collection may be in an older file, hours away.
    mutating func keepReservations(at now: @autoclosure () -> ContinuousClock.Instant = .now) throws(CLIError) {
        guard !arrivals.isEmpty || !whole.isEmpty, now() - renewed >= Self.renewEvery else { return }
        renewed = now()
        try sendHeads()
        let nothing = Entry(value: [], version: .zero, timestamp: Timestamp(milliseconds: 0), expiry: nil)
        for id in arrivals.values.compactMap(\.newID) + spareIDs {
            try ring.addPart(KeyedEntry(key: id.name(in: .garbage, of: slot), entry: nothing), in: slot)
        }
        try ring.finish()
    }

    /// The slot has no more entries.
    mutating func finish() throws(CLIError) {
        guard arrivals.isEmpty else { throw .refused("the backup has changed while it was read") }
        try sendHeads()
    }

    private mutating func sendHeads() throws(CLIError) {
        guard !whole.isEmpty else { return }
        try ring.finish()
        for head in whole { try ring.addPart(head, in: slot) }
        whole = []
        // Nobody renews their reservations any more, so they must not wait for company.
        try ring.finish()
    }

    private mutating func newID(of arrival: inout Arrival) throws(CLIError) -> CollectionID {
        if let id = arrival.newID { return id }
        if spareIDs.isEmpty {
            spareIDs = try ring.reserve(min(unreserved, HTTPPagesRequest.countMax), in: slot).reversed()
            unreserved -= spareIDs.count
        }
        let id = spareIDs.removeLast()
        arrival.newID = id
        return id
    }

    private static func head(_ item: KeyedEntry, under id: CollectionID) -> KeyedEntry {
        var (head, bytes) = (item.entry.content.head, item.entry.value)
        head?.id = id
        head?.write(to: &bytes)
        return KeyedEntry(
            key: item.key,
            entry: Entry(.collection(bytes), version: .zero, timestamp: item.entry.timestamp, expiry: item.entry.expiry))
    }
}
