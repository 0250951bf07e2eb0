import TorcConnections
import TorcModel
import TorcProtocol
import TorcRequests

/// `GET /kv`: a page of the ring's keys.
final class HTTPKeysJob: SlotAsker {
    /// A page ends after scanning this many keys, even if few of them match.
    private static let seenMax = 100_000
    /// The least number of keys that one query scans if there is a prefix.
    private static let searchMin = 1_000

    private let page: HTTPKeysPage
    private var keys: [[UInt8]] = []
    private var seen = 0
    /// The position up to which keys have been scanned.
    private var place: HTTPKeysPage.Cursor
    /// The latest failed query.
    private var failure: Outcome?
    private unowned let conversation: HTTPConversation

    init(_ page: HTTPKeysPage, for conversation: HTTPConversation) {
        (self.page, self.conversation, place) = (page, conversation, page.cursor)
    }

    func begin() {
        let position = RingWalk.Position(slot: page.cursor.slot, after: page.cursor.after)
        let walk = RingWalk(self, from: position, pageMax: page.prefix.isEmpty ? page.limit : max(page.limit, Self.searchMin))
        walk.onKeys = { [self] in take($1, of: $0, next: $2) }
        walk.onEnd = { [self] fault in end(isWhole: fault == nil) }
        walk.begin()
    }

    func ask(_ query: SlotQuery, of slot: Slot, then handle: @escaping (Outcome) -> Void) {
        conversation.ask(.query(query), slot) { [self] outcome in
            if case .answer = outcome {} else { failure = outcome }
            handle(outcome)
        }
    }

    func walksOver(_ slot: Slot) -> Bool { true }

    private func take(_ found: [[UInt8]], of slot: Slot, next: RingWalk.Position) -> RingWalk.Verdict {
        seen += found.count
        if place.slot != slot.index { place = HTTPKeysPage.Cursor(slot: slot.index, after: nil) }
        for key in found {
            if key.starts(with: page.prefix) {
                // Only now is it known that there is another page.
                guard keys.count < page.limit else {
                    finish(next: place)
                    return .stop
                }
                keys.append(key)
            }
            place = HTTPKeysPage.Cursor(slot: slot.index, after: key)
        }
        guard seen >= Self.seenMax, !next.isAtEnd else { return .goOn }
        finish(next: HTTPKeysPage.Cursor(slot: next.slot, after: next.after))
        return .stop
    }

    private func end(isWhole: Bool) {
        if isWhole { return finish(next: nil) }
        conversation.fail(HTTPFault(failure ?? .unavailable("a slot does not answer")))
    }

    private func finish(next: HTTPKeysPage.Cursor?) {
        conversation.finish(HTTPResponse(.ok, .json, HTTPKeysPage.text(keys, next: next)))
    }
}
