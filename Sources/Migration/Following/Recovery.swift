import TorcConsole

/// Decides how a broken replication stream goes on. It decides from INFO, since a PSYNC that cannot continue makes the source fork.
///
/// Invariant: the ring's keys are replaced only with those of a server that has all their writes, apart from the last ones before a
/// failover.
final class Recovery {
    struct Reload {
        let reason: String
        /// The history that the snapshot must belong to.
        let replicationID: String
    }

    private static let snapshotsMax: Int = 4

    private let source: SourceServer
    private let stream: ReplicationStream
    private let masterCheck: MasterCheck
    /// The offsets of the SWAPDBs, each of which is allowed one more snapshot.
    private var swaps: Set<Int64> = []
    private var readDue: ContinuousClock.Instant = .now
    private var resumeDue: ContinuousClock.Instant = .now

    init(_ source: SourceServer, _ stream: ReplicationStream, _ masterCheck: MasterCheck) {
        (self.source, self.stream, self.masterCheck) = (source, stream, masterCheck)
    }

    /// For the load of a snapshot, which may outlast the source's backlog: reads what has arrived, and resumes a broken stream if
    /// that takes no decision.
    func keepReceiving() throws(CLIError) {
        let now: ContinuousClock.Instant = .now
        guard readDue <= now else { return }
        readDue = now + .milliseconds(20)
        do throws(CLIError) {
            try stream.wait(atMost: .milliseconds(1))
        } catch {
            guard error.isPassing else { throw error }
            guard resumeDue <= now else { return }
            if let status = try? connect(), stream.canResume(at: status) { try? stream.resume() }
            // Attempts that time out take no more than a tenth of the load's time.
            resumeDue = .now + max(.milliseconds(250), (.now - now) * 10)
        }
    }

    /// - Returns: nil if the stream goes on.
    func reconnect(_ follower: Follower) throws(CLIError) -> Reload? {
        let status: SourceStatus = try connect()
        let id: String = stream.replicationID
        if status.master != nil, status.replicationID == id, status.offset < stream.received {
            throw .unreachable("\(source.name) lacks writes of its master")
        }
        // A replica forgets its previous history in a full sync, but its master remembers.
        var master: SourceStatus?
        if let top = try? masterCheck.master(of: status), top.replicationID == status.replicationID { master = top }
        guard let shared = status.sharedOffset(with: id) ?? master?.sharedOffset(with: id) else { throw dataLoss }
        if shared < stream.received {
            guard try follower.drain(), follower.lastWrite <= shared else {
                guard let master, stream.window.explainsLoss(after: shared, uptime: master.uptime, at: .now) else {
                    throw dataLoss
                }
                return try reload(status, because: "the source lost its last writes in a failover")
            }
            stream.rewind(to: shared)
        }
        if let swap = follower.swapOffset {
            swaps.insert(swap)
            return try reload(status, because: "the source has swapped two databases")
        }
        guard stream.canResume(at: status) else {
            return try reload(status, because: "\(source.name) cannot continue the stream")
        }
        try stream.resume()
        follower.onReconnected()
        return nil
    }

    private func connect() throws(CLIError) -> SourceStatus {
        stream.disconnect()
        try source.reconnect()
        let status: SourceStatus = try source.status()
        if status.hasLostMaster { throw .unreachable("\(source.name) has lost its master") }
        return status
    }

    private func reload(_ status: SourceStatus, because reason: String) throws(CLIError) -> Reload {
        guard stream.snapshotCount - swaps.count < Self.snapshotsMax else {
            throw .refused(
                "\(source.name) has already forked for \(stream.snapshotCount) snapshots: raise its repl-backlog-size and client-output-buffer-limit, and import again with -flush"
            )
        }
        return Reload(reason: reason, replicationID: status.replicationID)
    }

    private var dataLoss: CLIError {
        .refused(
            "\(source.name) has restarted or been replaced, and the ring may hold the only copy of some data: compare with -verify, then switch to the ring or import again with -flush"
        )
    }
}
