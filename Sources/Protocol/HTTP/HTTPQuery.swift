import TorcBase
import TorcModel
import TorcRequests

/// The parameters of one request, each of which is to be asked for: what nobody asks for is a mistake of the client, and
/// left out it could cost a value its ttl.
struct HTTPQuery {
    private let parameters: [(name: String, value: [UInt8])]
    let layout: DatabaseLayout

    /// - Parameter known: the names that mean something here.
    init(_ target: HTTPTarget, known: [String]) throws(HTTPFault) {
        parameters = target.parameters
        layout = target.layout
        for (index, parameter) in parameters.enumerated() {
            guard known.contains(parameter.name) else {
                let names = known.isEmpty ? "none is taken" : "those taken here: \(known.joined(separator: ", "))"
                throw HTTPFault(.badRequest, "unknown parameter \"\(parameter.name)\"; \(names)")
            }
            guard !parameters[..<index].contains(where: { $0.name == parameter.name }) else {
                throw HTTPFault(.badRequest, "the parameter \(parameter.name) stands there twice")
            }
        }
    }

    subscript(_ name: String) -> [UInt8]? { parameters.first { $0.name == name }?.value }

    func text(_ name: String) -> String? { self[name].map { String(decoding: $0, as: UTF8.self) } }

    func consistency() throws(HTTPFault) -> Consistency {
        guard let name = text("consistency") else { return .quorum }
        guard let level = Consistency(name: name) else {
            throw HTTPFault(.badRequest, "unknown consistency \"\(name)\"; it is one, quorum or all")
        }
        return level
    }

    func database() throws(HTTPFault) -> Database {
        guard let text = text("database") else { return layout.zero }
        guard let number = UInt8(text) else {
            throw HTTPFault(.badRequest, "database must be a whole number from 0 to \(Database.count - 1), not \"\(text)\"")
        }
        return layout.resolve(Database(number: number))
    }

    /// - Parameter standard: how long the value lasts where nothing is said.
    func lifetime(or standard: Write.Lifetime) throws(HTTPFault) -> Write.Lifetime {
        guard let text = self["ttl"] else { return standard }
        guard JSONNumber.isNumber(text.span), let milliseconds = JSONNumber.milliseconds(ofSeconds: text.span) else {
            throw HTTPFault(.badRequest, "ttl must be a positive number of seconds, at most \(Limits.ttlSecondsMax)")
        }
        return .milliseconds(milliseconds)
    }

    func integer<Integer: FixedWidthInteger>(_ name: String, or standard: Integer) throws(HTTPFault) -> Integer {
        guard let text = text(name) else { return standard }
        guard let number = Integer(text) else { throw HTTPFault(.badRequest, "\(name) must be a whole number, not \"\(text)\"") }
        return number
    }

    func flag(_ name: String) throws(HTTPFault) -> Bool {
        switch text(name) {
        case nil, "0", "false": return false
        case "1", "true", "": return true
        case let other?: throw HTTPFault(.badRequest, "\(name) is 1 or 0, not \"\(other)\"")
        }
    }
}
