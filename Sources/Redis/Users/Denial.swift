import TorcBase
import TorcRequests

/// Why a client may not do something, and the words that Redis has for that in each place.
package struct Denial: Error, Equatable, Sendable {
    /// Of several selectors that one's is told which came furthest. The numbers are on the wire: do not change them.
    package enum Reason: UInt8, Sendable {
        case command = 1, key = 2, channel = 3
        /// BY or GET, without the right to read all keys.
        case sortOption = 4
        case notLoggedIn = 5
        /// The node does not know the ring's users yet.
        case tooEarly = 6
        case wrongPassword = 7
        case tooManyLogins = 8
        /// From another machine, while the default user has no password.
        case stranger = 9
        /// A write on the read-only port.
        case readOnly = 10
        case database = 11

        /// How far a selector's checks came. The database is checked first.
        var rank: UInt8 { self == .database ? 0 : rawValue }
    }

    private static let earlyText = "this node is in no ring yet"

    package let reason: Reason
    /// The command, key, channel or option.
    package let object: [UInt8]
    /// Whose command is denied.
    private let user: [UInt8]

    package init(_ reason: Reason, _ object: some Sequence<UInt8> = [UInt8](), user: [UInt8] = []) {
        self.user = user
        self.reason = reason
        self.object = Array(object.prefix(Limits.formerKeyBytesMax))
    }

    /// As ACL LOG calls the reason; nil: it is not logged.
    var kind: String? {
        switch reason {
        case .command: "command"
        case .key: "key"
        case .channel: "channel"
        case .database: "database"
        case .wrongPassword: "auth"
        case .sortOption, .notLoggedIn, .tooEarly, .tooManyLogins, .stranger, .readOnly: nil
        }
    }

    package var isLogged: Bool { kind != nil }

    package var fault: RedisFault {
        switch reason {
        case .command: RedisFault(bytes: Array("NOPERM ".utf8) + (explanation(for: user) ?? []))
        case .key: RedisFault("NOPERM No permissions to access a key")
        case .channel: RedisFault("NOPERM No permissions to access a channel")
        case .sortOption: RedisFault("ERR ", object[...], " option of SORT denied due to insufficient ACL permissions.")
        case .database: RedisFault("NOPERM No permissions to access database")
        case .notLoggedIn: RedisFault("NOAUTH Authentication required.")
        case .stranger:
            RedisFault("NOAUTH the default user has no password, so he is served on the node's machine only: see -password-file")
        case .readOnly: RedisFault("READONLY You can't write against a read only replica.")
        case .tooEarly: RedisFault(Outcome.unavailable(Self.earlyText))
        case .wrongPassword: RedisFault("WRONGPASS invalid username-password pair or user is disabled.")
        case .tooManyLogins: RedisFault("TRYAGAIN too many logins wait at this node; the password was not looked at")
        }
    }

    /// For JSON and HTTP, whose clients try another node when one is unavailable.
    package var text: String { reason == .tooEarly ? "unavailable: " + Self.earlyText : fault.bytes[...].text }

    package var faultInScript: RedisFault {
        switch reason {
        case .command, .key, .channel, .database:
            return RedisFault(bytes: Array("ERR ACL failure in script: ".utf8) + fault.message)
        default: return fault
        }
    }

    var faultOfQueued: RedisFault {
        let what =
            switch reason {
            case .command: "execute the command or subcommand"
            case .channel: "access one of the channels used as arguments"
            default: "touch the specified keys"
            }
        return RedisFault(
            "NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC call. "
                + "This command is no longer allowed for the following reason: no permission to \(what)")
    }

    /// The text of ACL DRYRUN, or nil if only running the command shows the denial.
    func explanation(for user: [UInt8]) -> [UInt8]? {
        guard let kind else { return nil }
        let subject: [UInt8] = user.isEmpty ? Array("This user".utf8) : Array("User ".utf8) + user
        if reason == .database { return subject + Array(" has no permissions to access database ".utf8) + object }
        let verb: String = reason == .command ? "run" : "access"
        return subject + RedisFault(" has no permissions to \(verb) the '", object[...], "' \(kind)", upTo: object.count).bytes
    }

    // MARK: From a script to its coordinator

    package var bytes: [UInt8] { [reason.rawValue] + object }

    package init?(bytes: ArraySlice<UInt8>) {
        guard let reason = bytes.first.flatMap(Reason.init) else { return nil }
        self.init(reason, bytes.dropFirst())
    }
}
