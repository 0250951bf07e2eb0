import TorcBase
import TorcCluster
import TorcCoordination
import TorcInterface
import TorcModel
import TorcProtocol
import TorcRequests
import TorcStore
import TorcWire

/// The node's ends of its connections: one for each other node, as `torc-node` keeps them.
extension SimulatedNode {
    private static let connectTimeout = Duration.seconds(1)
    private static let redialPatience: Duration = .milliseconds(200)
    private static let silenceMax = Duration.seconds(6)
    private static let silenceReplaceable = Duration.milliseconds(500)

    // MARK: Dialling

    func tickLinks(_ ticks: TickSchedule) {
        for node in dialers.keys.sorted() where links[node] == nil {
            if let dialer = dialers[node] { dialIfDue(dialer) }
        }
        for seed in seeds where links.isEmpty || !seed.wasReached || seed.attempt != nil { dialIfDue(seed) }
        for node in links.keys.sorted() {
            guard let connection = links[node] else { continue }
            let end = connection.ends[connection.end(of: number)]
            if world.now.since(end.lastHeard) > SimulatedNode.silenceMax {
                giveUp(connection, to: node)
            } else if ticks.isKeepAliveDue(after: world.now.since(end.lastSent)) {
                send(.keepAlive, to: node)
            }
        }
    }

    private func dialIfDue(_ dialer: SimulatedDialer) {
        if let attempt = dialer.attempt {
            if world.now.since(attempt.since) > SimulatedNode.connectTimeout {
                world.network.close(attempt.connection, by: 0)
                dialer.fail(at: world.now)
            }
        } else if world.now >= dialer.dueAt, let process, mayAct() {
            let hello = process.hello(to: dialer.intended)
            guard
                let connection = world.network.dial(
                    dialer.address, intended: dialer.intended, from: self, hello: hello)
            else { return dialer.fail(at: world.now) }
            dialer.attempt = (connection, world.now)
            dialer.askedAt = process.now
        }
    }

    private func dialer(of connection: Connection) -> SimulatedDialer? {
        if let node = connection.intended, dialers[node]?.attempt?.connection === connection {
            return dialers[node]
        }
        return seeds.first { $0.attempt?.connection === connection }
    }

    // MARK: Handshakes

    func received(_ hello: Hello, on connection: Connection) {
        guard let process, mayAct() else { return }
        let node = hello.record.node
        var welcome = process.judge(hello)
        if case .accepted = welcome, let existing = links[node], !mayReplace(existing, by: hello) {
            welcome = .refused(reason: "already connected", isFinal: false)
        }
        world.network.transmit(.welcome(welcome), over: connection, to: 0)
        if case .accepted = welcome {
            install(connection, with: hello.record, isGateway: hello.isGateway)
        } else {
            connection.ends[1].isClosed = true
        }
    }

    /// Where both sides dialled, what the node with the lower name dialled counts.
    private func mayReplace(_ existing: Connection, by hello: Hello) -> Bool {
        if hello.record.node < name, !hello.isGateway { return true }
        let end = existing.ends[existing.end(of: number)]
        return world.now.since(end.lastHeard) > SimulatedNode.silenceReplaceable
            || end.peerIncarnation < hello.record.incarnation
    }

    func received(_ welcome: Welcome, on connection: Connection) {
        guard let process, mayAct(), let dialer = dialer(of: connection) else { return }
        switch welcome {
        case .accepted(let ring, _, let record):
            if process.objection(to: ring, of: record) != nil {
                world.network.close(connection, by: 0)
                return dialer.fail(at: world.now)
            }
            dialer.succeed()
            if let existing = links[record.node], existing.ends[1].node == number, record.node < name {
                return world.network.close(connection, by: 0)
            }
            install(connection, with: record, isGateway: false)
        case .refused(let reason, let isFinal, let respondent):
            if dialer.intended == nil, let respondent {
                process.onSeedAnswer([respondent], from: dialer.address, askedAt: dialer.askedAt)
            }
            connection.ends[0].isClosed = true
            dialer.fail(at: world.now)
            guard reason != "already connected" else {
                dialer.wasReached = true
                return
            }
            let whom = connection.intended?.text ?? connection.address.description
            process.onRefusal(
                by: whom, because: reason, isFinal: isFinal, introducedAs: connection.introduced)
        }
    }

