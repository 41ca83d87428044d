# Alert rules for Prometheus. Tests check that every metric exists, and run the commands of every runbook.
# Runbook paths are relative to the root of the repository.
groups:
  - name: grape
    rules:
      - alert: GrapeNodeDown
        expr: up{job=~".*grape.*"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is unreachable"
          description: "Check the process and its log. Groups that still have a quorum remain available."
          runbook: docs/how-to/troubleshooting.md#a-node-is-down-or-a-group-has-no-leader
      - alert: GrapeNotReady
        expr: grape_ready == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is not ready"
          description: "See /readyz for the reasons."
          runbook: docs/how-to/troubleshooting.md#a-node-is-down-or-a-group-has-no-leader
      - alert: GrapeHealthRed
        expr: max by (job) (grape_health{status="red"}) == 1
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "The cluster is red: some requests fail"
          description: "Run grape status for the reasons."
          runbook: docs/how-to/troubleshooting.md#health-is-not-green
      - alert: GrapeHealthNotGreen
        expr: min by (job) (grape_health{status="green"}) == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The cluster is not green"
          description: "Run grape status for the reasons."
          runbook: docs/how-to/troubleshooting.md#health-is-not-green
      - alert: GrapeGroupWithoutLeader
        expr: max by (job, reason) (grape_health_reasons{reason=~"no_quorum"}) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} groups report {{ $labels.reason }}"
          description: "Writes to these groups are blocked. Check that a majority of their members are running and connected."
          runbook: docs/how-to/troubleshooting.md#a-node-is-down-or-a-group-has-no-leader
      - alert: GrapeRequestsFailing
        # Leaves out probes, mistakes of clients, and the redirects and back-pressure that native clients retry.
        expr: |
          sum by (job, protocol) (rate(grape_api_requests_total{route!~"GET /(livez|healthz|readyz|startupz|metrics)|STATUS|ROUTE_QUERY|.*Health.*",
            status=~"408|429|499|5..|UNAVAILABLE|INTERNAL|UNKNOWN|DEADLINE_EXCEEDED|CANCELLED|RESOURCE_EXHAUSTED|TIMED_OUT|NO_QUORUM|IO_FAILURE|DATA_CORRUPT|QUARANTINED|STORAGE_FULL|MEMORY_LIMIT"}[5m]))
          / sum by (job, protocol) (rate(grape_api_requests_total{route!~"GET /(livez|healthz|readyz|startupz|metrics)|STATUS|ROUTE_QUERY|.*Health.*"}[5m])) > 0.01
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value | humanizePercentage }} of {{ $labels.protocol }} requests fail, time out or are shed"
          description: "Find the route, status and collection in grape_api_requests_total, and the request ids in the log."
          runbook: docs/how-to/troubleshooting.md#requests-fail-or-are-slow
      - alert: GrapeRequestsSlow
        # Covers reads of points and upserts. Snapshots and administration may take long.
        expr: |
          histogram_quantile(0.99, sum by (le, job, protocol, route) (rate(grape_api_request_seconds_bucket{
            route=~".*/points.*|qdrant.Points/.*|SEARCH|QUERY|GET|UPSERT|UPDATE|DELETE"}[5m]))) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The p99 latency of {{ $labels.route }} is {{ $value | humanizeDuration }}"
          description: "Look for 'Slow request' in the log. Adapt the threshold to your application."
          runbook: docs/how-to/troubleshooting.md#requests-fail-or-are-slow
      - alert: GrapeNodeSlow
        expr: max by (job, peer) (grape_node_slow) == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.peer }} is much slower than its peers"
          description: "Run grape status for the reason. Check the node's disk and processors."
          runbook: docs/how-to/troubleshooting.md#health-is-not-green
      - alert: GrapeClockOffset
        expr: abs(grape_clock_offset_seconds) > 5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The clocks of {{ $labels.instance }} and node {{ $labels.peer }} differ by {{ $value | humanizeDuration }}"
          description: "Check time synchronization on the node that differs from most others."
          runbook: docs/how-to/troubleshooting.md#health-is-not-green
      - alert: GrapeReplicaStalled
        expr: max by (job, reason) (grape_health_reasons{reason=~".+_stalled"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} groups report {{ $labels.reason }}"
          description: "A replica makes no progress. Run grape status to find its node."
          runbook: docs/how-to/troubleshooting.md#health-is-not-green
      - alert: GrapeStorageExhausted
        expr: max by (job, reason) (grape_health_reasons{reason=~"storage_full|memory_limit"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} groups report {{ $labels.reason }}"
          description: "A node has no space for writes. Run grape status for the node and the limit."
          runbook: docs/how-to/troubleshooting.md#the-disk-is-full
      - alert: GrapeDataDamaged
        expr: max by (job, reason) (grape_health_reasons{reason=~"damaged_points|diverged"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} groups report {{ $labels.reason }}"
          description: "No replica is known to be intact. Run grape status for the affected data."
          runbook: docs/how-to/troubleshooting.md#data-is-corrupt
      - alert: GrapeRepairBlocked
        expr: max by (job, reason) (grape_health_reasons{reason=~"quarantined"}) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} groups have a corrupt replica that is not being rebuilt"
          description: "Repair needs a healthy majority of the group. Start its other members."
          runbook: docs/how-to/troubleshooting.md#repair-is-blocked
      - alert: GrapeRepairSlow
        expr: grape_groups_under_repair > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has had replicas under repair for 30 minutes"
          description: "They cannot vote. Check that their groups have a leader and a healthy majority."
          runbook: docs/how-to/troubleshooting.md#repair-is-blocked
      - alert: GrapeReplicaDiverged
        expr: increase(grape_digest_mismatches_total[2h]) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has shards that differ from the leader's"
          description: "Repair is automatic only if a majority of the replicas agree."
          runbook: docs/how-to/troubleshooting.md#data-is-corrupt
      - alert: GrapeReplicaRepaired
        expr: increase(grape_replica_repairs_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} discarded a corrupt replica in order to rebuild it"
          description: "Check the disk and the memory of the node."
          runbook: docs/how-to/troubleshooting.md#data-is-corrupt
      - alert: GrapeCommitConflict
        expr: max by (instance, group) (grape_raft_commit_conflicts) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has committed entries that conflict with the leader of group {{ $labels.group }}"
          description: "A disk lost synced writes or was rolled back. Copy the data directories of all members, then replace this node."
          runbook: docs/how-to/operations.md#replace-a-node
      - alert: GrapeFrequentLeaderChanges
        expr: increase(grape_raft_leader_changes_total[10m]) > 6
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} observed {{ $value }} leader changes in 10 minutes"
          description: "Check for CPU overload, packet loss and slow disks. Compare grape_journal_sync_seconds with raft.election-timeout-ms."
          runbook: docs/how-to/troubleshooting.md#elections-are-frequent-or-slow
      - alert: GrapeReplicaLagging
        expr: max by (job, reason) (grape_health_reasons{reason=~"lagging"}) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} groups have a replica that is not keeping up"
          description: "Reads on that replica are delayed or stale. Reduce the write rate if the lag persists."
          runbook: docs/how-to/scale.md#add-a-node
      - alert: GrapeSlowJournalSync
        expr: histogram_quantile(0.99, sum by (le, instance) (rate(grape_journal_sync_seconds_bucket[5m]))) > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Journal sync p99 exceeds 100 ms on {{ $labels.instance }}"
          description: "Slow syncs delay writes. Check the disk."
          runbook: docs/how-to/troubleshooting.md#elections-are-frequent-or-slow
      - alert: GrapeStoreNearBudget
        expr: grape_store_bytes / grape_store_budget_bytes > 0.85
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of limits.node-budget-mib"
          description: "Writes fail with MEMORY_LIMIT near the budget. Raise the budget, delete data, or partition the cluster over more nodes."
          runbook: docs/how-to/scale.md#partition-a-cluster
      - alert: GrapeLowDiskSpace
        expr: grape_disk_free_bytes < 2e9
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B of free disk space"
          description: "Writes fail with STORAGE_FULL below journal.min-free-mib. Free disk space or drop a collection."
          runbook: docs/how-to/troubleshooting.md#the-disk-is-full
      - alert: GrapeCheckpointFailed
        expr: increase(grape_checkpoints_failed_total[30m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "A checkpoint failed on {{ $labels.instance }}"
          description: "Check the log and free disk space. The journal grows until a checkpoint succeeds."
          runbook: docs/how-to/troubleshooting.md#the-disk-is-full
      - alert: GrapeSnapshotCorrupt
        expr: increase(grape_snapshot_rejected_blocks_total[30m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} received snapshot blocks with invalid checksums"
          description: "Run grape checkpoint verify on the leader's data directory."
          runbook: docs/how-to/troubleshooting.md#data-is-corrupt
      - alert: GrapeAuthenticationFailures
        expr: rate(grape_authentication_failures_total[5m]) > 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} reports {{ $value }} authentication failures per second"
          description: "Check for clients with revoked API keys and for unauthorized connection attempts."
          runbook: docs/how-to/troubleshooting.md#authentication-fails
      - alert: GrapeCertificateExpiring
        expr: (grape_tls_certificate_expiry_timestamp_seconds > 0) - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires within 14 days"
          description: "New connections fail once it has expired."
          runbook: docs/how-to/security.md#rotate-certificates
      - alert: GrapeBackupOverdue
        expr: time() - max without (instance, pod) (grape_last_backup_timestamp_seconds) > 26 * 3600
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "No backup has succeeded in the last 26 hours"
          description: "Check the backup job, or schedule one."
          runbook: docs/how-to/backup.md#back-up-and-restore
      - alert: GrapePartitioningAdvised
        expr: max without (instance, pod) (grape_partitioning_advised) == 1
        for: 1h
        labels: { severity: info }
        annotations:
          summary: "The cluster is outgrowing its full copies"
          description: "grape status names the nodes. Enlarge them, or add nodes and partition the cluster."
          runbook: docs/how-to/scale.md#partition-a-cluster
      - alert: GrapeRepliesDropped
        expr: rate(grape_replies_dropped_total[5m]) > 10
        for: 5m
        labels: { severity: info }
        annotations:
          summary: "{{ $labels.instance }} is dropping {{ $value }} responses per second"
          description: "Check for slow or disconnected clients."
          runbook: docs/how-to/troubleshooting.md#a-client-cannot-connect
