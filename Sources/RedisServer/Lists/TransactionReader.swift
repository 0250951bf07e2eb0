import TorcBase
import TorcConnections
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

/// Takes the commands of transactions straight from the read buffer.
///
/// A short transaction that has arrived whole, from MULTI to EXEC, goes to the coordinator as one `CommandView`. So it can share a message
/// and a log entry with other requests. Any other is queued in the session, and becomes a procedure.
struct TransactionReader {
    /// A transaction that was sent from the buffer, and has no reply yet.
    struct Open {
        let slot: Slot
        let commandCount: UInt8
        let version: RESPVersion
        let runsScript: Bool

        /// The replies to MULTI and to the queued commands.
        var repliesBeforeExec: Output {
            var writer: RESPWriter = RESPWriter(version)
            writer.output.bytes.reserveCapacity(32 * Int(commandCount) + 16)
            writer.ok()
            for _ in 0..<commandCount { writer.simple("QUEUED") }
            return writer.output
        }
    }

    private struct Block {
        let body: ListScan
        let request: RequestView
        /// With MULTI and EXEC.
        let size: Int
    }

    private static let commandsMax: Int = 64
    private static let bytesMax: Int = 32 << 10
    private static let exec: RESPCommand = RESPCommand([Array("EXEC".utf8)])
    private static let placeOfMulti: Int = CommandTable.find(ArraySlice("multi".utf8))?.place ?? -1
    private static let placeOfExec: Int = CommandTable.find(exec)?.place ?? -1

    unowned(unsafe) let conversation: RedisConversation

    /// - Returns: whether any command was taken up.
    @inline(never)
    func take(openMax: Int) -> Bool {
        guard conversation.redis.takesPlain, conversation.subscriber == nil else { return false }
        return conversation.session.isQueueing ? queueCommands() : sendBlocks(openMax: openMax)
    }

    // MARK: Whole transactions

    private func sendBlocks(openMax: Int) -> Bool {
        guard conversation.takesInPlace, conversation.session.watched.isEmpty else { return false }
        var (blocks, size): ([Block], Int) = ([], 0)
        while blocks.count < LookAhead.countMax, let block = block(at: size) {
            // A write waits for the reads before it.
            if block.request.isWrite, blocks.last?.request.isWrite == false { break }
            guard block.body.mayHandOver(behind: blocks.lazy.map(\.request)) else { break }
            blocks.append(block)
            size += block.size
        }
        // Only the session refuses a command as it is queued.
        guard !blocks.isEmpty, conversation.clients.ring?.memoryRefusal(in: conversation.session.database) == nil else {
            return false
        }
        let since: UInt64? = conversation.timer.start()
        guard case let sent = blocks.prefix(submit(blocks, openMax: openMax)), !sent.isEmpty else { return false }
        for block in sent {
            conversation.redis.counters.take(Self.placeOfMulti, isRejected: false)
            for place in block.body.places { conversation.redis.counters.take(place, isRejected: false) }
            conversation.redis.counters.take(Self.placeOfExec, isRejected: false)
        }
        conversation.reader.skip(bytes: sent.reduce(0) { $0 + $1.size })
        conversation.session.note(Self.placeOfExec)
        (conversation.hasRead, conversation.hasSentWork) = (true, true)
        if let since { conversation.timer.didDispatch(Self.exec, since: since) }
        return true
    }

    /// Nil unless a whole transaction for one leader begins at that offset.
    private func block(at offset: Int) -> Block? {
        var (body, size, isEnded): (ListScan, Int, Bool) = (ListScan(.transaction, of: conversation), 0, false)
        func add(_ arguments: CommandBundle.Arguments, _ resp: UnsafeRawBufferPointer) -> Bool {
            guard let info = CommandTable.find(arguments[0]) else { return false }
            if info.place == (size == 0 ? Self.placeOfMulti : Self.placeOfExec) {
                guard arguments.count == 1, conversation.isAllowed(arguments, info) else { return false }
                isEnded = size > 0
            } else {
                guard size > 0, body.add(arguments, resp, info) else { return false }
            }
            size += resp.count
            return !isEnded && body.places.count <= Self.commandsMax && body.size <= Self.bytesMax
        }
        while conversation.reader.showWords(behind: offset + size, add) {}
        guard isEnded, body.mayBeBorrowed, let request = body.request else { return nil }
        if let script = body.scripts.first {
            conversation.scriptBytesUnderWay += script.text.count
            guard conversation.scriptBytesUnderWay <= RedisConversation.scriptBytesUnderWayMax else { return nil }
            if script.mayPublish { conversation.redis.channels.router?.publishesAfterCommits = true }
        }
        return Block(body: body, request: request, size: size)
    }

