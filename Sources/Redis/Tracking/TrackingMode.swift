import TorcBase
import TorcProtocol
import TorcRequests

/// What a connection has asked for with CLIENT TRACKING and CLIENT CACHING.
package struct TrackingMode: Equatable, Sendable {
    package enum Scope: Sendable {
        /// The keys of every read.
        case reads
        /// Those of reads after CLIENT CACHING YES.
        case optIn
        /// Those of all reads but the ones after CLIENT CACHING NO.
        case optOut
        /// All keys with one of `prefixes`, read or not.
        case broadcast
    }

    package static let prefixesMax: Int = 1_024

    package private(set) var scope: Scope = .reads
    /// The id of the connection that gets the invalidations instead.
    package private(set) var redirect: Int64?
    /// NOLOOP: the connection does not hear of its own writes.
    package private(set) var ignoresOwnWrites: Bool = false
    /// Sorted. None begins with another.
    package private(set) var prefixes: [[UInt8]] = []
    /// True from CLIENT CACHING to the end of the next command or transaction.
    package var isCachingSet: Bool = false

    /// Whether the keys of the next read are to be tracked.
    package var tracksReads: Bool { scope == .reads || scope == .optIn && isCachingSet || scope == .optOut && !isCachingSet }

    /// Parses CLIENT TRACKING. The errors are Redis's.
    /// - Parameter hasClient: whether there is a connection with that id.
    /// - Returns: the mode that follows `present`; nil for OFF.
    package static func parse(
        _ command: RESPCommand, after present: TrackingMode?, hasClient: (Int64) -> Bool
    ) throws(RedisFault) -> TrackingMode? {
        var mode: TrackingMode = TrackingMode()
        var (scopes, prefixes, index): (Set<Scope>, [[UInt8]], Int) = ([], [], 3)
        while index < command.count {
            let option: String = command.slice(index).text.lowercased()
            switch option {
            case "bcast": scopes.insert(.broadcast)
            case "optin": scopes.insert(.optIn)
            case "optout": scopes.insert(.optOut)
            case "noloop": mode.ignoresOwnWrites = true
            case "prefix" where index + 1 < command.count:
                index += 1
                prefixes.append(command[index])
            case "redirect" where index + 1 < command.count:
                index += 1
                guard mode.redirect == nil else { throw RedisFault("ERR A client can only redirect to a single other client") }
                let id: Int64 = try command.integer(index)
                guard hasClient(id) else { throw RedisFault("ERR The client ID you want redirect to does not exist") }
                mode.redirect = id
            default: throw .syntax
            }
            index += 1
        }
        if command.slice(2).means("off") { return nil }
        guard command.slice(2).means("on") else { throw .syntax }
        guard prefixes.isEmpty || scopes.contains(.broadcast) else {
            throw RedisFault("ERR PREFIX option requires BCAST mode to be enabled")
        }
        mode.scope = try scope(among: scopes, after: present?.scope)
        if mode.scope == .broadcast { mode.prefixes = try merge(prefixes, into: present?.prefixes ?? []) }
        return mode
    }

    private static func scope(among scopes: Set<Scope>, after present: Scope?) throws(RedisFault) -> Scope {
        func switching(_ what: String) -> RedisFault {
            RedisFault(
                "ERR You can't switch \(what) before disabling tracking for this client, and then re-enabling it with a "
                    + "different mode.")
        }
        if let present, (present == .broadcast) != scopes.contains(.broadcast) { throw switching("BCAST mode on/off") }
        guard scopes.count <= 1 else {
            throw RedisFault(
                scopes.contains(.broadcast)
                    ? "ERR OPTIN and OPTOUT are not compatible with BCAST"
                    : "ERR You can't specify both OPTIN mode and OPTOUT mode")
        }
        let scope: Scope = scopes.first ?? .reads
        if (scope, present) == (.optIn, .optOut) || (scope, present) == (.optOut, .optIn) { throw switching("OPTIN/OPTOUT mode") }
        return scope
    }

    private static func merge(_ prefixes: [[UInt8]], into present: [[UInt8]]) throws(RedisFault) -> [[UInt8]] {
        guard !prefixes.isEmpty else { return [[]] }
        guard prefixes.count + present.count <= prefixesMax, prefixes.allSatisfy({ $0.count <= Limits.keyBytesMax }) else {
            throw RedisFault("ERR a connection may track \(prefixesMax) prefixes of \(Limits.keyBytesMax) bytes at most")
        }
        for (index, prefix) in prefixes.enumerated() {
            for (others, name) in [(present[...], "an existing"), (prefixes[(index + 1)...], "another provided")] {
                guard let other = others.first(where: { $0.starts(with: prefix) || prefix.starts(with: $0) }) else { continue }
                throw RedisFault(
                    "ERR Prefix '\(prefix[...].text)' overlaps with \(name) prefix '\(other[...].text)'. "
                        + "Prefixes for a single client must not overlap.")
            }
        }
        return (present + prefixes).sorted { $0.lexicographicallyPrecedes($1) }
    }

    /// CLIENT CACHING.
    package static func setCaching(_ word: ArraySlice<UInt8>, in mode: inout TrackingMode?) throws(RedisFault) {
        guard let scope = mode?.scope else {
            throw RedisFault(
                "ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled")
        }
        guard word.means("yes") || word.means("no") else { throw .syntax }
        guard scope == (word.means("yes") ? .optIn : .optOut) else {
            let (answer, option): (String, String) = word.means("yes") ? ("YES", "OPTIN") : ("NO", "OPTOUT")
            throw RedisFault("ERR CLIENT CACHING \(answer) is only valid when tracking is enabled in \(option) mode.")
        }
        mode?.isCachingSet = true
    }

    /// The reply to CLIENT GETREDIR.
    package static func redirectNumber(of mode: TrackingMode?) -> Int64 { mode.map { $0.redirect ?? 0 } ?? -1 }

    /// The reply to CLIENT TRACKINGINFO.
    package static func writeInformation(of mode: TrackingMode?, isRedirectBroken: Bool, to writer: inout RESPWriter) {
        let flags: [String] = (mode?.flags ?? ["off"]) + (isRedirectBroken ? ["broken_redirect"] : [])
        writer.map(3)
        writer.bulk("flags")
        writer.set(flags.count)
        for flag in flags { writer.bulk(flag) }
        writer.bulk("redirect")
        writer.integer(redirectNumber(of: mode))
        writer.bulk("prefixes")
        writer.bulks(mode?.prefixes ?? [])
    }

    private var flags: [String] {
        let ofScope: [String] =
            switch scope {
            case .reads: []
            case .optIn: isCachingSet ? ["optin", "caching-yes"] : ["optin"]
            case .optOut: isCachingSet ? ["optout", "caching-no"] : ["optout"]
            case .broadcast: ["bcast"]
            }
        return ["on"] + ofScope + (ignoresOwnWrites ? ["noloop"] : [])
    }
}
