import TorcBase
import TorcModel

/// The blocking commands that coordinators have left with this node, in their lines.
///
/// Invariant: a name is due whenever the first of one of its lines may be served and is not woken: after a write to it, and when who is
/// first has changed.
final class WaiterTable {
    struct ID: Hashable {
        let node: NodeID
        let number: UInt64
    }

    final class Waiter {
        let id: ID
        let slot: Slot
        let since: Version
        let lines: [Wait.Line]
        let procedure: Procedure
        var isWoken = false
        /// Breaks ties in `since`. Ties are common, because a cross-slot try that finds nothing writes no log entry.
        fileprivate var arrival: UInt64 = 0

        init(_ id: ID, in slot: Slot, since: Version, _ lines: [Wait.Line], _ procedure: Procedure) {
            var seen = Set<Wait.Line>()
            (self.id, self.slot, self.since, self.procedure) = (id, slot, since, procedure)
            self.lines = lines.filter { seen.insert($0).inserted }
        }
    }

    /// Those of one name.
    final class Lines {
        let slot: Slot
        /// None is empty; each is in the order of `since`.
        fileprivate(set) var all: [(purpose: [UInt8], waiters: [Waiter])] = []
        fileprivate var isDue = false

        fileprivate init(in slot: Slot) { self.slot = slot }
    }

    private var waiters: [ID: Waiter] = [:]
    private var names: [Slot: [[UInt8]: Lines]] = [:]
    private var slots = SlotSet()
    private var arrivals: UInt64 = 0
    private var due: [Lines] = []
    /// Due, where this node does not lead yet, or had no time.
    private var putOff: [Lines] = []
    /// In the order in which they were; some have left since.
    var woken = Deque<(waiter: Waiter, at: Instant)>()

    var count: Int { waiters.count }
    var isAnyDue: Bool { !due.isEmpty }
    func areAny(in slot: Slot) -> Bool { slots.contains(slot) }
    func has(_ waiter: Waiter) -> Bool { waiters[waiter.id] === waiter }
    func all(of node: NodeID) -> [Waiter] { waiters.values.filter { $0.id.node == node }.sorted { $0.id.number < $1.id.number } }

    func count(in line: Wait.Line, of slot: Slot) -> Int {
        names[slot]?[line.name]?.all.first { $0.purpose == line.purpose }?.waiters.count ?? 0
    }

    /// - Parameter isLookedAt: false only for a defect.
    func add(_ waiter: Waiter, isLookedAt: Bool) {
        arrivals += 1
        waiter.arrival = waiters[waiter.id]?.arrival ?? arrivals
        remove(waiter.id)
        waiters[waiter.id] = waiter
        for line in waiter.lines {
            let lines = names[waiter.slot]?[line.name] ?? Lines(in: waiter.slot)
            names[waiter.slot, default: [:]][line.name] = lines
            slots.insert(waiter.slot)
            let index = lines.all.firstIndex { $0.purpose == line.purpose } ?? lines.all.count
            if index == lines.all.count { lines.all.append((line.purpose, [])) }
            let last: Int? = lines.all[index].waiters.lastIndex { ($0.since, $0.arrival) < (waiter.since, waiter.arrival) }
            let place: Int = last.map { $0 + 1 } ?? 0
            lines.all[index].waiters.insert(waiter, at: place)
            if place == 0, isLookedAt { markDue(lines) }
        }
    }

    func remove(_ id: ID) {
        guard let waiter = waiters.removeValue(forKey: id) else { return }
        for line in waiter.lines {
            guard let lines = names[waiter.slot]?[line.name],
                let index = lines.all.firstIndex(where: { $0.purpose == line.purpose }),
                let place = lines.all[index].waiters.firstIndex(where: { $0 === waiter })
            else { continue }
            lines.all[index].waiters.remove(at: place)
            if lines.all[index].waiters.isEmpty { lines.all.remove(at: index) } else if place == 0 { markDue(lines) }
            if lines.all.isEmpty { names[waiter.slot]?[line.name] = nil }
        }
        guard names[waiter.slot]?.isEmpty == true else { return }
        names[waiter.slot] = nil
        slots.remove(waiter.slot)
    }

    func noteChange(of name: UnsafeRawBufferPointer, in slot: Slot) {
        if Space(of: name, in: slot) ?? .database == .database, let lines = names[slot]?[Array(name)] { markDue(lines) }
    }

    func noteChangeOfAll(in slot: Slot) {
        for (_, lines) in (names[slot] ?? [:]).sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) { markDue(lines) }
    }

    private func markDue(_ lines: Lines) {
        if !lines.isDue { due.append(lines) }
        lines.isDue = true
    }

    /// - Parameter look: returns whether it could; else they are due again after `hurry`.
    func takeDue(_ look: (Lines) -> Bool) {
        let all = due
        due = []
        for lines in all {
            lines.isDue = false
            guard !lines.all.isEmpty, !look(lines) else { continue }
            lines.isDue = true
            putOff.append(lines)
        }
    }

    func hurry() {
        due += putOff
        putOff = []
    }
}