    private func install(_ connection: Connection, with record: RingRecord, isGateway: Bool) {
        if let old = links[record.node], old !== connection {
            links[record.node] = nil
            world.network.close(old, by: old.end(of: number))
            process?.onLinkClosed(with: record.node)
        }
        connection.ends[connection.end(of: number)].lastHeard = world.now
        connection.ends[connection.end(of: number)].peerIncarnation = record.incarnation
        links[record.node] = connection
        dialers[record.node]?.hurry()
        for seed in seeds where seed.address == record.address { seed.wasReached = true }
        process?.onLinkOpened(with: record, isGateway: isGateway)
    }

    // MARK: While they are open

    func received(_ bytes: [UInt8], on connection: Connection) {
        let end = connection.end(of: number)
        let from = world.nodes[connection.ends[1 - end].node].name
        guard links[from] === connection else { return }
        connection.ends[end].lastHeard = world.now
        world.traceBytes(bytes, to: self)
        var reader = ByteReader(bytes)
        do {
            let message: PeerMessage = try reader.read()
            var writer = ByteWriter(reserving: bytes.count)
            writer.write(message)
            if !reader.isAtEnd || writer.bytes != bytes { world.fail(.wire, "\(message) changed on the wire") }
            world.trace(message, from: from, to: self)
            process?.onMessage(message, from: from)
        } catch {
            world.fail(.wire, "what \(from) sent to \(self) does not decode: \(error)")
        }
    }

    /// The other side has closed it, or it broke.
    func lost(_ connection: Connection) {
        connection.ends[connection.end(of: number)].isClosed = true
        if let node = links.first(where: { $0.value === connection })?.key {
            links[node] = nil
            process?.onLinkClosed(with: node)
            dialers[node]?.hurry()
        } else if let dialer = dialer(of: connection) {
            dialer.fail(at: world.now)
        }
    }

    /// Nobody listens there.
    func wasRefused(_ connection: Connection) {
        connection.ends[0].isClosed = true
        guard let dialer = dialer(of: connection) else { return }
        dialer.fail(at: world.now)
        if let node = dialer.intended, links[node] == nil { process?.onLinkRefused(by: node) }
    }

    private func giveUp(_ connection: Connection, to node: NodeID) {
        links[node] = nil
        world.network.close(connection, by: connection.end(of: number))
        process?.onLinkClosed(with: node)
    }
}

extension SimulatedNode: NodeHost {
    package func readClock() -> Instant { clock.monotonic(world.now) }

    package func send(_ message: PeerMessage, to node: NodeID) {
        guard mayAct(), let connection = links[node] else { return }
        checkSeals(message, on: connection)
        if case .dropGranted(let item) = message { world.checks.noteGrant(of: item, to: node) }
        var writer = ByteWriter()
        writer.write(message)
        world.network.transmit(.message(writer.bytes), over: connection, to: 1 - connection.end(of: number))
    }

    /// The network takes what it is given at once, and loses it or brings it late.
    package func unsentBytes(to node: NodeID) -> Int { 0 }

    package func sendPacket(_ bytes: [UInt8], to address: NodeAddress) {
        guard mayAct() else { return }
        world.network.sendPacket(bytes, from: number, to: address)
    }

    package func keepLink(to node: NodeID, at address: NodeAddress) {
        guard node != name else { return }
        if let dialer = dialers[node] {
            guard dialer.address != address else { return }
            dialer.address = address
            dialer.hurry()
        } else {
            dialers[node] = SimulatedDialer(intended: node, address: address)
        }
    }

    package func redial(_ node: NodeID) {
        guard links[node] == nil, let dialer = dialers[node] else { return }
        if let attempt = dialer.attempt, world.now.since(attempt.since) > Self.redialPatience {
            world.network.close(attempt.connection, by: 0)
            dialer.attempt = nil
        }
        dialer.hurry()
    }

    package func forgetLink(to node: NodeID) {
        guard let dialer = dialers.removeValue(forKey: node), let attempt = dialer.attempt else { return }
        world.network.close(attempt.connection, by: 0)
    }

    package func remember(ring: RingID, incarnation: UInt64) throws(StoreError) {
        guard mayAct() else { return }
        disk.remember(ring: ring, incarnation: incarnation)
    }

    /// Only a disk that was put back, or is a copy, is ever taken for old; or one whose first start ended before it had anything.
    package func replaceDisk(of ring: RingID) throws(StoreError) {
        guard mayAct() else { return }
        if !isClone, !world.checks.isLost(member), world.checks.hasHeld(member) {
            world.fail(.exit, "\(self) takes its disk for an older one than it has")
        }
        renewDisk()
    }

