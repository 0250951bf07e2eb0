import TorcAdmin
import TorcBackups
import TorcConsole
import TorcFollowing
import TorcMigration
import TorcRequests
import TorcRestart
import TorcSetup
import TorcSnapshot

/// What a user asks for, on the command line or in the REPL.
enum Command: Equatable {
    /// - Parameter showsVersion: prints the version in front of the value.
    case get(key: [UInt8], showsVersion: Bool)
    case write(key: [UInt8], Write)
    case setAll([KeyedWrite])
    /// Of Redis: those on collections, above all.
    case redis(RESPCommand)
    case status(StatusQuestion)
    case admin(AdminOperation)
    case databases
    case hotKeys
    case watch
    case doctor(DoctorCommand)
    case support(SupportCommand)
    case restart(RestartCommand)
    case secret(SecretQuestion)
    case backup(BackupQuestion)
    case restore(BackupQuestion)
    case verify(VerifyCommand)
    case archive(ArchiveOptions)
    case standby(StandbyOptions)
    case promote(StandbyOptions)
    case `import`(ImportOptions)
    case export(ExportOptions)
    case setUp(InitOptions)
    /// - Parameter about: one command; nil: all.
    case help(about: String?)
    case exit

    private static let ownNames: [String] =
        [
            "ACL", "GET", "SET", "MSET", "DELETE", "INCR", "INCRBYFLOAT", "APPEND", "SETRANGE", "CAS", "EXPIRE", "PERSIST",
            "STATUS", "HOTKEYS",
            "WATCH", "BACKUP", "VERIFY", "ARCHIVE", "STANDBY", "PROMOTE",
            "RESTORE", "IMPORT", "EXPORT", "INIT", "DATABASES", "SECRET", "DOCTOR", "SUPPORT", "RESTART", "HELP", "EXIT", "QUIT",
        ] + AdminOperation.names.sorted()

    /// Names that can be typed, for completion.
    static var names: [String] { ownNames + RedisManual.names.filter { !isOwn($0) } }

    /// Whether it has the form that `manual` gives, and not that of Redis.
    static func isOwn(_ name: String) -> Bool { ownNames.contains(aliases[name.uppercased()] ?? name.uppercased()) }

