import TorcProtocol
import TorcRequests

/// What a Sentinel connection has set with CLIENT. Libraries send the same setup to sentinels as to data servers. The port has no
/// keys, so tracking never brings an invalidation.
package struct SentinelClientState {
    package internal(set) var name: [UInt8] = []
    package private(set) var library: [UInt8] = []
    package private(set) var libraryVersion: [UInt8] = []
    package internal(set) var tracking: TrackingMode?
    package internal(set) var muting: Muting = .none
    package private(set) var isNoEvict: Bool = false

    private static let prefixBytesMax: Int = 64 << 10

    /// - Precondition: the subcommand has the right number of arguments.
    /// - Returns: false if it concerns more than this state.
    mutating func answer(_ command: RESPCommand, hasClient: (Int64) -> Bool, _ writer: inout RESPWriter) throws(RedisFault)
        -> Bool
    {
        switch command.slice(1).text.lowercased() {
        case "getname": writer.bulk(name.isEmpty ? nil : name)
        case "getredir": writer.integer(TrackingMode.redirectNumber(of: tracking))
        case "trackinginfo": TrackingMode.writeInformation(of: tracking, isRedirectBroken: false, to: &writer)
        case let subcommand:
            guard try set(subcommand, command, hasClient) else { return false }
            writer.ok()
        }
        return true
    }

    private mutating func set(_ subcommand: String, _ command: RESPCommand, _ hasClient: (Int64) -> Bool) throws(RedisFault)
        -> Bool
    {
        switch subcommand {
        case "setname": name = try RedisSession.checkedName(command[2])
        case "setinfo":
            let attribute: ArraySlice<UInt8> = command.slice(2)
            guard attribute.means("lib-name") || attribute.means("lib-ver") else {
                throw RedisFault("ERR Unrecognized option '", attribute, "'")
            }
            guard let value = try? RedisSession.checkedName(command[3]) else {
                throw RedisFault("ERR ", attribute, " cannot contain spaces, newlines or special characters.")
            }
            if attribute.means("lib-name") { library = value } else { libraryVersion = value }
        case "no-evict", "no-touch":
            guard command.slice(2).means("on") || command.slice(2).means("off") else { throw .syntax }
            if subcommand == "no-evict" { isNoEvict = command.slice(2).means("on") }
        case "reply": try muting.set(command.slice(2))
        case "tracking":
            let mode: TrackingMode? = try TrackingMode.parse(command, after: tracking, hasClient: hasClient)
            guard mode?.prefixes.joined().count ?? 0 <= Self.prefixBytesMax else {
                throw RedisFault("ERR a Sentinel connection may track \(Self.prefixBytesMax) bytes of prefixes at most")
            }
            tracking = mode
        case "caching": try TrackingMode.setCaching(command.slice(2), in: &tracking)
        default: return false
        }
        return true
    }
}