    /// - Returns: how many of them were sent.
    private func submit(_ blocks: [Block], openMax: Int) -> Int {
        blocks.map(\.request).withUnsafeBufferPointer { requests in
            let count: Int = conversation.admit(requests)
            guard count > 0 else { return 0 }
            let token: UInt64 = ClientToken(place: conversation.place, sequence: conversation.answers.tail).rawValue
            var index: Int = 0
            _ = conversation.clients.submitInPlace(UnsafeBufferPointer(rebasing: requests[..<count]), token: token) {
                request, reception in
                let open: Open = Open(
                    slot: request.slot, commandCount: UInt8(blocks[index].body.places.count),
                    version: conversation.session.version, runsScript: !blocks[index].body.scripts.isEmpty)
                if case .answered(let answer) = reception {
                    let replies: Output = replies(to: open, Outcome(answer), servedBy: conversation.clients.node)
                    conversation.answers.appendTaken { $0 += replies }
                } else {
                    _ = conversation.answers.append(.transaction(open))
                    if request.isWrite { conversation.writesEnd = conversation.answers.tail }
                }
                index += 1
                return conversation.answers.count < openMax
                    && conversation.answers.bytes < conversation.clients.limits.outputBytesToPause
            }
            return index
        }
    }

    @inline(never)
    func complete(_ sequence: UInt64, of open: Open, with outcome: Outcome, servedBy server: NodeID) {
        let replies: Output = replies(to: open, outcome, servedBy: server)
        conversation.answers.answer(sequence) { _, output in output += replies }
    }

    /// All replies from MULTI to EXEC.
    private func replies(to open: Open, _ outcome: Outcome, servedBy server: NodeID) -> Output {
        if case .answer = outcome {
            conversation.noteRead(outcome, in: open.slot, servedBy: server)
        } else {
            conversation.note(outcome, open.slot)
        }
        if open.runsScript { conversation.noteScriptReports(in: outcome) }
        var writer: RESPWriter = RESPWriter(open.version, output: open.repliesBeforeExec)
        guard var reply = outcome.procedureReply else {
            let fault: RedisFault = RedisFault(ofTransaction: outcome)
            conversation.redis.counters.fail(Array("-".utf8) + fault.bytes)
            writer.refuse(fault)
            return writer.output
        }
        writer.array(Int(open.commandCount))
        while let piece = reply.next(publish: conversation.redis.publishUnheard) { writer.output.append(slice: piece) }
        return writer.output
    }

    // MARK: Queued commands

    /// Queues the commands on keys that come next in a transaction, which then share one copy.
    /// - Returns: whether any was taken up.
    private func queueCommands() -> Bool {
        guard let database = conversation.session.queueDatabase, conversation.clients.ring?.memoryRefusal(in: database) == nil
        else { return false }
        return withUnsafeTemporaryAllocation(of: Unmanaged<CommandInfo>.self, capacity: LookAhead.countMax) { infos in
            // Counted first, so that the copy holds nothing that the transaction's size leaves out.
            var (count, size): (Int, Int) = (0, 0)
            func add(_ arguments: UnsafeBufferPointer<UnsafeRawBufferPointer>, _ resp: UnsafeRawBufferPointer) -> Bool {
                guard let info = CommandTable.find(arguments[0]), info.isForLists, info.accepts(count: arguments.count) else {
                    return false
                }
                infos.initializeElement(at: count, to: Unmanaged.passUnretained(info))
                (count, size) = (count + 1, size + resp.count)
                return count < infos.count
            }
            while conversation.reader.showWords(behind: size, add) {}
            guard count > 0 else { return false }
            var (queued, queuedSize): (Int, Int) = (0, 0)
            _ = conversation.reader.peek(behind: 0, countMax: count) { command, size in
                let info: CommandInfo = infos[queued].takeUnretainedValue()
                guard conversation.session.tryToQueue(command, info) else { return false }
                conversation.redis.counters.take(info.place, isRejected: false)
                (queued, queuedSize) = (queued + 1, queuedSize + size)
                return true
            }
            guard queued > 0 else { return false }
            conversation.reader.skip(bytes: queuedSize)
            conversation.say { for _ in 0..<queued { $0.simple("QUEUED") } }
            return true
        }
    }
}
