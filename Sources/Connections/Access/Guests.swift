/// The unauthenticated connections, by index, and their limits.
package struct Guests {
    private struct Guest {
        /// In the loop's time.
        var since: UInt64
        var unreadBytes = 0
    }

    /// The limit on an incomplete request.
    package static let requestBytesMax = 16 * 1024
    /// In milliseconds.
    package static let stayMax: UInt64 = 10_000
    /// The limit on the unread replies of all these connections together.
    private static let unreadBytesMax = 8 * 1024 * 1024

    private var guests: [Int: Guest] = [:]
    private var unreadBytes = 0

    package var isEmpty: Bool { guests.isEmpty }

    /// A connection that is already listed keeps its deadline.
    package mutating func add(_ place: Int, at now: UInt64) {
        if guests[place] == nil { guests[place] = Guest(since: now) }
    }

    package mutating func renew(_ place: Int, at now: UInt64) { guests[place]?.since = now }

    package mutating func remove(_ place: Int) { unreadBytes -= guests.removeValue(forKey: place)?.unreadBytes ?? 0 }

    /// - Returns: false if this exceeds the limit.
    package mutating func note(unread bytes: Int, at place: Int) -> Bool {
        guard let before = guests[place]?.unreadBytes else { return true }
        guests[place]?.unreadBytes = bytes
        unreadBytes += bytes - before
        return bytes <= before || unreadBytes <= Self.unreadBytesMax
    }

    package var oldest: Int? { guests.min { $0.value.since < $1.value.since }?.key }

    func overdue(at now: UInt64) -> [Int] { guests.filter { now >= $0.value.since + Self.stayMax }.map(\.key) }
}
