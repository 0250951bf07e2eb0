import TorcBase
import TorcConnections
import TorcCoordination
import TorcProcedures
import TorcProtocol
import TorcRedis
import TorcRequests

/// The fast path for plain GETs and SETs, which go from the read buffer to the coordinator without a copy.
extension RedisConversation {
    func lookAhead(_ see: (RequestView) -> Void) {
        guard job == nil, nextJob == nil, session.takesPlain, redis.takesPlain else { return }
        ahead.showOnly(inRESP: reader, gets: session.levelOfPlain(isWrite: false), see)
    }

    /// Hands the buffered GETs and SETs to the coordinator. It has the same effect as `take`.
    /// - Returns: whether any was taken up.
    func takePlain(openMax: Int) -> Bool {
        guard session.takesPlain, redis.takesPlain, ahead.look(intoRESP: reader), seen == nil || hasAtHand(ahead.waiting)
        else { return false }
        if isStrict { ahead.keepToFirstSlot() }
        var counts = PlainCounts()
        // The sequence of the latest read whose answer awaits confirmation.
        var found: UInt64?
        // Replies go straight to the output until the first request has to wait.
        var (direct, isFree) = (0, answers.isEmpty)
        let outputMax = clients.limits.outputBytesToPause
        var writer = RESPWriter(session.version, output: answers.lendOutput())
        counts.all = ahead.hand(
            to: clients, fromRESP: reader, gets: session.levelOfPlain(isWrite: false),
            writes: session.levelOfPlain(isWrite: true), token: ClientToken(place: place, sequence: answers.tail).rawValue,
            admit: { admit($0) }
        ) { request, reception in
            if isFree {
                if case .answered(let answer) = reception {
                    write(answer, to: request, &writer, &counts)
                    direct += 1
                    return writer.output.count < outputMax
                }
                answers.pass(direct)
                isFree = false
            }
            switch reception {
            case .answered(let answer):
                answers.appendAnswer { Self.append(to: &$0, session.version) { write(answer, to: request, &$0, &counts) } }
            case .unconfirmed(let answer):
                found = answers.append(open(request), behind: found) {
                    Self.append(to: &$0, session.version) { write(answer, to: request, &$0, &counts) }
                }
            case .underWay:
                counts.note(request.kind)
                _ = answers.append(open(request))
                return answers.count < openMax
            }
            return true
        }
        if isFree { answers.pass(direct) }
        answers.takeBack(writer.output)
        pass(counts)
        return counts.all > 0
    }

    private func open(_ request: RequestView) -> Open {
        request.isWrite ? .plainSet(request.slot, session.version) : .plainGet(session.version)
    }

    @inline(__always)
    private func write(_ answer: AnswerView, to request: RequestView, _ writer: inout RESPWriter, _ counts: inout PlainCounts) {
        switch answer {
        case .value(let entry?): writer.value(of: entry)
        case .value(nil):
            writer.null()
            counts.misses += 1
        case .written(let version, _):
            writer.ok()
            counts.sets += 1
            lastWrite = (request.slot, version)
            seen?.see(version, in: request.slot)
        case .reply(let reply): writer.output.append(reply.resp)
        }
    }

    /// Consumes and counts the commands that were handed over.
    private func pass(_ counts: PlainCounts) {
        guard counts.all > 0, let last = ahead.lastTaken else { return }
        hasRead = true
        if counts.sets > 0 { writesEnd = answers.tail }
        reader.skip(last.command)
        session.notePlain(last.command)
        redis.counters.add(counts)
    }
}
