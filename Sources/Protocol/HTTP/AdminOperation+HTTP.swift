import TorcAdmin
import TorcModel

/// The HTTP routes of admin operations (docs/reference/admin-api.md).
extension AdminOperation {
    /// Nil if no operation has that path.
    init?(_ message: HTTPMessage, path: String, _ target: HTTPTarget) throws(HTTPFault) {
        switch path {
        case "/cluster/plan":
            try message.mustRead()
            let known = ["join", "weight", "zone", "leave", "replicas", "when-possible", "slot", "copies"]
            self = .plan(try Self.ringChange(try HTTPQuery(target, known: known)))
        case "/purge":
            guard ["GET", "POST"].contains(message.method) else {
                throw HTTPFault(.methodNotAllowed, "/purge takes GET and POST", allowed: "GET, POST")
            }
            _ = try HTTPQuery(target, known: [])
            self = .purge
        case "/cluster/settings" where message.method == "POST": self = .change(try Self.parameters(target))
        case "/cluster/settings":
            try message.mustRead()
            _ = try HTTPQuery(target, known: [])
            self = .settings(.all)
        case "/cluster/move":
            try message.mustPost()
            self = .change(try Self.pin(try HTTPQuery(target, known: ["slot", "copies"])))
        case "/cluster/drain":
            try message.mustPost()
            let query: HTTPQuery = try HTTPQuery(target, known: ["id", "cancel"])
            self = .change(.drain(try query.node("id"), isDrained: try !query.flag("cancel")))
        case "/cluster/replicas":
            try message.mustPost()
            self = .change(try Self.replicas("copies", try HTTPQuery(target, known: ["copies", "when-possible"])))
        case "/cluster/history":
            try message.mustRead()
            let query = try HTTPQuery(target, known: ["after"])
            self = query["after"] == nil ? .history : .query(try query.integer("after", or: -1))
        case "/cluster/leave" where message.method == "GET" || message.isHead:
            self = .departure(try HTTPQuery(target, known: ["id"]).node("id"))
        case "/cluster/leave":
            guard message.method == "POST" else {
                throw HTTPFault(
                    .methodNotAllowed, "POST has a node leave, GET says how far it has come", allowed: "GET, HEAD, POST, OPTIONS")
            }
            let query = try HTTPQuery(target, known: ["id", "cancel"])
            self = .leave(try query.node("id"), isCancelled: try query.flag("cancel"))
        case "/cluster/forget":
            try message.mustPost()
            let query = try HTTPQuery(target, known: ["id", "even-if-alive"])
            self = .forget(id: try query.node("id").text, evenIfAlive: try query.flag("even-if-alive"))
        case "/cluster/repair":
            try message.mustPost()
            self = .repair(try Self.repairMode(try HTTPQuery(target, known: ["accept", "take"])))
        default: return nil
        }
    }

    private static func ringChange(_ query: HTTPQuery) throws(HTTPFault) -> RingChange {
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
        let names: [String] =
            isOfDatabase
            ? Parameter.Name.ofDatabase.map(\.text) : Parameter.Name.ofRing.map(\.text) + ["sharding", LeaderRules.zoneSetting]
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

    private static func repairMode(_ query: HTTPQuery) throws(HTTPFault) -> RepairWord {
        switch (query.text("accept"), query["take"]) {
        case (nil, nil): return .ask
        case ("loss", nil): return .acceptLoss
        case ("incomplete", nil): return .acceptIncomplete
        case (nil, _?): return .take(try query.node("take"))
        default: throw HTTPFault(.badRequest, "accept is loss or incomplete; take, which stands alone, is a node's id")
        }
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
