import TorcConsole
import TorcModel

/// Finds out whether the source's stream has all that the application has written.
///
/// The source cannot tell. A replica may trail its master without knowing, and a replaced master calls itself a master until Sentinel
/// demotes it. So this asks the Sentinels, the master of a replica, and the replicas that have left the master.
final class MasterCheck {
    struct Finding {
        /// The offset of the master's stream.
        let offset: Int64
        /// Why the application may have written what that stream does not bring.
        var doubt: String?
        /// As `SourceStatus.removalCount`, of the master.
        var removalCount: Int64 = 0
    }

    /// Sentinel demotes a replaced master within this time, if it reaches it.
    private static let demotionTime: Duration = .seconds(20)
    /// A server that does not answer holds up the import, so it is asked only this often.
    private static let retryInterval: Duration = .seconds(15)
    private static let suspicionMax: Duration = .seconds(120)
    private static let chainLengthMax: Int = 8

    private let source: SourceServer
    private let warn: (String) -> Void
    private var hasWarned: Bool = false
    private var failures: [NodeAddress: (error: CLIError, time: ContinuousClock.Instant)] = [:]
    private var sentinelsDue: ContinuousClock.Instant = .now
    /// The replicas that were in touch with the master at the last check, and since when others have not been.
    private var attached: Set<NodeAddress> = []
    private var detached: [NodeAddress: ContinuousClock.Instant] = [:]

    init(_ source: SourceServer, warn: @escaping (String) -> Void) { (self.source, self.warn) = (source, warn) }

    /// - Parameter isFinal: also doubts what merely cannot be checked.
    /// - Throws: a passing error if Sentinel names another master.
    func run(isFinal: Bool) throws(CLIError) -> Finding {
        if isFinal { (failures, sentinelsDue) = ([:], .now) }
        let own: SourceStatus = try source.status()
        if try isSentinelFailingOver(askingAll: isFinal) { return Finding(offset: own.offset, doubt: "Sentinel is failing over") }
        if own.hasLostMaster { return Finding(offset: own.offset, doubt: "\(source.name) has lost its master") }
        do throws(CLIError) {
            let master: SourceStatus = try master(of: own)
            guard master.replicationID == own.replicationID, !master.isFailingOver else {
                return Finding(offset: own.offset, doubt: "the source's master is changing")
            }
            return Finding(
                offset: master.offset, doubt: doubtAboutReplicas(of: master, isFinal: isFinal), removalCount: master.removalCount)
        } catch {
            let doubt: String = "\(source.name) is a replica, and its master cannot be asked (\(error.message))"
            if !hasWarned { warn("\(doubt). To confirm that it has all writes, the import needs INFO there with the same login") }
            hasWarned = true
            return Finding(offset: own.offset, doubt: isFinal ? doubt : nil)
        }
    }

    /// The status of the server at the top of the chain of replicas.
    func master(of start: SourceStatus) throws(CLIError) -> SourceStatus {
        var current: SourceStatus = start
        for _ in 0..<Self.chainLengthMax {
            guard let address = current.master else { return current }
            current = try status(of: address)
        }
        throw .unreachable("its chain of replicas leads to no master")
    }

    /// If no Sentinel answers, the replicas still show a failover.
    private func isSentinelFailingOver(askingAll: Bool) throws(CLIError) -> Bool {
        guard let sentinels = source.sentinels, sentinelsDue <= .now else { return false }
        guard let answer = try? sentinels.findMaster(expecting: askingAll ? nil : source.address) else {
            sentinelsDue = .now + Self.retryInterval
            return false
        }
        guard answer.master == source.address else { throw .unreachable("Sentinel has made \(answer.master) the master") }
        return answer.isFailingOver
    }

    private func doubtAboutReplicas(of master: SourceStatus, isFinal: Bool) -> String? {
        let present: Set<NodeAddress> = Set(master.replicas.filter { !$0.isImport && $0.lagSeconds <= 2 }.map(\.address))
        for address in attached.subtracting(present) { detached[address] = .now }
        (attached, detached) = (present, detached.filter { !present.contains($0.key) })
        for (address, since) in detached {
            let replica: SourceStatus? = try? status(of: address)
            if let replica, replica.replicationID != master.replicationID, replica.sharedOffset(with: master.replicationID) != nil
            {
                return "\(replica.master ?? address) has been promoted to a master"
            }
            if replica == nil, isFinal, .now - since < Self.demotionTime {
                return "the replica \(address) has just left its master, and may have been promoted"
            }
            if .now - since > Self.suspicionMax { detached[address] = nil }
        }
        return nil
    }

    private func status(of address: NodeAddress) throws(CLIError) -> SourceStatus {
        if let failure = failures[address], .now - failure.time < Self.retryInterval { throw failure.error }
        do throws(CLIError) {
            return try source.status(ofPeer: address)
        } catch {
            failures[address] = (error, .now)
            throw error
        }
    }
}
