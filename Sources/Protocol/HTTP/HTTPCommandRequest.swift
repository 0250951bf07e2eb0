import TorcModel
import TorcRequests

/// `POST /command`: the body is a command of Redis, as a JSON array of its words.
package struct HTTPCommandRequest: Equatable, Sendable {
    package let words: RESPCommand
    package let database: Database
    package let consistency: Consistency

    init(_ message: HTTPMessage, _ target: HTTPTarget) throws(HTTPFault) {
        guard message.method == "POST" else {
            throw HTTPFault(.methodNotAllowed, "a command is the body of a POST", allowed: "POST, OPTIONS")
        }
        // A condition is never passed over: who sends one relies on it.
        guard message[.ifMatch] == nil, message[.ifNoneMatch] == nil else {
            throw HTTPFault(.badRequest, "a command takes neither If-Match nor If-None-Match")
        }
        let query = try HTTPQuery(target, known: ["database", "consistency", "encoding"])
        guard query.text("encoding") ?? "base64" == "base64" else {
            throw HTTPFault(.badRequest, "encoding is base64 or left out")
        }
        database = try query.database()
        consistency = try query.consistency()
        do throws(JSONFault) {
            words = try RESPCommand(json: message.body, isBase64: query["encoding"] != nil)
        } catch {
            throw HTTPFault(.badRequest, error.message)
        }
    }

    package static func response(to outcome: Outcome) -> HTTPResponse {
        switch outcome.result {
        case .success(let result):
            var object = JSONObject()
            object.add("result", result)
            return HTTPResponse(.ok, .json, object.line)
        case .failure(let fault): return HTTPResponse(HTTPFault(ofCommand: fault))
        case nil: return HTTPResponse(HTTPFault(outcome.ofCommand))
        }
    }
}

extension HTTPFault {
    /// An error of Redis says by its first word what kind it is.
    init(ofCommand fault: JSONFault) {
        switch fault.message.prefix(while: { $0 != " " }) {
        case "WRONGTYPE", "BUSYGROUP": self.init(.conflict, fault.message)
        case "OOM": self.init(.serviceUnavailable, fault.message)
        case "TRYAGAIN": self.init(.serviceUnavailable, fault.message, isPassing: true)
        default: self.init(.badRequest, fault.message)
        }
    }
}
