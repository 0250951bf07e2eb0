import TorcConnections
import TorcProtocol
import TorcRedis

/// The routes that explain a ring's load and its data. The raw value is the path.
package enum InsightRequest: String, CaseIterable {
    case day = "/cluster/timeline"
    case hour = "/cluster/timeline/hour"
    case slowCommands = "/cluster/slow-commands"
    case hotKeys = "/cluster/hot-keys"
    case largestKeys = "/cluster/largest-keys"

    /// Calls `take` once with the JSON of the answer, possibly at once.
    package typealias Handler = (InsightRequest, KeyVisibility, _ take: @escaping ([UInt8]) -> Void) -> Void

    /// These routes follow the rules of the event stream: GET only, no parameters, the permission for `cluster|info`, and no
    /// requests from the pages of other sites, which could otherwise keep the nodes sampling.
    /// - Returns: the route, and the message as one for the event stream, to check those rules on. Nil for any other path.
    static func match(_ message: HTTPMessage) -> (request: InsightRequest, standIn: HTTPMessage)? {
        let path: ArraySlice<UInt8> = message.target.prefix { $0 != UInt8(ascii: "?") }
        guard let request = allCases.first(where: { path.suffix($0.rawValue.utf8.count).elementsEqual($0.rawValue.utf8) })
        else { return nil }
        var standIn: HTTPMessage = message
        standIn.target.replaceSubrange((path.count - request.rawValue.utf8.count)..<path.count, with: "/cluster/events".utf8)
        return (request, standIn)
    }

    /// The permissions that it needs beside those of the event stream.
    var demands: [Demand] {
        switch self {
        case .day, .hour: []
        case .slowCommands: [Demand("slowlog", Array("get".utf8))]
        case .hotKeys, .largestKeys: [Demand("scan")]
        }
    }
}
