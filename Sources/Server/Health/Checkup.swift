import TorcCluster
import TorcModel
import TorcProtocol
import TorcStorage

/// What one node can find out about itself for `torc doctor`. It includes all of the node's warnings in STATUS.
struct Checkup {
    private static let slowSyncMicroseconds: UInt64 = 20_000
    /// A node takes no more data at about 1 GiB, or 2.4 GiB once it has much.
    private static let freeBytesMin: UInt64 = 3 << 30
    private static let certificateDaysMin: Int64 = 30
    /// Gossip packets that may go unanswered before UDP counts as blocked.
    private static let unansweredPacketsMax: Int = 5
    /// Waits for cross-slot transactions within 10 to 20 seconds, from which on they slow an application down.
    private static let lockWaitsMax: UInt64 = 1_000

    let node: TorcNode

    var findings: [Finding] {
        let checks: [[Finding]] = [network, clock, disk, memory, limits, settings, security, certificate]
        return checks.joined().map { Finding($0.check, $0.level, node: node.ownID.text, $0.text) }
    }

    private func judge(_ check: Finding.Check, problems: [String] = [], warnings: [String] = [], otherwise: String) -> [Finding] {
        let found: [Finding] = problems.map { Finding(check, .problem, $0) } + warnings.map { Finding(check, .warning, $0) }
        return found.isEmpty ? [Finding(check, .ok, otherwise)] : found
    }

    private var network: [Finding] {
        let (now, earlier): (RecentActivity.Counters, RecentActivity.Counters) = (node.activityCounters, node.activity.earlier)
        var warnings: [String] = node.ringNode.networkWarnings
        guard node.ringNode.isolation == nil else { return warnings.map { Finding(.network, .problem, $0) } }
        if !node.linkedNodes.isEmpty, now.packetsReceived == earlier.packetsReceived,
            now.packetsSent - earlier.packetsSent > Self.unansweredPacketsMax
        {
            warnings.append("it receives no gossip: open UDP port \(node.address.port) between all nodes")
        }
        let peers: [NodeID] = node.linkedNodes.sorted()
        return judge(
            .network, problems: degradation(.slow), warnings: warnings,
            otherwise: "connected to \(peers.isEmpty ? "no other node" : RingSummary.list(peers))")
    }

    private func degradation(_ cause: Degradation) -> [String] { node.ringNode.degradation == cause ? [cause.warning] : [] }

    private var clock: [Finding] {
        judge(.clocks, warnings: node.ringNode.clockWarnings, otherwise: "within a second of the ring's time")
    }

    private var disk: [Finding] {
        var (problems, warnings): ([String], [String]) = (
            node.ringNode.replicator.capacity.shortageWarnings + degradation(.stuckDisk), []
        )
        guard let disk = node.store as? DiskStore else {
            let warning: String = "it keeps its data in memory only, so a restart empties it: use -storage rocksdb"
            return judge(.disks, problems: problems, warnings: [warning], otherwise: "")
        }
        let free: String = disk.freeDiskBytes.map { "\($0 >> 20) MiB" } ?? "an unknown amount"
        if problems.isEmpty, let bytes = disk.freeDiskBytes, bytes < max(Self.freeBytesMin, disk.diskBytes / 4) {
            warnings.append("only \(free) of its disk is free: free some space or add nodes, before writes are refused")
        }
        let sync: String = "a sync takes \(syncMicroseconds / 1_000).\(syncMicroseconds / 100 % 10) ms on average"
        if syncMicroseconds >= Self.slowSyncMicroseconds {
            warnings.append("\(sync), which can slow writes down: move other work off this disk, or use a faster one")
        }
        if node.options.fsync != .always {
            warnings.append(
                "with -fsync \(node.options.fsync.rawValue) a power failure can lose acknowledged writes: use -fsync always")
        }
        if node.recentlyShedRequests > 0 {
            problems.append("it refuses requests that wait too long for its disk: raise -memory, or add nodes")
        }
        return judge(.disks, problems: problems, warnings: warnings, otherwise: "\(free) free; \(sync)")
    }

    /// The mean of the recent syncs, or of all if the node has been idle.
    private var syncMicroseconds: UInt64 {
        let now: RecentActivity.Counters = node.activityCounters
        let earlier: RecentActivity.Counters =
            now.syncs > node.activity.earlier.syncs ? node.activity.earlier : RecentActivity.Counters()
        return (now.syncNanoseconds &- earlier.syncNanoseconds) / max(now.syncs - earlier.syncs, 1) / 1_000
    }

    private var memory: [Finding] {
        judge(
            .memory, warnings: [node.memory.warning].compactMap(\.self),
            otherwise: "\(node.memory.residentBytes >> 20) MiB resident, of \(node.memory.bytes >> 20) MiB allowed")
    }

    private var limits: [Finding] {
        let usage: String = "\(node.clients.count) of \(node.clients.clientsMax) connections are in use"
        var warnings: [String] = [node.descriptors.warning(nodes: node.linkCount)].compactMap(\.self)
        if node.clients.count * 5 > node.clients.clientsMax * 4 {
            warnings.append("\(usage): use smaller pools, or spread the clients over the nodes")
        }
        return judge(.limits, warnings: warnings + node.ringNode.service.admission.lockWarnings + contention, otherwise: usage)
    }

    private var contention: [String] {
        let waits: UInt64 = node.activityCounters.lockWaits &- node.activity.earlier.lockWaits
        guard waits >= Self.lockWaitsMax, let slot = node.ringNode.service.reservations.contention.hotSlot else { return [] }
        return [
            "\(waits) requests have lately waited for cross-slot transactions on hot keys, such as those of slot \(slot): "
                + "give keys that are used together one {tag}, or keep them in one of the databases 1 to 255"
        ]
    }

    private var settings: [Finding] {
        judge(
            .settings, warnings: node.ringNode.configurationWarnings,
            otherwise: "its flags agree with the ring's settings" + (orderRemark ?? ""))
    }

    /// Nil if a connection's commands take effect in the order sent.
    private var orderRemark: String? {
        let remedy: String? =
            if node.options.redisCluster {
                "as in Redis Cluster"
            } else if node.ringNode.layout.maySplit, node.ringParameters.pipelineOrder == .perKey {
                "which torc RING pipeline-order=strict would change"
            } else {
                nil
            }
        return remedy.map { "; pipelines keep their order only per key, \($0)" }
    }

    private var security: [Finding] {
        let warning: String =
            "other machines can reach its data without a secret or password: set -secret-file and -password-file"
        return judge(.security, warnings: node.protection.isExposed ? [warning] : [], otherwise: node.protection.line)
    }

    private var certificate: [Finding] {
        guard let certificates = node.trust.certificates else { return [Finding(.certificates, .ok, "it has none")] }
        let seconds: Int64 = certificates.context.expiry - Int64(node.loop.walltime / 1_000)
        let remedy: String = "replace \(node.options.tlsCertificate ?? "it"); no restart is needed"
        guard seconds > 0 else { return [Finding(.certificates, .problem, "its certificate has expired: \(remedy)")] }
        let days: Int64 = seconds / 86_400
        let expiry: String = "its certificate expires in \(days >= 2 ? "\(days) days" : "\(seconds / 3_600) h")"
        var warnings: [String] = days < Self.certificateDaysMin ? ["\(expiry): \(remedy)"] : []
        if let problem = certificates.problem {
            warnings.append("\(problem); it still uses the previous certificate, and could not restart")
        }
        return judge(.certificates, warnings: warnings, otherwise: expiry)
    }
}
