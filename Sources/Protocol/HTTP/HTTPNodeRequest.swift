import TorcBase
import TorcModel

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
    /// Where a key is, and why it is not elsewhere.
    case explain([UInt8], database: Database = .zero)
    /// What a change would move, or what moves now.
    case plan(RingChange)
    /// How far a node has come that leaves, and the proof.
    case departure(NodeID)
    /// What is in some slots, for a copy of them outside of the ring.
    case slots(HTTPSlotsRequest)
    /// Opens the cut at which a backup reads the slots, or closes the one with that number.
    case cut(closing: UInt64?)
    /// Writes entries as they are in a backup.
    /// - Parameter slot: whose names they have; nil: they are keys of database 0, of any slots.
    case entries(EntryRun, slot: Slot? = nil)
    /// The same for collections that have pages.
    case pages(HTTPPagesRequest)
    /// Drops copies that the node need not have any more.
    case purge
    /// Changes what all nodes go by.
    case settings(SettingsChange)
    /// An operator's command in words, and a question that is answered with JSON.
    case administration(String), inquiry(String)

    package static let entriesPath = "/cluster/entries"

    package var isChange: Bool {
        switch self {
        case .purge, .settings, .administration, .entries, .pages: true
        case .life, .health, .status, .metrics, .ring, .events, .explain, .plan, .inquiry, .departure, .slots, .cut: false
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
        case "/cluster/plan":
            try message.mustRead()
            let known = ["join", "weight", "zone", "leave", "replicas", "when-possible", "slot", "copies"]
            self = .plan(try Self.change(try HTTPQuery(target, known: known)))
        case "/purge":
            guard ["GET", "POST"].contains(message.method) else {
                throw HTTPFault(.methodNotAllowed, "/purge takes GET and POST", allowed: "GET, POST")
            }
            _ = try HTTPQuery(target, known: [])
            self = .purge
        case "/cluster/settings" where message.method == "POST": self = .settings(try Self.parameters(target))
        case "/cluster/settings": self = try Self.reading(.inquiry("PINS"), message, target)
        case "/cluster/move":
            try message.mustPost()
            self = .settings(try Self.pin(try HTTPQuery(target, known: ["slot", "copies"])))
        case "/cluster/replicas":
            try message.mustPost()
            self = .settings(try Self.replicas("copies", try HTTPQuery(target, known: ["copies", "when-possible"])))
        case "/cluster/history":
            try message.mustRead()
            let query = try HTTPQuery(target, known: ["after"])
            self = .inquiry(query["after"] == nil ? "HISTORY" : "QUERY \(try query.integer("after", or: -1))")
        case "/cluster/leave" where message.method == "GET" || message.isHead:
            self = .departure(try HTTPQuery(target, known: ["id"]).node("id"))
        case "/cluster/leave":
            guard message.method == "POST" else {
                throw HTTPFault(
                    .methodNotAllowed, "POST has a node leave, GET says how far it has come", allowed: "GET, HEAD, POST, OPTIONS")
            }
            let query = try HTTPQuery(target, known: ["id", "cancel"])
            self = .administration("LEAVE \(try query.node("id"))" + (try query.flag("cancel") ? " -cancel" : ""))
        case "/cluster/forget":
            try message.mustPost()
            let query = try HTTPQuery(target, known: ["id", "even-if-alive"])
            self = .administration("FORGET \(try query.node("id"))" + (try query.flag("even-if-alive") ? " -even-if-alive" : ""))
        case "/cluster/repair":
            try message.mustPost()
            self = .administration(try Self.repair(try HTTPQuery(target, known: ["accept", "take"])))
        case HTTPSlotsRequest.cutsPath:
            try message.mustPost()
            let number: UInt64 = try HTTPQuery(target, known: ["close"]).integer("close", or: 0)
            self = .cut(closing: number == 0 ? nil : number)
        case HTTPPagesRequest.path, HTTPPagesRequest.idsPath:
            try message.mustPost()
            self = .pages(try HTTPPagesRequest(message, path: path, target))
        case Self.entriesPath:
            try message.mustPost()
            self = try Self.entries(message.body, try HTTPQuery(target, known: ["slot"]))
        default:
            guard path.hasPrefix(HTTPSlotsRequest.path) else { return nil }
            try message.mustRead()
            self = .slots(try HTTPSlotsRequest(String(path.dropFirst(HTTPSlotsRequest.path.count)), target))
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

    private static func change(_ query: HTTPQuery) throws(HTTPFault) -> RingChange {
        let names = ["join", "leave", "replicas", "slot"].filter { query[$0] != nil }
        let details = ["join": ["weight", "zone"], "replicas": ["when-possible"], "slot": ["copies"]]
        let fitting = names.first.flatMap { details[$0] } ?? []
        guard names.count <= 1, details.values.joined().allSatisfy({ query[$0] == nil || fitting.contains($0) }) else {
            throw HTTPFault(
                .badRequest,
                "one of join=ID (weight, zone), leave=ID, replicas=N (when-possible) and slot=N (copies=ID,ID); or none")
        }
        switch names.first {
        case "join":
            return .join(try query.node("join"), weight: try query.integer("weight", or: 1), zone: query.text("zone") ?? "")
        case "leave": return .leave(try query.node("leave"))
        case "replicas": return .settings(try replicas("replicas", query))
        case "slot": return .settings(try pin(query))
        default: return .none
        }
    }

    private static func replicas(_ name: String, _ query: HTTPQuery) throws(HTTPFault) -> SettingsChange {
        let flag = try query.flag("when-possible") ? ["-when-possible"] : []
        return try read(["REPLICAS", "\(try query.integer(name, or: 0))"] + flag)
    }

    /// Those of the ring, or with `database` those of that one.
    private static func parameters(_ target: HTTPTarget) throws(HTTPFault) -> SettingsChange {
        let isOfDatabase: Bool = target.parameters.contains { $0.name == "database" }
        let names: [String] = (isOfDatabase ? Parameter.Name.ofDatabase : Parameter.Name.ofRing).map(\.text)
        let query: HTTPQuery = try HTTPQuery(target, known: ["database"] + names)
        let prefix: String = isOfDatabase ? "db\(try query.database().number)." : ""
        let words: [String] = names.compactMap { name in query.text(name).map { "\(prefix)\(name)=\($0)" } }
        guard !words.isEmpty else { throw HTTPFault(.badRequest, "give at least one of \(names.joined(separator: ", "))") }
        return try read(["RING"] + words)
    }

    private static func pin(_ query: HTTPQuery) throws(HTTPFault) -> SettingsChange {
        let nodes = (query.text("copies") ?? "").split(separator: ",").map(String.init)
        return try read([nodes.isEmpty ? "UNPIN" : "PIN", "\(try query.integer("slot", or: -1))"] + nodes)
    }

    private static func read(_ words: [String]) throws(HTTPFault) -> SettingsChange {
        do throws(BadCommand) {
            if let change = try SettingsChange.read(words) { return change }
        } catch { throw HTTPFault(.badRequest, error.reason) }
        throw HTTPFault(.badRequest, "this is no change of the ring's settings")
    }

    private static func repair(_ query: HTTPQuery) throws(HTTPFault) -> String {
        switch (query.text("accept"), query["take"]) {
        case (nil, nil): return "REPAIR"
        case ("loss", nil): return "REPAIR -accept-loss"
        case ("incomplete", nil): return "REPAIR -accept-incomplete"
        case (nil, _?): return "REPAIR -take \(try query.node("take"))"
        default: throw HTTPFault(.badRequest, "accept is loss or incomplete; take, which stands alone, is a node's id")
        }
    }
}

extension DatabaseLayout {
    var refusalOfOtherLayout: String {
        "an entry is a key of database 0 in another layout than this ring's -db0 \(rawValue): restore it with a current torc"
    }
}

extension HTTPQuery {
    fileprivate func node(_ name: String) throws(HTTPFault) -> NodeID {
        guard let node = text(name).flatMap({ NodeID($0) }) else {
            throw HTTPFault(.badRequest, "\(name) must be the id of a node, as /cluster has it")
        }
        return node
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
