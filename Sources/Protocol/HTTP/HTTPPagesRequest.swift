import TorcBase
import TorcModel
import TorcRequests

/// How collections with pages come into a ring from outside (docs/design/backup.md): ids are reserved, pages written under them, then the heads.
///
/// A reservation is an entry of `Space.garbage` with the time at which it ends. Invariants, however late or often a request arrives:
/// - an id is reserved once, when it is made; so no collection that has its head ever becomes garbage by a request of these;
/// - pages and heads are written only in one step with a look at their reservation, and the head ends it.
package struct HTTPPagesRequest: Equatable, Sendable {
    package enum Step: Equatable, Sendable {
        case reserve(count: Int)
        case write([Part])
    }

    /// What a request has of one collection; with nothing it renews the reservation.
    package struct Part: Equatable, Sendable {
        package let id: CollectionID
        package var pages: [KeyedWrite] = []
        package var head: KeyedWrite?
        /// Whether that is the head of a paged string.
        package var isString: Bool = false
    }

    package static let idsPath = "/cluster/ids"
    package static let path = "/cluster/pages"
    /// Ids or entries of one request.
    package static let countMax = 1_024
    package static let standardLease: UInt64 = 600_000

    package let slot: Slot
    package let step: Step
    /// For how many milliseconds its ids are reserved from now on.
    package let lease: UInt64

    init(_ message: HTTPMessage, path: String, _ target: HTTPTarget) throws(HTTPFault) {
        let query = try HTTPQuery(target, known: ["slot", "ttl"] + (path == Self.idsPath ? ["count"] : []))
        guard let slot = Slot(try query.integer("slot", or: -1) as Int) else {
            throw HTTPFault(.badRequest, "slot must be from 0 to \(Slot.count - 1)")
        }
        self.slot = slot
        lease = if case .milliseconds(let given) = try query.lifetime(or: .kept) { given } else { Self.standardLease }
        let count = try query.integer("count", or: 1)
        guard (1...Self.countMax).contains(count) else { throw HTTPFault(.badRequest, "count is from 1 to \(Self.countMax)") }
        step = path == Self.idsPath ? .reserve(count: count) : .write(try Self.parts(of: message.body, in: slot, target.layout))
    }

    private static func parts(of body: [UInt8], in slot: Slot, _ layout: DatabaseLayout) throws(HTTPFault) -> [Part] {
        var reader = ByteReader(body)
        guard let run = try? reader.read() as EntryRun, reader.isAtEnd, run.count <= countMax else {
            throw HTTPFault(.badRequest, "the body is no list of up to \(countMax) entries as a backup has them")
        }
        var parts: [Part] = []
        var places: [CollectionID: Int] = [:]
        for item in run.entries {
            guard let id = owner(of: item, in: slot) else {
                throw HTTPFault(.badRequest, "an entry is no page, no head with pages and no reservation of slot \(slot)")
            }
            guard layout.admits(item.key, in: slot) else { throw HTTPFault(.badRequest, layout.refusalOfOtherLayout) }
            let place = places[id] ?? parts.count
            if places.updateValue(place, forKey: id) == nil { parts.append(Part(id: id)) }
            guard parts[place].head == nil else { throw HTTPFault(.badRequest, "nothing of a collection comes behind its head") }
            let lifetime: Write.Lifetime = item.entry.expiry.map { .until($0) } ?? .forever
            switch Space(of: item.key, in: slot) {
            case .garbage: break
            case .pages: parts[place].pages.append(KeyedWrite(key: item.key, write: Write(.set(item.entry.value), for: .forever)))
            default:
                parts[place].head = KeyedWrite(key: item.key, write: Write(.set(item.entry.content), for: lifetime))
                parts[place].isString = item.entry.content.head?.kind == .string
            }
        }
        return parts
    }

    /// Nil: the entry is none of those that are taken here.
    private static func owner(of item: KeyedEntry, in slot: Slot) -> CollectionID? {
        guard slot.mayHold(item.key), item.entry.value.count <= Limits.valueBytesMax else { return nil }
        let named = item.key.withUnsafeBytes(CollectionID.init(ofName:))
        switch Space(of: item.key, in: slot) {
        case .pages:
            return item.key.count == CollectionID.pageNameBytes && !item.entry.isCollection && item.entry.expiry == nil
                ? named : nil
        case .garbage: return item.key.count == Space.prefixBytes + CollectionID.bytes ? named : nil
        default: return item.key.withUnsafeBytes { SlotPiece.head(item.entry.content, under: $0, in: slot) }?.id
        }
    }

    // MARK: Writes

    /// Reserves an id, or goes on doing so.
    package func reserving(_ id: CollectionID, if condition: Expectation, at now: Timestamp) -> KeyedWrite {
        var end = ByteWriter()
        end.write(Timestamp(milliseconds: now.milliseconds + lease))
        return KeyedWrite(key: id.name(in: .garbage, of: slot), write: Write(.set(end.bytes), if: condition, for: .forever))
    }

    /// - Parameter reservation: its value, as it was just read.
    package func batch(of part: Part, reservation: [UInt8], at now: Timestamp) -> [KeyedWrite] {
        let renewal = reserving(part.id, if: .value(reservation), at: now)
        guard let head = part.head else { return [renewal] + part.pages }
        return [KeyedWrite(key: renewal.key, write: Write(.delete, if: .value(reservation), for: .forever))] + part.pages + [head]
    }
}
