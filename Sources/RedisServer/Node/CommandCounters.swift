import TorcRedis

/// Counts the commands of this node's Redis clients, for INFO.
struct CommandCounters {
    struct Command {
        var calls: UInt64 = 0
        /// Calls with an unknown subcommand or the wrong number of arguments.
        var rejected: UInt64 = 0
        /// Calls that were refused because of their arguments.
        var failed: UInt64 = 0
        var times: CommandTimes = CommandTimes()
    }

    /// Indexed like `CommandTable.pages`.
    private var commands: [Command] = []
    private(set) var errors: ErrorCounts = ErrorCounts()
    /// GETs and SETs on the fast path, where separate counters are cheaper.
    private var gets: UInt64 = 0
    private var sets: UInt64 = 0
    /// Key lookups, and how many of them found nothing.
    private var lookUps: UInt64 = 0
    var misses: UInt64 = 0

    var total: UInt64 { commands.reduce(gets + sets + unknown) { $0 + $1.calls } }
    private var unknown: UInt64 = 0
    /// Lookups that found their key.
    var hits: UInt64 { gets + lookUps - min(misses, gets + lookUps) }

    /// - Parameter place: -1 for an unknown command.
    mutating func take(_ place: Int, isRejected: Bool) {
        guard place >= 0 else { return unknown += 1 }
        if place >= commands.count { makeRoom() }
        if isRejected { commands[place].rejected += 1 } else { commands[place].calls += 1 }
    }

    mutating func time(_ place: Int, nanoseconds: UInt64) {
        guard place >= 0 else { return }
        if place >= commands.count { makeRoom() }
        commands[place].times.note(nanoseconds: nanoseconds)
    }

    private mutating func makeRoom() { commands += Array(repeating: Command(), count: CommandTable.pages.count - commands.count) }

    /// The command was answered with an error.
    /// - Parameters:
    ///   - line: of the error, with its `-`.
    ///   - place: of a command that was refused at once.
    mutating func fail(_ line: some Sequence<UInt8>, place: Int? = nil) {
        errors.count(line.dropFirst())
        if let place, commands.indices.contains(place) { commands[place].failed += 1 }
    }

    /// Counts commands from the fast path.
    mutating func add(_ counts: PlainCounts) {
        gets &+= UInt64(truncatingIfNeeded: counts.all &- counts.sets)
        sets &+= UInt64(truncatingIfNeeded: counts.sets)
        misses &+= UInt64(truncatingIfNeeded: counts.misses)
    }

    mutating func lookUp(_ count: Int, missing: Int) {
        lookUps += UInt64(count)
        misses += UInt64(missing)
    }

    /// The commands that have been called, with their names.
    var named: [(name: String, counts: Command)] {
        let plain = [gets, sets]
        return CommandTable.pages.indices.compactMap { place in
            var counts = commands.indices.contains(place) ? commands[place] : Command()
            if plain.indices.contains(place) { counts.calls += plain[place] }
            return counts.calls + counts.rejected > 0 ? (CommandTable.pages[place].name, counts) : nil
        }
    }
}
