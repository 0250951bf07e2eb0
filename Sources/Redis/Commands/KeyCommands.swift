import TorcProtocol

/// Commands on keys, whatever their values.
enum KeyCommands {
    static let table: [String: CommandInfo.Kind] = [
        "del": .call(delete),
        "unlink": .call(delete),
        "exists": .call(count),
        "touch": .call(count),
        "type": .call { c throws(RedisFault) in .read(try c.key(1), reply: .view(.type)) },
        "copy": .call(copy),
        "move": .call(move),
        "swapdb": .call(swap),
        "rename": .call { c throws(RedisFault) in try rename(c, if: .any, reply: .renamed) },
        "renamenx": .call { c throws(RedisFault) in try rename(c, if: .absent, reply: .renamedIfAbsent) },
        "object": .call(object),
        "memory": .call(memory),
    ]

    private static func delete(_ command: RESPCommand) throws(RedisFault) -> Call {
        let write = Write(.delete, if: .present, for: .forever)
        let steps = try command.keys(from: 1).map { Step.write(KeyedWrite(key: $0, write: write, isRequired: false)) }
        return Call(steps, reply: .count)
    }

    private static func count(_ command: RESPCommand) throws(RedisFault) -> Call {
        Call(try command.keys(from: 1).map { .read($0) }, reply: .count)
    }

    private static func copy(_ command: RESPCommand) throws(RedisFault) -> Call {
        var condition = Expectation.absent
        var destination: Database?
        var index = 3
        while index < command.count {
            if command.slice(index).means("replace") {
                condition = .any
            } else if command.slice(index).means("db"), index + 1 < command.count {
                destination = try command.database(index + 1)
                index += 1
            } else {
                throw .syntax
            }
            index += 1
        }
        let source = try command.key(1)
        let key = try command.key(2)
        var call = Call.write(key, Write(.copy(of: source), if: condition, for: .kept), reply: .flag)
        call.elsewhere = destination.map { .destination($0) }
        return call
    }

    private static func move(_ command: RESPCommand) throws(RedisFault) -> Call {
        let key = try command.key(1)
        var call = renaming(key, to: key, if: .absent, reply: .allOrNone)
        call.elsewhere = .destination(try command.database(2))
        return call
    }

    private static func swap(_ command: RESPCommand) throws(RedisFault) -> Call {
        for (index, which) in [(1, "first"), (2, "second")]
        where command.slice(index).integer.flatMap(Int32.init(exactly:)) == nil {
            throw RedisFault("ERR invalid \(which) DB index")
        }
        let (one, other) = try (command.database(1), command.database(2))
        var call = Call([], reply: .constant(.ok))
        if one != other { call.elsewhere = .swap(one, other) }
        return call
    }

    private static func rename(
        _ command: RESPCommand, if condition: Expectation, reply: Reply
    ) throws(RedisFault) -> Call {
        let source = try command.key(1)
        let key = try command.key(2)
        guard source != key else {
            return .read(source, reply: .view(reply == .renamed ? .renamedToItself : .copiedToItself))
        }
        return renaming(source, to: key, if: condition, reply: reply)
    }

    private static func renaming(_ source: [UInt8], to key: [UInt8], if condition: Expectation, reply: Reply) -> Call {
        let steps: [Step] = [
            .write(KeyedWrite(key: key, write: Write(.copy(of: source), if: condition, for: .kept))),
            .write(KeyedWrite(key: source, write: Write(.delete, for: .forever))),
        ]
        return Call(steps, .whole, reply: reply)
    }

    private static func object(_ command: RESPCommand) throws(RedisFault) -> Call {
        let name = command.slice(1)
        if Help.isAsked(command) { return Call([], reply: .constant(.texts(Help.text(of: "OBJECT")))) }
        let view: EntryAspect
        if name.means("encoding") {
            view = .encoding
        } else if name.means("refcount") {
            view = .number(1)
        } else if name.means("idletime") {
            view = .number(0)
        } else if name.means("freq") {
            view = .fault(
                RedisFault(
                    "ERR An LFU maxmemory policy is not selected, access frequency not tracked. Please note that when "
                        + "switching between policies at runtime LRU and LFU data will take some time to adjust."))
        } else {
            throw .unknownSubcommand(name, of: "OBJECT")
        }
        guard command.count == 3 else { throw .arity("object|\(name.text.lowercased())") }
        return .read(try command.key(2), reply: .view(view))
    }

    private static func memory(_ command: RESPCommand) throws(RedisFault) -> Call {
        if Help.isAsked(command) { return Call([], reply: .constant(.texts(Help.text(of: "MEMORY")))) }
        guard command.slice(1).means("usage") else { throw .unknownSubcommand(command.slice(1), of: "MEMORY") }
        guard command.count >= 3 else { throw .arity("memory|usage") }
        var index = 3
        while index < command.count {
            guard command.slice(index).means("samples"), index + 1 < command.count else { throw .syntax }
            guard try command.integer(index + 1) >= 0 else { throw .syntax }
            index += 2
        }
        return .read(try command.key(2), reply: .view(.memory))
    }
}