    /// What HELP says. Flags are completed by what stands here of their command.
    static let manual = """
        Keys:
        GET key                      prints the value
        GET key VERSION              prints its version and the value
        SET key value                sets the value
        SET key value TTL n          … with a TTL of n seconds; KEEPTTL keeps the present one
        SET key value ABSENT         … only if the key is missing; PRESENT: only if it exists
        SET key value GET            … and prints the old value
        MSET key value …             sets several keys atomically
        DELETE key [GET]             deletes the key; DEL does the same
        INCR key [n]                 adds n, or 1, to a number; a missing key counts as 0
        INCRBYFLOAT key n            adds a decimal number
        APPEND key value             appends to the value, and prints the new length
        SETRANGE key offset value    overwrites a part of the value, and prints the new length
        EXPIRE key n                 sets a TTL of n seconds
        PERSIST key                  removes the TTL
        CAS key value EXPECT old     sets the value if it is still the old one
        CAS key value IF version     … if the key still has this version
        CAS key value ABSENT         … if the key is missing

        Collections, by the commands of Redis; HELP hashes, lists, sets, sorted-sets, streams or others shows all of a kind:
          HSET key field value …     a hash: HGET key field, HGETALL key, HDEL key field …
          RPUSH key element …        a list: LRANGE key 0 -1, LPOP key; BLPOP key seconds waits for an element
          SADD key member …          a set: SMEMBERS key, SISMEMBER key member, SREM key member …
          ZADD key score member …    a sorted set: ZRANGE key 0 -1 WITHSCORES, ZRANK key member, ZPOPMIN key
          XADD key * field value …   a stream: XRANGE key - +, XLEN key, XINFO STREAM key
          TYPE key                   what a key holds; DELETE, EXPIRE and PERSIST take any

        State and diagnosis:
        STATUS                       a summary, the nodes and their warnings
        STATUS -details              … and what each node is waiting for
        STATUS -wait settled         waits until every node is up and has all its data, for -timeout 5m at most
        STATUS -wait settled -nodes 3  … and until the ring has three nodes
        DOCTOR                       checks network, clocks, disks, memory, limits, versions, copies, certificates and backups
        DOCTOR -details              … with the figures of each node
        DOCTOR -backups folder       … with the backups there instead of /var/backups/torc; none: without that check
        DOCTOR -key-file file        … with the key of encrypted backups
        SUPPORT file                 writes the state and recent logs of all nodes, without keys, values or secrets
        DATABASES                    each database's keys, bytes, limit, hit rate and leader; each node's memory, disk and errors
        HOTKEYS                      the 20 busiest keys, estimated from a sample of a second or more
        WATCH                        follows joins, departures and repairs until they finish
        \(AdminOperation.historyHelp)

        Changes of the ring; -dry-run says what would move, and changes nothing:
        \(AdminOperation.changesHelp)

        Restarts and upgrades:
        RESTART -rolling -exec command  runs it for each node in turn, with NODE_ID, NODE_HOST and NODE_PORT, and waits for the ring
        RESTART -all -exec command   runs it for all nodes at once, as a new peer protocol needs; the ring pauses for seconds
        RESTART … -only id,id        … for those nodes; -timeout 5m bounds each wait
        RESTART … -accept-downtime   … in turn also if keys have fewer than three copies
        RESTART … -dry-run           checks the ring and lists the nodes, but runs nothing

        Disaster recovery:
        \(AdminOperation.recoveryHelp)

        Users, by the rules of Redis; type passwords here or pipe them in, since others can see a command line:
        ACL SETUSER name rule …      makes or changes a user: ACL SETUSER shop on >password ~shop:* +@read +@write
        ACL LIST                     all users and their rules; GETUSER name: one; WHOAMI: who you are
        ACL DELUSER name             removes a user
        ACL HELP                     the others: CAT, DRYRUN, GENPASS, LOG

        A new ring:
        INIT host[:port] …           writes a secret, a password, certificates and the configuration for each machine; -out names the folder
        INIT host … -db0 single      … with database 0 in one slot; -sentinel-name gives the master that Sentinel clients ask for
        INIT -add host[:port] …      writes the files of further machines into that folder; -ca-key says where ca.key is, -zone gives their zone

        The secret that nodes prove to each other:
        SECRET NEW file              writes a new one, for torc-node -secret-file
        SECRET STATUS                which secrets each node accepts, by their fingerprints
        SECRET CHANGE file           changes the running ring to that one, node by node; can be run again if interrupted
        SECRET CHANGE file -skip-dead  … and locks out nodes that are down

        Backups:
        BACKUP file                  writes the keys, users and settings of the running ring to a file; -: to standard output
        BACKUP file -no-users        … without the users; -no-settings: without the settings
        BACKUP file -since older     … only what changed since that backup
        BACKUP file -rate 20MB       … no faster than that in a second
        BACKUP folder -keep 7        … to a file there that is named by its time, and removes all but the latest seven
        BACKUP s3://bucket/name      … to S3; any backup or folder may be there
        BACKUP file -key-file f      … encrypted with a key that SECRET NEW has made; or TORC_BACKUP_KEY_FILE
        VERIFY file [newer …]        reads a backup completely, and says what it holds; also with -key-file
        VERIFY folder                … each backup that -keep has written there
        RESTORE file [newer …]       writes them to an empty ring of any size; -: from standard input; also with -rate
        RESTORE file -merge          … to a ring that has keys, and keeps its others
        RESTORE file -flush          … after deleting the ring's keys, or those of -database and -prefix
        RESTORE file -key-file f     … from an encrypted backup
        RESTORE file -prefix text    … only the keys with this prefix, to a ring that may have others
        RESTORE file -no-users       … without the users; also -no-settings, and -no-keys for a ring that has its keys
        RESTORE file -replace-users  … and overwrites the ring's users; those that a protected ring lacks come back switched on

        Going back to any second:
        ARCHIVE folder               keeps writing snapshots and all changes there, or to s3://bucket/prefix; also with -key-file and -rate
        ARCHIVE folder -keep 7d      … and deletes what only earlier times need
        ARCHIVE folder -skip 1,2     … without those databases; -no-users: without the users
        RESTORE folder -at time      restores the state of 2026-03-01T14:02:59Z, or the latest; also with -flush, -merge and -prefix
        RESTORE folder -at time -first  … the first state with that time, if a clock was set back
        VERIFY folder                reads an archive completely, and says which times it has; -at time: only that state

        A second site; -server names the standby:
        STANDBY host:port            makes the ring a read-only copy of that one, and keeps it up to date; -flush deletes its keys first
        STANDBY … -source-user name  logs in there as another user; also -source-password-file and -source-tls-ca
        PROMOTE -from host:port      switches over from that ring without loss, and makes it read-only
        PROMOTE                      lets the standby take writes after its source is lost; -force skips the checks

        Moving in from Redis or Valkey, and out again:
        IMPORT dump.rdb              writes the keys and functions of an RDB file to the ring; -: from standard input
        IMPORT appendonlydir         … of an AOF folder or file, also in gzip or zstd; -alone: one part without the others
        IMPORT redis://user@host:port  … of a running server; also rediss://, and redis+sentinel://host:port,host:port/master
        IMPORT url -follow           … and keeps applying its writes until Ctrl-C; says when the application can switch
        IMPORT source -dry-run       says what would be imported and what cannot be, and writes nothing
        IMPORT source -verify        compares the source with the ring key by key, and writes nothing
        IMPORT source -map 0:1       gives databases other numbers; -rate 20MB bounds the bytes in a second
        IMPORT source -flush         first empties the databases that it writes to; -merge keeps their other keys
        IMPORT source -skip-unsupported  leaves out what Torc cannot hold, and names it
        IMPORT source -users -settings  also imports those; -no-keys: only those; -replace-users overwrites the ring's users
        IMPORT source -source-config f  reads them from a redis.conf; -source-acl reads users from an ACL file
        IMPORT url -scan             reads key by key instead of asking the server for a snapshot
        IMPORT url -source-password-file f  or TORC_SOURCE_PASSWORD; also -sentinel-password-file
        IMPORT url -source-tls-ca f  whom to trust for rediss://; also -source-tls-cert and -source-tls-key
        EXPORT dump.rdb              writes the ring to a file that Redis and Valkey load; -: to standard output; also with -rate
        EXPORT dump.rdb -for valkey  … in Valkey's encodings, where they differ; -for redis7: for Redis up to 8.6
        EXPORT redis://host -follow  copies the ring to that server, and keeps it up to date until Ctrl-C
        EXPORT url -flush            first empties that server, once it has passed all checks; -merge keeps its other keys
        EXPORT url -target-password-file f  has that server's password; also -sentinel-password-file and -target-tls-ca

        Others:
        bench [FLAGS]                measures servers under load, from the command line only; torc bench -help
        HELP [command]               this, or what one command does
        EXIT                         ends (QUIT and Ctrl-D do the same)

        A CAS or SET whose condition fails changes nothing, prints the present value, and exits with 1.
        A key or value with spaces goes in quotes: SET name "Ada Lovelace". Within "…" a backslash quotes the next
        character, and \\n, \\r, \\t and \\xHH are what they are in C.
        A line that begins with # is a comment.
        """

