import TorcBase
import TorcControl
import TorcCoordination
import TorcInterface
import TorcMembership
import TorcModel
import TorcReplication
import TorcStorage

/// What Prometheus is told of replication, gossip and storage.
extension TorcNode {
    func measure(_ text: inout MetricsText) {
        measureRing(&text)
        text.add(
            "torc_ring_member", .gauge, "Names the node's ring, once it has one; 0 for a gateway, otherwise 1.", by: "ring_id",
            ringNode.ringID.map { [("\($0)", options.role == .gateway ? 0 : 1)] } ?? [])
        measureRequests(&text)
        measureCopies(&text)
        measureReach(&text)
        measureDatabases(&text)
        let time: Timestamp = time
        notes.refresh()
        notes.report(at: time).measure(&text)
        text.add(
            "torc_feed_backlog_bytes", .gauge, "Memory of the entries kept for followers.", ringNode.service.feed.backlogBytes)
        trust.measure(&text)
        if let counters = ringNode.membership?.counters { measure(counters, &text) }
        text.add(
            "torc_slow_turns_total", .counter, "Event loop iterations of 0.2 s or more.", slowTurns)
        text.add(
            "torc_storage_full", .gauge, "1 if the disk or memory is full.",
            store.shortage == nil ? 0 : 1)
        measureMemory(&text)
        (store as? any MeasuredStore)?.measure(&text)
    }

    private func measureRing(_ text: inout MetricsText) {
        let counts = counts
        text.add("torc_ready", .gauge, "1 if the node serves its keys.", unreadiness == nil ? 1 : 0)
        text.add(
            "torc_degraded", .gauge, "1 if the node is slow, 2 if its disk is stuck, 3 if it is full.",
            ringNode.degradation?.rawValue ?? 0)
        text.add("torc_drained", .gauge, "1 if the node is drained.", ringNode.isDrained ? 1 : 0)
        text.add("torc_ring_nodes", .gauge, "Nodes of the ring, as this one knows it.", nodes.count)
        text.add("torc_ring_nodes_alive", .gauge, "Nodes that are alive.", nodes.count { isAlive($0.node) })
        text.add("torc_peer_connections", .gauge, "Nodes that this one is connected to.", linkedNodes.count)
        text.add("torc_slots_targeted", .gauge, "Slots that the node should hold.", slotsTargeted)
        text.add("torc_slots_held", .gauge, "Slots that the node holds.", counts.held)
        text.add("torc_slots_led", .gauge, "Slots that the node leads.", counts.open)
        text.add("torc_slots_unsettled", .gauge, "Slots with pending work.", slotsUnsettled)
        text.add("torc_keys", .gauge, "Keys that the node has copies of.", counts.keys)
        let led = databasesLed.reduce(keysLed.keys) { $0 + $1.counts.keys }
        text.add("torc_keys_led", .gauge, "Keys that the node leads; the sum counts each key once.", led)
        text.add("torc_data_bytes", .gauge, "Bytes of keys and values on the node.", counts.bytes)
        text.add("torc_keys_expired_total", .counter, "Expired keys removed.", expiredKeys)
    }

    private func measureMemory(_ text: inout MetricsText) {
        text.add("torc_memory_limit_bytes", .gauge, "The resident memory that -memory allows the process.", memory.bytes)
        text.add("torc_memory_excess_bytes", .gauge, "Resident memory over the limit.", memory.excessBytes)
        text.add("torc_requests_parked", .gauge, "Requests that wait for the disk.", ringNode.service.parking.parkedCount)
        text.add(
            "torc_requests_shed_total", .counter, "Requests that were refused after waiting too long for the disk.",
            ringNode.service.admission.parkedRefusals)
    }

    private func measureCrossSlot(_ text: inout MetricsText) {
        let counts: CrossSlotCounts = ringNode.coordinator.crossSlot.counts
        text.add(
            "torc_cross_slot_transactions_total", .counter, "Cross-slot transactions that this node has completed.",
            counts.completed)
        text.add(
            "torc_cross_slot_retries_total", .counter, "Cross-slot retries after a conflict or failover.",
            counts.retries)
        text.add(
            "torc_cross_slot_waits_total", .counter, "Requests that found their slot held by a cross-slot transaction.",
            ringNode.service.reservations.contention.waits)
    }

