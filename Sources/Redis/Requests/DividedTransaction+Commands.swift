import TorcModel
import TorcRequests

extension DividedTransaction {
    /// One of the client's commands.
    private struct Step {
        let command: RESPCommand
        let info: CommandInfo
        let script: Script?
        let database: Database
        let keys: [(name: [UInt8], slot: Slot)]
        /// True if it needs no value from another shard.
        let isLocal: Bool
    }

    /// The ways to divide a transaction, best first. A leader declines a script that leaves its shard, and a read with a long
    /// reply. So later ones leave the scripts to the rest, and then the reads.
    package static func all(of procedure: Procedure, in layout: DatabaseLayout, shards: @escaping CommandBundle.ShardMap)
        -> [DividedTransaction]
    {
        guard let steps = steps(of: procedure, in: layout, shards: shards) else { return [] }
        let rules: [(Step) -> Bool] = [{ _ in true }, { $0.script == nil }, { $0.script == nil && $0.info.isWrite }]
        var seen: Set<[Bool]> = []
        return rules.map { rule in choose(from: steps) { $0.isLocal && rule($0) } }.filter { seen.insert($0).inserted }
            .compactMap { DividedTransaction(procedure, steps, isInBundle: $0, shards: shards) }
    }

    private static func steps(of procedure: Procedure, in layout: DatabaseLayout, shards: @escaping CommandBundle.ShardMap)
        -> [Step]?
    {
        guard procedure.manner == .whole else { return nil }
        var (steps, database, scripts): ([Step], Database, ArraySlice<Script?>) = ([], procedure.database, procedure.scripts[...])
        for command in procedure.commands {
            guard let info = CommandTable.find(command), info.accepts(count: command.count) else { return nil }
            if case .session(.select) = info.kind { database = (try? layout.resolve(command.database(1))) ?? database }
            let script: Script? = if case .script = info.kind { scripts.popFirst() ?? nil } else { nil }
            let keys: [(name: [UInt8], slot: Slot)] = info.declaredKeys(of: command, in: database, layout).map {
                ($0.database.name(of: $0.key), $0.database.slot(of: $0.key))
            }
            var trial: CommandBundle = CommandBundle()
            let isLocal: Bool = !keys.isEmpty && trial.append(command, info, script, in: database, of: procedure, shards: shards)
            steps.append(Step(command: command, info: info, script: script, database: database, keys: keys, isLocal: isLocal))
        }
        return steps
    }

    /// For each step, whether it goes into the bundle. One that does not takes along all others that name one of its keys.
    private static func choose(from steps: [Step], mayBundle: (Step) -> Bool) -> [Bool] {
        var (isInBundle, users): ([Bool], [[UInt8]: [Int]]) = (steps.map(mayBundle), [:])
        for index in steps.indices where isInBundle[index] {
            for key in steps[index].keys { users[key.name, default: []].append(index) }
        }
        var pending: [Int] = steps.indices.filter { !isInBundle[$0] }
        while let next = pending.popLast() {
            for key in steps[next].keys {
                for index in users.removeValue(forKey: key.name) ?? [] where isInBundle[index] {
                    isInBundle[index] = false
                    pending.append(index)
                }
            }
        }
        return isInBundle
    }

    /// Nil if the bundle would be empty or too large.
    private init?(_ procedure: Procedure, _ steps: [Step], isInBundle: [Bool], shards: @escaping CommandBundle.ShardMap) {
        var (bundle, rest, names, slots): (CommandBundle, Procedure, Set<[UInt8]>, SlotSet) = (
            CommandBundle(), procedure, [], SlotSet()
        )
        (rest.commands, rest.scripts) = ([], [])
        for (step, isBundled) in zip(steps, isInBundle) {
            guard isBundled else {
                rest.commands.append(step.command)
                if case .script = step.info.kind { rest.scripts.append(step.script) }
                continue
            }
            guard bundle.append(step.command, step.info, step.script, in: step.database, of: procedure, shards: shards) else {
                return nil
            }
            names.formUnion(step.keys.map(\.name))
            for key in step.keys { slots.insert(key.slot) }
        }
        guard !names.isEmpty else { return nil }
        let otherWatches: [WatchedKey] = procedure.watchedKeys.filter { !names.contains($0.expectation.key) }
        (rest.expectations, rest.watchedAt) = (otherWatches.map(\.expectation), otherWatches.map(\.position))
        bundle.watch(procedure.watchedKeys.filter { names.contains($0.expectation.key) })
        self.init(bundle: bundle, names: names, slots: slots, rest: rest, isInBundle: isInBundle)
    }
}