    private static let aliases = ["DEL": "DELETE", "QUIT": "EXIT", "?": "HELP"]

    /// What HELP says of one command, in any case; nil: there is no such command.
    static func manual(of topic: String) -> String? {
        let name = aliases[topic.uppercased()] ?? topic.uppercased()
        let lines = manual.split(separator: "\n").filter { $0.prefix { $0 != " " }.uppercased() == name && !name.isEmpty }
        return lines.isEmpty ? RedisManual.text(of: name) : lines.joined(separator: "\n")
    }

    /// That one command takes, as its manual names them.
    static func flags(of name: String) -> [String] {
        guard isOwn(name) else { return RedisManual.keywords(of: name) }
        let words = (manual(of: name) ?? "").split { !$0.isLetter && $0 != "-" }
        return Set(words.filter { $0.count > 1 && $0.first == "-" }.map(String.init)).sorted()
    }
}

extension Command {
    /// - Parameter words: not empty. Names are taken without regard to case.
    init(words: [[UInt8]]) throws(UsageError) {
        let name = String(decoding: words.first ?? [], as: UTF8.self)
        let rest = Array(words.dropFirst())
        switch name.uppercased() {
        case "GET": self = try Command.get(rest)
        case "STATUS": self = try StatusQuestion.read(rest).map(Command.status) ?? .help(about: "STATUS")
        case "PLAN": self = try PlanQuestion.read(rest).map { .admin(.plan($0)) } ?? .help(about: "PLAN")
        case "DATABASES": self = try Command.bare(.databases, rest, name)
        case "HOTKEYS": self = try Command.bare(.hotKeys, rest, name)
        case "WATCH": self = try Command.bare(.watch, rest, name)
        case "DOCTOR": self = try DoctorCommand.read(rest).map(Command.doctor) ?? .help(about: "DOCTOR")
        case "SUPPORT": self = try SupportCommand.read(rest).map(Command.support) ?? .help(about: "SUPPORT")
        case "RESTART": self = try RestartCommand.read(rest).map(Command.restart) ?? .help(about: "RESTART")
        case "BACKUP": self = try BackupQuestion.backup(rest).map(Command.backup) ?? .help(about: "BACKUP")
        case "RESTORE": self = try BackupQuestion.restore(rest).map(Command.restore) ?? .help(about: "RESTORE")
        case "VERIFY": self = try VerifyCommand.read(rest).map(Command.verify) ?? .help(about: "VERIFY")
        case "ARCHIVE": self = try ArchiveOptions.read(rest).map(Command.archive) ?? .help(about: "ARCHIVE")
        case "STANDBY": self = try StandbyOptions.standby(rest).map(Command.standby) ?? .help(about: "STANDBY")
        case "PROMOTE": self = try StandbyOptions.promote(rest).map(Command.promote) ?? .help(about: "PROMOTE")
        case "IMPORT": self = try ImportOptions.read(rest).map(Command.import) ?? .help(about: "IMPORT")
        case "EXPORT": self = try ExportOptions.read(rest).map(Command.export) ?? .help(about: "EXPORT")
        case "INIT": self = try InitOptions.read(rest).map(Command.setUp) ?? .help(about: "INIT")
        case "SECRET": self = try SecretQuestion.read(rest).map(Command.secret) ?? .help(about: "SECRET")
        case let name where AdminOperation.names.contains(name): self = .admin(try AdminArguments.read(name, rest))
        case "HELP", "?": self = try Command.help(rest)
        case "EXIT", "QUIT": self = try Command.bare(.exit, rest, name)
        case "ACL": self = rest.isEmpty ? .help(about: "ACL") : .redis(RESPCommand(words))
        case "AUTH": throw UsageError("torc logs in when it starts: torc -user NAME asks for the password")
        case "MSET": self = .setAll(try WriteWords(rest).setAll())
        default:
            guard let write = try WriteWords(rest).write(name.uppercased()) else {
                guard RedisManual.knows(name) else { throw UsageError("unknown command \(name); HELP shows all") }
                self = .redis(RESPCommand(words))
                return
            }
            self = .write(key: rest[0], write)
        }
    }

    private static func help(_ words: [[UInt8]]) throws(UsageError) -> Command {
        guard let word = words.first else { return .help(about: nil) }
        let topic = String(word: word)
        guard words.count == 1, manual(of: topic) != nil else {
            throw UsageError("there is no command \(words.map(String.init(word:)).joined(separator: " ")); HELP shows all")
        }
        return .help(about: topic)
    }

    private static func bare(_ command: Command, _ words: [[UInt8]], _ name: String) throws(UsageError) -> Command {
        guard words.isEmpty else { throw UsageError("\(name.uppercased()) takes no arguments") }
        return command
    }

    private static func get(_ words: [[UInt8]]) throws(UsageError) -> Command {
        if words.count == 1 { return .get(key: words[0], showsVersion: false) }
        guard words.count == 2, String(word: words[1]).uppercased() == "VERSION" else {
            throw UsageError("usage: GET key [VERSION]")
        }
        return .get(key: words[0], showsVersion: true)
    }
}