    /// No simulated node founds a second ring.
    package func discardRing(toJoin address: NodeAddress) { world.fail(.exit, "\(self) discards its ring") }

    package func nodeIsReady(activeNodes: Int) {
        world.note("\(self) is ready in a ring of \(activeNodes)", node: number)
    }

    package func nodeEnded(code: Int32) { exitCode = code }

    package func note(_ notice: Notice) {
        if case .contradiction(let text) = notice {
            if world.checks.rot.explains(text, shards: world.shards(of:)) {
                world.skip(\.corruptionReports)
            } else {
                world.fail(.contradiction, "\(self): \(text)")
            }
        }
        if case .error(let text) = notice {
            // Where a connection to its earlier life is still believed in, a node must take itself for another.
            if text.contains("is in use by") { mayEnd = true }
            // It had left; the others know, its own disk does not.
            if text.contains("left this ring") { retire() }
        }
        world.note("\(self): \(notice)", node: number)
    }
}

extension SimulatedNode: Replies {
    /// Gives the process a request as those of pipelines come to it.
    /// - Returns: false: it has another form, and nothing was done.
    func take(_ operation: Operation, _ key: [UInt8], in slot: Slot? = nil, _ consistency: Consistency, token: UInt64) -> Bool {
        let slot = slot ?? Slot(ofSimulated: key)
        switch operation {
        case .get: take(.get, key, slot, consistency, token)
        case .write(let write):
            // Workloads mix increments with plain requests, and rely on their being sent.
            if case .add = write.action {
                process?.coordinator.submit(operation, key: key, slot: slot, consistency: consistency, token: token)
                return true
            }
            guard case .set(.plain(let value)) = write.action, write == Write(write.action, for: .forever) else { return false }
            value.withUnsafeBytes { take(.set($0), key, slot, consistency, token) }
        case .procedure(let procedure):
            let isTransaction: Bool = procedure.commands.count > 1
            guard !isTransaction || procedure.mayRunFromBuffer,
                procedure.commands.allSatisfy({ $0.count <= CommandView.argumentCountMax }), !procedure.isInquiry
            else { return false }
            var resp: RESPWriter = RESPWriter(.two)
            for command in procedure.commands { resp.bulks((0..<command.count).map { command[$0] }) }
            if isTransaction { transactionTokens.insert(token) }
            resp.output.bytes.withUnsafeBytes { bytes in
                let flags: CommandView.Flags = [procedure.isWrite ? .writes : [], isTransaction ? .transaction : []]
                let view: CommandView = CommandView(bytes, script: procedure.scripts.first ?? nil, in: procedure.database, flags)
                withExtendedLifetime(procedure) { take(.command(view), [], slot, consistency, token) }
            }
        default: return false
        }
        return true
    }

    private func take(_ kind: RequestView.Kind, _ key: [UInt8], _ slot: Slot, _ consistency: Consistency, _ token: UInt64) {
        key.withUnsafeBytes { key in
            let request = RequestView(kind, slot: slot, key: key, consistency: consistency, showsVersion: token % 8 == 0)
            withUnsafePointer(to: request) {
                _ = process?.coordinator.submitInPlace(UnsafeBufferPointer(start: $0, count: 1), token: token) { _, reception in
                    switch reception {
                    case .answered(let answer): complete(token, with: Outcome(answer), servedBy: name)
                    case .unconfirmed(let answer): foundTogether[token] = Outcome(answer)
                    case .underWay: break
                    }
                    return true
                }
            }
        }
    }

    package func confirm(_ token: UInt64) {
        guard let outcome = foundTogether.removeValue(forKey: token) else { return }
        complete(token, with: outcome, servedBy: name)
    }

    package func complete(_ token: UInt64, with outcome: Outcome, servedBy server: NodeID) {
        guard mayAct() else { return }
        foundTogether[token] = nil
        let outcome: Outcome = transactionTokens.remove(token) == nil ? outcome : outcome.withSeparateReplies
        // It hears of it when the turn is over.
        world.schedule(after: draws.duration(in: .zero ... .microseconds(200))) { [unowned self] in
            world.answered(token & (1 << Workload.tokenBits - 1), with: outcome, by: server, at: self)
        }
    }
}
