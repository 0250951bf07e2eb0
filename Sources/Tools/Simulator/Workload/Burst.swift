import TorcCluster
import TorcInterface
import TorcModel

/// Requests that a client sent to one node without waiting for answers: appends and reads of one list, by turns. Lists
/// only grow.
struct Burst {
    let client: Int
    let ledger: Int
    private let tokens: [UInt64]
    private var order: ConnectionOrder = ConnectionOrder()
    private var sentCount: Int = 0
    private var hasEnded: [Bool]
    /// How long the list was, as each answer says.
    private var lengths: [Int?]
    private var pieces: [Int]
    private(set) var missing: Int

    /// - Parameter pieces: of each request how many bytes it appends; 0: it reads.
    init(client: Int, ledger: Int, tokens: [UInt64], pieces: [Int]) {
        self.client = client
        self.ledger = ledger
        (self.tokens, hasEnded) = (tokens, Array(repeating: false, count: tokens.count))
        self.pieces = pieces
        lengths = Array(repeating: nil, count: pieces.count)
        missing = pieces.count
    }

    /// - Returns: the tokens of the requests that may be sent now.
    mutating func takeAdmitted(in slot: Slot) -> ArraySlice<UInt64> {
        let first: Int = sentCount
        while sentCount < tokens.count {
            let open: Range<UInt64> = UInt64(hasEnded[..<sentCount].firstIndex(of: false) ?? sentCount)..<UInt64(sentCount)
            let request: ConnectionOrder.Request = ConnectionOrder.Request(isWrite: pieces[sentCount] > 0, in: slot)
            guard order.admits(request, behind: open) else { break }
            order.note(request, behind: open)
            sentCount += 1
        }
        return tokens[first..<sentCount]
    }

    mutating func end(_ place: Int, length: Int?) {
        hasEnded[place] = true
        lengths[place] = length
        missing -= 1
    }

    /// - Returns: what is wrong; nil: nothing.
    func problem() -> String? {
        var most = -1
        for (place, length) in lengths.enumerated() {
            guard let length else { continue }
            let isAppend = pieces[place] > 0
            guard isAppend ? length - pieces[place] >= most : length >= most else {
                return "request \(place) of \(pieces.count) found less than one before it left: \(words)"
            }
            guard isAppend else { continue }
            most = length
            let seenBefore = zip(lengths, pieces).prefix(place).compactMap { $1 == 0 ? $0 : nil }.max() ?? 0
            guard seenBefore <= length - pieces[place] else {
                return "a read shows what was sent behind it, by request \(place): \(words)"
            }
        }
        return nil
    }

    private var words: String {
        zip(pieces, lengths).map { "\($0 > 0 ? "append" : "get") \($1.map(String.init) ?? "?")" }.joined(separator: ", ")
    }
}
