import TorcConnections
import TorcModel
import TorcProtocol

/// `GET /kv`: a page of the ring's keys.
final class HTTPKeysJob: HTTPJob, SlotAsker {
    /// Where few keys have the prefix a page ends all the same.
    private static let seenMax = 100_000
    /// So many are looked at in one question, where few may have the prefix.
    private static let searchMin = 1_000

    private let page: HTTPKeysPage
    private let exchange: HTTPExchange
    private var walk: RingWalk?
    private var keys: [[UInt8]] = []
    private var seen = 0
    /// All before it has been looked at.
    private var place: HTTPKeysPage.Cursor
    /// The latest answer that brought no keys.
    private var failure: Outcome?
    private weak var conversation: HTTPConversation?

    init(_ page: HTTPKeysPage, _ exchange: HTTPExchange) {
        self.page = page
        self.exchange = exchange
        place = page.cursor
    }

    func begin(_ conversation: HTTPConversation) {
        self.conversation = conversation
        let position = RingWalk.Position(slot: page.cursor.slot, after: page.cursor.after)
        let walk = RingWalk(self, from: position, pageMax: page.prefix.isEmpty ? page.limit : max(page.limit, Self.searchMin))
        walk.onKeys = { [unowned self] in take($1, of: $0, next: $2) }
        walk.onEnd = { [unowned self] fault in end(isWhole: fault == nil) }
        self.walk = walk
        walk.begin()
    }

    func ask(_ operation: Operation, slot: Slot, tag: Int) {
        conversation?.ask(operation, slot, tag: tag)
    }

    func walksOver(_ slot: Slot) -> Bool { true }

    func take(_ outcome: Outcome, of tag: Int) {
        if case .answer = outcome {} else { failure = outcome }
        walk?.take(outcome, of: tag)
    }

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
        conversation?.finish(HTTPResponse(HTTPFault(failure ?? .unavailable("a slot does not answer"))), exchange)
    }

    private func finish(next: HTTPKeysPage.Cursor?) {
        conversation?.finish(HTTPResponse(.ok, .json, HTTPKeysPage.text(keys, next: next)), exchange)
    }
}
