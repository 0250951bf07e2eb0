import TorcAdmin
import TorcBase
import TorcModel
import TorcRequests

/// What is asked of a node, and of its ring.
package enum HTTPNodeRequest: Equatable, Sendable {
    /// Whether the process answers; whether the node serves its keys.
    case life, health
    /// How the ring is: STATUS.
    case status
    /// What it measures, for Prometheus.
    case metrics
    /// Who holds which slots.
    case ring
    /// The ring as it changes, until the client has seen enough.
    case events
    /// One of the dashboard's reports.
    case insight(InsightRequest)
    /// Where a key is, and why it is not elsewhere.
    case explain([UInt8], database: Database = .zero)
    /// What is in some slots, for a copy of them outside of the ring.
    case slots(HTTPSlotsRequest)
    /// Opens the cut at which a backup reads the slots, or closes the one with that number.
    case cut(closing: UInt64?)
    /// Writes entries as they are in a backup.
    /// - Parameter slot: whose names they have; nil: they are keys of database 0, of any slots.
    case entries(EntryRun, slot: Slot? = nil)
    /// The same for collections that have pages.
    case pages(HTTPPagesRequest)
    /// Says that a backup or the archive holds the ring as it was at that time, and how many gaps the archive has.
    case note(RingNote, Timestamp, gaps: Int = 0)
    /// The histories that the shards belong to.
    case lineages
    /// Reads the change feed.
    case feed(FeedRequest)
    case standby(HTTPStandbyRequest)
    case admin(AdminOperation)

    package static let entriesPath = "/cluster/entries"
    package static let feedPath: String = "/cluster/feed"
    package static let lineagesPath: String = "/cluster/lineages"
    package static let backupsPath: String = "/cluster/backups"

    /// True if it keeps the nodes working after the request, which the page of another site must not cause.
    var isWatching: Bool { if case .insight = self { true } else { self == .events } }

    package var isChange: Bool {
        switch self {
        case .admin(.repair), .entries, .pages, .note, .standby: true
        case .admin(let operation): operation.effect == .write
        case .life, .health, .status, .metrics, .ring, .events, .insight, .explain, .slots, .cut, .feed, .lineages: false
        }
    }
}

extension HTTPNodeRequest {
    /// Nil: there is no such path.
    init?(_ message: HTTPMessage, path: String, _ target: HTTPTarget) throws(HTTPFault) {
        switch path {
        case "/livez": self = try Self.reading(.life, message, target)
        case "/healthz": self = try Self.reading(.health, message, target)
        case "/metrics": self = try Self.reading(.metrics, message, target)
        case "/cluster": self = try Self.reading(.status, message, target)
        case "/cluster/ring": self = try Self.reading(.ring, message, target)
        case "/cluster/events": self = try Self.reading(.events, message, target)
        case "/cluster/explain":
            try message.mustRead()
            let query = try HTTPQuery(target, known: ["key", "database"])
            guard let key = query["key"], (1...Limits.keyBytesMax).contains(key.count) else {
                throw HTTPFault(.badRequest, "/cluster/explain needs a key: /cluster/explain?key=NAME")
            }
            self = .explain(key, database: try query.database())
        case HTTPSlotsRequest.cutsPath:
            try message.mustPost()
            let number: UInt64 = try HTTPQuery(target, known: ["close"]).integer("close", or: 0)
            self = .cut(closing: number == 0 ? nil : number)
        case HTTPPagesRequest.path, HTTPPagesRequest.idsPath:
            try message.mustPost()
            self = .pages(try HTTPPagesRequest(message, path: path, target))
        case Self.lineagesPath: self = try Self.reading(.lineages, message, target)
        case Self.feedPath:
            try message.mustPost()
            var reader: ByteReader = ByteReader(message.body)
            guard let request: FeedRequest = try? reader.read(), reader.isAtEnd else {
                throw HTTPFault(.badRequest, "the body is no list of positions in the feed")
            }
            self = .feed(request)
        case Self.backupsPath:
            try message.mustPost()
            let query: HTTPQuery = try HTTPQuery(target, known: ["time_ms", "archive", "gaps"])
            let time: UInt64 = try query.integer("time_ms", or: 0)
            guard time > 0 else { throw HTTPFault(.badRequest, "time_ms must be the backup's time, in milliseconds since 1970") }
            let gaps: UInt16 = try query.integer("gaps", or: 0)
            self = .note(try query.flag("archive") ? .archive : .backup, Timestamp(milliseconds: time), gaps: Int(gaps))
        case _ where path.hasPrefix(HTTPStandbyRequest.statePath):
            guard let request = try HTTPStandbyRequest(message, path: path) else { return nil }
            self = .standby(request)
        case Self.entriesPath:
            try message.mustPost()
            self = try Self.entries(message.body, try HTTPQuery(target, known: ["slot"]))
        case _ where path.hasPrefix(HTTPSlotsRequest.path):
            try message.mustRead()
            self = .slots(try HTTPSlotsRequest(String(path.dropFirst(HTTPSlotsRequest.path.count)), target))
        default:
            if let insight = InsightRequest(rawValue: path) {
                self = try Self.reading(.insight(insight), message, target)
                return
            }
            guard let operation = try AdminOperation(message, path: path, target) else { return nil }
            self = .admin(operation)
        }
    }

