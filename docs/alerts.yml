# Prometheus alerts for any number of Torc rings; docs/reference/metrics.md says how to use them.
groups:
  - name: torc
    rules:
      # Zero for each node but gateways; adding it to a metric attaches the label ring_id.
      - record: torc:ring_id
        expr: 0 * (torc_ring_member == 1) or (0 * torc_ready unless ignoring (ring_id) torc_ring_member)
      - alert: TorcNoMetrics
        expr: absent(torc_build_info)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus has no metrics from any Torc node"
          description: Either all nodes are down, or their targets have vanished. Check the nodes, and the Targets page of Prometheus.
          runbook: /usr/share/doc/torc/docs/operating/runbook.md#torcnometrics
      - alert: TorcRingDown
        expr: |
          max without (instance, pod) (last_over_time(torc_ring_member[1d]) == 1) unless on (ring_id) torc_ring_member == 1
          or on (job, namespace, service) max by (job, namespace, service) (up{job=~"torc([-_].*)?"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus reaches no node of ring {{ or $labels.ring_id $labels.job }}"
          description: Either all its nodes are down, or their targets have vanished. Check the nodes, and the Targets page of Prometheus.
          runbook: /usr/share/doc/torc/docs/operating/runbook.md#torcringdown
      # A node that is cut off takes the majority for dead, even while that serves all keys. It has an alert of its own.
      - alert: TorcSlotsUnavailable
        expr: |
          max without (instance, pod) (
            (torc_slots_without_majority unless torc_cut_off == 1) + ignoring (ring_id) group_left (ring_id) torc:ring_id
          ) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} slots of ring {{ or $labels.ring_id $labels.job }} have no majority"
          description: Requests for their keys fail. Run torc status, and start or reconnect the nodes that are down.
          runbook: /usr/share/doc/torc/docs/operating/runbook.md#torcslotsunavailable
      - alert: TorcNodesMissing
        expr: |
          max without (instance, pod) (torc_ring_nodes + ignoring (ring_id) group_left (ring_id) torc:ring_id)
          - on (ring_id) group_left sum by (ring_id) (torc_ring_member) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus has no metrics from {{ $value }} of the nodes of ring {{ or $labels.ring_id $labels.job }}"
          description: Compare torc status with the Targets page of Prometheus. Start the missing nodes, or add their targets.
          runbook: /usr/share/doc/torc/docs/operating/runbook.md#torcnodesmissing
      - alert: TorcNodeDown
        expr: up == 0 and (up{job=~"torc([-_].*)?"} or last_over_time(torc_ready[1d]))
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}"
          description: Run torc status on another node. If this node is down, restart it with the same command.
          runbook: /usr/share/doc/torc/docs/operating/runbook.md#torcnodedown
      - alert: TorcNodeNotReady
        expr: torc_ready == 0 unless torc_drained == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not ready to serve clients"
          description: The node's /healthz says what it is waiting for.
          runbook: /usr/share/doc/torc/docs/operating/runbook.md#torcnodenotready
      - alert: TorcNodeCutOff
        expr: torc_cut_off == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot reach a majority of its ring"
          description: The node disconnects its clients. Run torc status there to see which nodes it cannot reach. Start them, or check the network.
          runbook: /usr/share/doc/torc/docs/operating/runbook.md#torcnodecutoff
      - alert: TorcNodeDegraded
        expr: torc_degraded > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is degraded"
          description: The node is slow, or its disk is stuck or full. Run torc status to see which, and what to check.
          runbook: /usr/share/doc/torc/docs/operating/runbook.md#torcnodedegraded
      - alert: TorcLinkBroken
        expr: torc_link_broken == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no direct link to {{ $labels.peer }}"
          description: Both nodes are running. Check the network between them. torc status says whether a third node relays their traffic.
          runbook: /usr/share/doc/torc/docs/operating/runbook.md#torclinkbroken
      - alert: TorcSlotsLost
        expr: max without (instance, pod) (torc_slots_lost + ignoring (ring_id) group_left (ring_id) torc:ring_id) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} slots of ring {{ or $labels.ring_id $labels.job }} have lost a majority of their copies"
          description: Their keys are unavailable until an operator acts. Run torc repair to see which copies are left.
          runbook: /usr/share/doc/torc/docs/operating/runbook.md#torcslotslost
      - alert: TorcUnderReplicated
        expr: max without (instance, pod) (torc_slots_under_replicated + ignoring (ring_id) group_left (ring_id) torc:ring_id) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} slots of ring {{ or $labels.ring_id $labels.job }} have too few copies"
          description: Another failure may stop writes. Run torc status for the cause. Start the nodes that are down, or add nodes.
          runbook: /usr/share/doc/torc/docs/operating/runbook.md#torcunderreplicated
      - alert: TorcStorageFull
        expr: torc_storage_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is out of space"
          description: The node counts as down. If a second one fails or fills up, writes are refused. Free some space, or delete keys.
          runbook: /usr/share/doc/torc/docs/operating/runbook.md#torcstoragefull
      - alert: TorcMemoryOverLimit
        expr: torc_memory_excess_bytes > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is {{ $value | humanize1024 }}B over its memory limit"
          description: Look for large commands, clients that do not read their replies, or a lagging node. Otherwise raise -memory.
          runbook: /usr/share/doc/torc/docs/operating/runbook.md#torcmemoryoverlimit
      - alert: TorcDiskOverloaded
        expr: rate(torc_requests_shed_total[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses requests because its disk cannot keep up"
          description: The keys in use do not fit in memory. Raise -memory, or add nodes.
          runbook: /usr/share/doc/torc/docs/operating/runbook.md#torcdiskoverloaded
      - alert: TorcDiskSlow
        expr: histogram_quantile(0.99, rate(torc_log_sync_duration_seconds_bucket[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "More than 1 % of the disk syncs on {{ $labels.instance }} take over 100 ms"
          description: Writes slow down when they need this node's copy. Move other work off the disk, or use a faster one.
          runbook: /usr/share/doc/torc/docs/operating/runbook.md#torcdiskslow
      - alert: TorcConnectionsNearLimit
        expr: torc_connections > 0.8 * torc_connections_limit
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} connections, over 80 % of its limit"
          description: At the limit, the node refuses new clients. Close idle connections, or raise the open-file limit if torc status warns about it.
          runbook: /usr/share/doc/torc/docs/operating/runbook.md#torcconnectionsnearlimit
      # These three metrics exist only once the ring has had a backup, an archive or a source.
      - alert: TorcBackupOld
        expr: min without (instance, pod) (torc_backup_age_seconds + ignoring (ring_id) group_left (ring_id) torc:ring_id) > 26 * 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The latest backup of ring {{ or $labels.ring_id $labels.job }} is {{ $value | humanizeDuration }} old"
          description: Look at the log of the job that makes the backups, and run it again.
          runbook: /usr/share/doc/torc/docs/operating/runbook.md#torcbackupold
      - alert: TorcArchiveBehind
        expr: min without (instance, pod) (torc_archive_age_seconds + ignoring (ring_id) group_left (ring_id) torc:ring_id) > 60 < 7 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The archive of ring {{ or $labels.ring_id $labels.job }} is {{ $value | humanizeDuration }} behind"
          description: Later changes cannot be restored. Check that torc archive runs, and read its log.
          runbook: /usr/share/doc/torc/docs/operating/runbook.md#torcarchivebehind
      - alert: TorcArchiveGap
        expr: max without (instance, pod) (delta(torc_archive_gaps[1h]) + ignoring (ring_id) group_left (ring_id) torc:ring_id) > 0
        labels: {severity: warning}
        annotations:
          summary: "The archive of ring {{ or $labels.ring_id $labels.job }} has a new gap"
          description: Some times cannot be restored. The archive's log says why, and torc verify lists the times that can.
          runbook: /usr/share/doc/torc/docs/operating/runbook.md#torcarchivegap
      - alert: TorcStandbyBehind
        expr: min without (instance, pod) (torc_standby_lag_seconds + ignoring (ring_id) group_left (ring_id) torc:ring_id) > 30
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The standby {{ or $labels.ring_id $labels.job }} is {{ $value | humanizeDuration }} behind its source"
          description: A promotion would lose that much. Check that torc standby runs and reaches the source.
          runbook: /usr/share/doc/torc/docs/operating/runbook.md#torcstandbybehind
