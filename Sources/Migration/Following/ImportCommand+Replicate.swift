import TorcConsole

extension ImportCommand {
    /// Imports a running server through its replication.
    func replicate(_ source: SourceServer) throws(CLIError) -> ExitCode {
        // A snapshot costs the source a fork, so the commonest refusal comes first.
        if !options.isDryRun { try loader.checkTargets(of: source.keyCounts().map(\.database).filter(loader.databases.includes)) }
        let stream: ReplicationStream = try ReplicationStream(from: source, follows: options.follows) { [printer] in
            printer.error($0)
        }
        let masterCheck: MasterCheck = MasterCheck(source) { [printer] in printer.error($0) }
        // Learns the master's replicas, one of which may be promoted during the transfer or the load.
        if options.follows { _ = try? masterCheck.run(isFinal: false) }
        let snapshot: FileSnapshot
        do throws(CLIError) {
            snapshot = try fetchSnapshot(from: stream)
        } catch {
            guard error.isDenied else { throw error }
            guard !options.follows else {
                throw .refused("\(error.message): allow PSYNC and REPLCONF, or stop the writes and import without -follow")
            }
            printer.error("\(error.message), so it is scanned. Writes during the scan may be missed")
            return try load(ScannedSnapshot(source: source))
        }
        return try options.follows ? FollowSession(self, source, stream, masterCheck).run(from: snapshot) : load(snapshot)
    }

    func fetchSnapshot(from stream: ReplicationStream, of replicationID: String? = nil) throws(CLIError) -> FileSnapshot {
        progress.show("waiting for the source")
        defer { progress.end() }
        return try stream.fetchSnapshot(of: replicationID) {
            progress.show("receiving the snapshot: \(Amount.bytes(UInt64($0)))")
        }
    }
}