    private func measureRequests(_ text: inout MetricsText) {
        let replicator = ringNode.replicator
        measureCrossSlot(&text)
        text.add("torc_requests_in_flight", .gauge, "Requests of clients under way.", ringNode.coordinator.requestsInFlight)
        text.add(
            "torc_forward_duration_seconds",
            "Round trip of a forwarded request; sampled.",
            [([], ringNode.coordinator.callTimes)])
        text.add(
            "torc_replication_duration_seconds",
            "Time until a majority has a write; sampled.",
            [([], replicator.roundTimes)])
        text.add(
            "torc_peer_unsent_bytes", .gauge, "Bytes queued for other nodes.",
            links.nodes.reduce(0) { $0 + (links.unsentBytes(to: $1) ?? 0) })
    }

    private func measureCopies(_ text: inout MetricsText) {
        let replicator = ringNode.replicator
        let sync = replicator.reporter.syncCounters
        if let lag = replicator.readReplicas.lag {
            text.add("torc_reader_lag_seconds", .gauge, "This read replica's lag.", seconds: lag.wholeMicroseconds)
        }
        text.add(
            "torc_slots_lost", .gauge, "Slots that permanently lost a majority, and need REPAIR.",
            replicator.reporter.slotsWithoutMajority)
        let redundancy: Redundancy = ringNode.redundancy
        text.add(
            "torc_ring_shards", .gauge, "Shards in the ring.",
            replicator.configurations.shards.count)
        text.add("torc_ring_replicas", .gauge, "Copies that each slot should have.", ringNode.replicas)
        text.add(
            "torc_slots_under_replicated", .gauge, "Slots with too few live copies.",
            redundancy.underReplicated)
        text.add(
            "torc_slots_without_majority", .gauge, "Slots without a live majority.",
            redundancy.withoutMajority)
        text.add(
            "torc_handover_duration_seconds", "Time that slots were closed for a leadership or member change.",
            ReconfigurationTimes.Kind.allCases.compactMap { kind in
                replicator.epochs.reconfigurationTimes.histograms[kind].map { ([("kind", "\(kind)")], $0) }
            })
        text.add("torc_backlog_bytes", .gauge, "Writes that are kept for nodes that lack them.", replicator.reporter.backlogBytes)
        text.add("torc_copies_running", .gauge, "Slots that are being copied to this node.", replicator.reporter.copiesUnderWay)
        text.add("torc_copy_sent_bytes_total", .counter, "Keys and values copied to other nodes.", sync.bytesSent)
        text.add("torc_copy_received_bytes_total", .counter, "Keys and values copied from other nodes.", sync.bytesTaken)
        text.add("torc_copies_received_total", .counter, "Slots that were copied from other nodes.", sync.copiesTaken)
        text.add(
            "torc_entries_mended_total", .counter, "Corrupt entries repaired from another node.",
            sync.entriesRepaired)
    }

    private func measure(_ gossip: MembershipCounters, _ text: inout MetricsText) {
        text.add("torc_gossip_sent_packets_total", .counter, "Packets of gossip sent.", gossip.packetsSent)
        text.add("torc_gossip_sent_bytes_total", .counter, "Bytes of gossip sent.", gossip.bytesSent)
        text.add("torc_gossip_received_packets_total", .counter, "Packets of gossip received.", gossip.packetsReceived)
        text.add("torc_gossip_dropped_packets_total", .counter, "Foreign or corrupt gossip packets.", gossip.dropped)
        text.add("torc_gossip_probes_total", .counter, "Liveness probes sent.", gossip.probes)
        text.add("torc_gossip_failed_probes_total", .counter, "Probes that timed out.", gossip.probesFailed)
        text.add(
            "torc_gossip_probe_duration_seconds", "Round trip of a probe.", [([], gossip.probeTimes)])
        text.add("torc_gossip_suspicions_total", .counter, "Nodes declared suspect.", gossip.suspicions)
        text.add("torc_gossip_deaths_total", .counter, "Nodes declared dead.", gossip.deaths)
        text.add("torc_pauses_total", .counter, "Pauses of this process that it noticed.", gossip.pauses)
    }
}