    private static func entries(_ body: [UInt8], _ query: HTTPQuery) throws(HTTPFault) -> HTTPNodeRequest {
        let slot = Slot(try query.integer("slot", or: -1) as Int)
        guard slot != nil || query["slot"] == nil else {
            throw HTTPFault(.badRequest, "slot must be from 0 to \(Slot.count - 1)")
        }
        var reader = ByteReader(body)
        guard let run = try? reader.read() as EntryRun, reader.isAtEnd else {
            throw HTTPFault(.badRequest, "the body is no list of entries as a backup has them")
        }
        var objection: String?
        run.forEach { entry in
            if let slot, !SlotPiece.carries(entry.key, in: slot) || !slot.mayHold(Array(entry.key)) {
                objection = "an entry is none that a backup has of slot \(slot)"
            } else if let slot, !query.layout.admits(Array(entry.key), in: slot) {
                objection = query.layout.refusalOfOtherLayout
            } else if slot == nil && entry.key.count > Limits.keyBytesMax || entry.value.count > Limits.valueBytesMax {
                objection = "a key or a value is over its limit"
            } else if let slot, Space(of: entry.key, in: slot) == .pages {
                objection = "pages are written by \(HTTPPagesRequest.path)"
            } else if entry.isCollection {
                let head = SlotPiece.head(entry.content, under: entry.key, in: slot ?? Slot(key: entry.key))
                if head == nil { objection = "an entry that says it is a collection is none" }
                if head?.id != nil { objection = "a collection with pages is written by \(HTTPPagesRequest.path)" }
            }
        }
        if let objection { throw HTTPFault(.badRequest, objection) }
        return .entries(run, slot: slot)
    }

    private static func reading(
        _ request: Self, _ message: HTTPMessage, _ target: HTTPTarget
    ) throws(HTTPFault) -> HTTPNodeRequest {
        try message.mustRead()
        _ = try HTTPQuery(target, known: [])
        return request
    }
}

extension DatabaseLayout {
    var refusalOfOtherLayout: String {
        "an entry is a key of database 0 in another layout than this ring's -db0 \(rawValue): restore it with a current torc"
    }
}

extension HTTPMessage {
    package var isHealthCheck: Bool { (try? HTTPTarget(target))?.path.elementsEqual("/healthz".utf8) ?? false }

    func mustRead() throws(HTTPFault) {
        guard method == "GET" || isHead else {
            throw HTTPFault(.methodNotAllowed, "this can be read only: GET", allowed: "GET, HEAD, OPTIONS")
        }
    }

    func mustPost() throws(HTTPFault) {
        guard method == "POST" else {
            throw HTTPFault(.methodNotAllowed, "this changes the ring: POST", allowed: "POST, OPTIONS")
        }
    }
}
