import TorcProcedures
import TorcProtocol
import TorcRedis

/// What a `CommandSeries` would come to at a node that is alone, without a copy of its commands or of their replies. Only for who may
/// do everything: no rule is looked at here.
extension RedisConversation {
    private typealias Words = UnsafeBufferPointer<UnsafeRawBufferPointer>

    /// After so many nanoseconds, or bytes of replies, the connection asks anew whether it may go on.
    private static let timeMax: UInt64 = 200_000
    private static let bytesMax = 64 << 10

    /// - Returns: whether any command was taken up.
    func takeInPlace() -> Bool {
        guard let requests = clients.requests, requests.isAlone, session.rights == nil, session.takesPlain,
            clients.redis.takesPlain, seen == nil,
            answers.isEmpty
        else { return false }
        var size = 0
        _ = reader.showWords(behind: 0) { words, first in
            guard let (info, slot) = known(words) else { return false }
            // Those count as hits and misses.
            if case .call = info.kind, !info.isWrite { return false }
            size = run(words, info, size: first, in: slot, by: requests)
            return true
        }
        if size > 0 { reader.skip(bytes: size) }
        return size > 0
    }

    private func known(_ words: Words) -> (CommandInfo, Slot)? {
        guard let info = CommandTable.find(words[0]), info.isForSeries, info.accepts(count: words.count) else { return nil }
        return info.evidentSlot(of: words, in: session.database).map { (info, $0) }
    }

    /// It, and what follows for the same slot, as one write.
    /// - Returns: how many bytes the commands have that are done.
    private func run(_ words: Words, _ info: CommandInfo, size: Int, in slot: Slot, by requests: any RequestTaker) -> Int {
        let (redis, begun) = (clients.redis, clients.loop.now)
        var (output, done, time, hasWritten) = (answers.lendOutput(), 0, begun, false)
        var running: ProcedureRun?
        let start = output.bytes.count
        clients.willHandOver()
        let position = requests.runAtOnce(in: slot) { view in
            let run = redis.runner.begin(in: session.database, on: view)
            running = run
            func take(_ words: Words, _ info: CommandInfo, size: Int) -> Bool {
                guard carryOut(words, info, by: run, to: &output, &time) else { return false }
                done += size
                // In database 0 the next one is mostly of another slot.
                return done < reader.pendingBytes && session.database != .zero && run.takesMore && time - begun < Self.timeMax
                    && output.bytes.count - start < Self.bytesMax
            }
            var goesOn = take(words, info, size: size)
            while goesOn {
                goesOn = reader.showWords(behind: done) { words, size in
                    known(words).map { take(words, $0.0, size: size) } ?? false
                }
            }
            hasWritten = view.draft.changedBytes > 0
        }
        if position == nil { output.bytes.removeSubrange(start...) }
        answers.takeBack(output)
        running?.end { if position != nil { redis.publishUnheard($0) } }
        guard let position, done > 0 else { return 0 }
        (showsData, hasRead) = (true, true)
        if hasWritten { lastWrite = (slot, position) }
        return done
    }

    /// - Parameter time: when the one before it ended.
    private func carryOut(
        _ words: Words, _ info: CommandInfo, by run: ProcedureRun, to output: inout Output, _ time: inout UInt64
    ) -> Bool {
        let (redis, start) = (clients.redis, output.bytes.count)
        var script: Script?
        if case .script(let kind) = info.kind {
            script = redis.scripts.proven(words[1], kind)
            guard script != nil else { return false }
        }
        guard run.run(words, info, script, session.version, to: &output) else { return false }
        answers.pass(1)
        session.note(info.place)
        redis.counters.take(info.place, isRejected: false)
        if output.bytes[start] == UInt8(ascii: "-") { redis.counters.fail(output.bytes[start...]) }
        let since = exchange(&time, with: clients.loop.now)
        note(RESPCommand(count: words.count) { words[$0] }, nanoseconds: time - since)
        return true
    }
}
