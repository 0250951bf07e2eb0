import TorcModel
import TorcRedis
import TorcRequests

/// Iterates over the ring's keys in slot order, querying several slots at a time.
///
/// A key that exists throughout is seen at least once: each slot is read from start to end, and each page comes from the slot's
/// current leader.
package final class RingWalk {
    /// Where the walk continues.
    package struct Position: Equatable {
        package var slot: Int
        /// The last key seen in the slot, or nil at its start.
        package var after: [UInt8]?
        package var isAtEnd: Bool { slot >= Slot.count }

        package init(slot: Int, after: [UInt8]? = nil) { (self.slot, self.after) = (slot, after) }
    }

    package enum Verdict {
        case goOn, stop
        /// No further page is shown until `resume` is called.
        case pause
    }

    /// Receives a page's keys and the position after them. It is not called again after returning `stop`.
    package var onKeys: (_ slot: Slot, _ keys: [[UInt8]], _ next: Position) -> Verdict = { _, _, _ in .stop }
    /// Called at the end of the walk, with an error if a slot did not answer.
    package var onEnd: (RedisFault?) -> Void = { _ in }

    package static let windowMax = 128
    private unowned let asker: any SlotAsker
    /// Nil for a database 0 that spans the ring.
    private let onlySlot: Slot?
    private let pageMax: UInt32
    private var position: Position
    /// The pages requested ahead, by slot; nil while in flight.
    private var pages: [Int: Outcome?] = [:]
    /// The slots that may have keys; nil for all.
    private var candidates: SlotSet?
    /// The next slot to ask.
    private var asked: Int
    private var window: Int
    private var isOver = false
    private var isPaused: Bool = false
    /// Prevents recursion, since a query may be answered while it is being sent.
    private var isTaking = false

    /// - Parameters:
    ///   - pageMax: the most keys in a page.
    ///   - window: how many slots are queried at a time, at first.
    package init(
        _ asker: any SlotAsker, over database: Database = .zero, from position: Position, pageMax: Int, window: Int = 8
    ) {
        self.window = window
        self.asker = asker
        onlySlot = database.slot
        let slots: Range<Int> = database.slot.map { $0.index..<$0.index + 1 } ?? 0..<Slot.count
        self.position = slots.contains(position.slot) ? position : Position(slot: slots.lowerBound)
        self.pageMax = UInt32(clamping: pageMax)
        asked = self.position.slot
    }

    /// - Parameter emptySlots: were found without any key since the walk was asked for, and are passed over.
    package func begin(skipping emptySlots: SlotSet? = nil) {
        candidates = emptySlots?.complement
        askAhead()
        handlePages()
    }

    package func resume() {
        isPaused = false
        handlePages()
    }

    private func handlePages() {
        guard !isTaking else { return }
        isTaking = true
        while !isOver, !isPaused, case .some(.some(let page)) = pages[position.slot] {
            pages[position.slot] = nil
            handle(page)
        }
        isTaking = false
    }

    private func handle(_ page: Outcome) {
        guard let slot = Slot(position.slot) else { return end(nil) }
        guard case .answer(.keys(let keys, let after, _)) = page else { return end(RedisFault(page)) }
        if let after {
            position.after = after
        } else {
            position = Position(slot: self.slot(after: position.slot))
        }
        let verdict: Verdict = onKeys(slot, keys, position)
        isPaused = verdict == .pause
        if verdict == .stop {
            isOver = true
        } else if position.isAtEnd {
            end(nil)
        } else {
            // The window grows while slots are sparse, and shrinks otherwise, since unused pages have to be fetched again.
            window = keys.count * 8 <= pageMax ? min(window * 2, Self.windowMax) : max(window / 2, 1)
            if position.after != nil { ask(position.slot, after: position.after) }
            askAhead()
        }
    }

    private func askAhead() {
        while !isOver, pages.count < window, let slot = Slot(asked) {
            asked = self.slot(after: slot.index)
            let after: [UInt8]? = slot.index == position.slot ? position.after : nil
            if onlySlot != nil || asker.walksOver(slot) || after != nil {
                ask(slot.index, after: after)
            } else {
                pages[slot.index] = .some(.answer(.keys([], after: nil, total: 0)))
            }
        }
    }

    /// `Slot.count` at the end of the walk.
    private func slot(after index: Int) -> Int {
        guard onlySlot == nil, index + 1 < Slot.count else { return Slot.count }
        return candidates.map { $0.first(from: index + 1)?.index ?? Slot.count } ?? index + 1
    }

    private func ask(_ number: Int, after: [UInt8]?) {
        guard let slot = Slot(number) else { return }
        pages[number] = .some(nil)
        let query: SlotQuery =
            onlySlot == nil ? .keys(after: after, countMax: pageMax) : .names(.database, after: after, countMax: pageMax)
        asker.ask(query, of: slot) { [self] outcome in
            guard !isOver else { return }
            pages[number] = .some(outcome)
            handlePages()
        }
    }

    private func end(_ fault: RedisFault?) {
        isOver = true
        onEnd(fault)
    }
}
