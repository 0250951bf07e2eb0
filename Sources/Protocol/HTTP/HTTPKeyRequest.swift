import TorcBase
import TorcModel
import TorcRequests

/// A request that is about one key, and the form of its answer.
package struct HTTPKeyRequest: Equatable, Sendable {
    enum AnswerForm: Equatable, Sendable {
        /// The value, if it is one that the client wants.
        case value(ifMatch: ETag.List?, ifNoneMatch: ETag.List?)
        /// Nothing but how it ended.
        case status
        /// The same, in words: for the plain forms.
        case words
        /// What a number came to, or how long a value is.
        case result
    }

    package let key: [UInt8]
    package private(set) var operation: Operation
    package let consistency: Consistency
    /// Whether a node that does not lead the key is to name the one that does.
    package let redirects: Bool
    package private(set) var database = Database.zero
    let form: AnswerForm
    /// What the client has seen; nil: it did not say.
    package private(set) var seen: SeenVersions?

    /// Whether it asks for the value, whatever that is.
    package var isPlainGet: Bool {
        operation == .get && consistency == .quorum && !redirects && seen == nil && database == .zero
            && form == .value(ifMatch: nil, ifNoneMatch: nil)
    }
}

extension HTTPKeyRequest {
    package var slot: Slot { database.slot(of: key) }
    /// Of its key in the slot.
    package var name: [UInt8] { database.name(of: key) }

    /// What its slot is asked.
    package func question(in slot: Slot) -> Operation { operation.question(about: name, of: database, in: slot, seen: seen) }

    /// The write to send next if this one conflicted with a state that the client's precondition allows, otherwise nil.
    package func nextAttempt(after outcome: Outcome, under precondition: HTTPPrecondition) -> HTTPKeyRequest? {
        guard case .conflict(let present) = outcome, case .write(let write) = operation,
            precondition.allows(present.version)
        else { return nil }
        var next = self
        next.operation = .write(Write(write.action, if: present.version.map { .version($0) } ?? .absent, for: write.lifetime))
        return next
    }

    static let parameters = ["ttl", "consistency", "redirect", "database"]
    static let methods = "GET, HEAD, PUT, POST, DELETE, OPTIONS"

    /// `/kv/{key}`.
    init(_ message: HTTPMessage, key path: ArraySlice<UInt8>, _ target: HTTPTarget) throws(HTTPFault) {
        // Browsers and others take such parts out of a path before they send it.
        guard
            !path.split(separator: UInt8(ascii: "/")).contains(where: {
                $0.elementsEqual(".".utf8) || $0.elementsEqual("..".utf8)
            })
        else { throw HTTPFault(.badRequest, "a path with . or .. in it names no key; /get?key= takes any") }
        guard let key = PercentText.decode(path) else { throw .badEscape }
        let query: HTTPQuery
        let operation: Operation
        let form: AnswerForm
        switch message.method {
        case "GET", "HEAD":
            query = try HTTPQuery(target, known: ["consistency", "redirect", "database"])
            operation = .get
            form = .value(
                ifMatch: message[.ifMatch].map(ETag.List.init), ifNoneMatch: message[.ifNoneMatch].map(ETag.List.init))
        case "PUT":
            guard message[.contentRange] == nil else {
                throw HTTPFault(.badRequest, "a value is put as a whole: without Content-Range, and with all of it")
            }
            query = try HTTPQuery(target, known: Self.parameters)
            let write = Write(.set(message.body), if: message.condition, for: try query.lifetime(or: .forever))
            operation = write.condition == .any ? Self.put(write, key) : .write(write)
            form = .status
        case "DELETE":
            query = try HTTPQuery(target, known: ["consistency", "redirect", "database"])
            let condition = message.condition
            operation = .write(Write(.delete, if: condition == .any ? .present : condition, for: .forever))
            form = .status
        case "POST":
            query = try HTTPQuery(target, known: Self.parameters + ["op", "by"])
            operation = .write(
                Write(try Self.action(query, message.body), if: message.condition, for: try query.lifetime(or: .kept)))
            form = .result
        default: throw HTTPFault(.methodNotAllowed, "a key takes \(Self.methods)", allowed: Self.methods)
        }
        try self.init(key: key, operation, query, form, message)
    }

    /// The write, and before it one that changes nothing and takes effect where there is a value: a client is to know whether
    /// it made the key.
    private static func put(_ write: Write, _ key: [UInt8]) -> Operation {
        let probe = Write(.overwrite(offset: 0, []), if: .present, for: .kept)
        return .batch([KeyedWrite(key: key, write: probe, isRequired: false), KeyedWrite(key: key, write: write)])
    }

    private static func action(_ query: HTTPQuery, _ body: [UInt8]) throws(HTTPFault) -> Write.Action {
        switch query.text("op") {
        case "incr": return .add(try query.integer("by", or: 1))
        case "append" where query["by"] == nil: return .append(body)
        case "append": throw HTTPFault(.badRequest, "op=append takes no by: what is put behind the value is the body")
        default: throw HTTPFault(.badRequest, "POST to a key needs op=incr, perhaps with by, or op=append; PUT gives it a value")
        }
    }

    /// `/get`, `/set` and `/delete`.
    init(plain name: String, _ message: HTTPMessage, _ target: HTTPTarget) throws(HTTPFault) {
        guard ["GET", "HEAD", "POST"].contains(message.method), name == "get" || !message.isHead else {
            throw HTTPFault(.methodNotAllowed, "/\(name) takes GET and POST", allowed: "GET, POST")
        }
        let query = try HTTPQuery(
            target, known: ["key", "consistency", "redirect", "database"] + (name == "set" ? ["value", "ttl"] : []))
        guard let key = query["key"] else { throw HTTPFault(.badRequest, "/\(name) needs a key: /\(name)?key=NAME") }
        switch name {
        case "get": try self.init(key: key, .get, query, .value(ifMatch: nil, ifNoneMatch: nil), message)
        case "set":
            guard let value = query["value"] ?? (message.method == "POST" ? message.body : nil) else {
                throw HTTPFault(.badRequest, "/set needs a value: /set?key=NAME&value=TEXT")
            }
            try self.init(
                key: key, .write(Write(.set(value), if: message.condition, for: try query.lifetime(or: .forever))), query,
                .words, message)
        default:
            try self.init(key: key, .write(Write(.delete, if: message.condition, for: .forever)), query, .words, message)
        }
    }

    private init(
        key: [UInt8], _ operation: Operation, _ query: HTTPQuery, _ form: AnswerForm, _ message: HTTPMessage
    ) throws(HTTPFault) {
        guard !key.isEmpty else { throw HTTPFault(.badRequest, "a key has at least one byte") }
        guard key.count <= Limits.keyBytesMax else {
            throw HTTPFault(.uriTooLong, "key is over the limit of \(Limits.keyBytesMax) bytes")
        }
        self.init(
            key: key, operation: operation, consistency: try query.consistency(), redirects: try query.flag("redirect"),
            database: try query.database(), form: form)
        guard let text = message[.seen] else { return }
        seen = SeenVersions(text: Array(text.utf8))
        guard seen != nil else { throw HTTPFault(.badRequest, "Torc-Seen must be as the last answer gave it, or empty") }
    }
}

extension HTTPMessage {
    fileprivate var condition: Expectation { HTTPPrecondition(self).firstExpectation }
}
