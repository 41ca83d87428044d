# Alert rules for Prometheus. A test checks that every metric named here exists.
groups:
  - name: grape
    rules:
      - alert: GrapeNodeDown
        expr: up{job="grape"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          advice: "Look at its log; with a majority of the others the cluster goes on."
      - alert: GrapeNotReady
        expr: grape_ready == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is not ready"
          advice: "/readyz names the reasons."
      - alert: GrapeGroupWithoutLeader
        expr: grape_groups{role="leaderless"} > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} knows no leader of {{ $value }} groups"
          advice: "Writes to them wait. Are a majority of their members up, and do they reach each other?"
      - alert: GrapeShardUnavailable
        expr: grape_shards{state=~"unavailable|corrupt"} > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} shards are {{ $labels.state }} as {{ $labels.instance }} sees it"
          advice: "/shards names them."
      - alert: GrapeCommittedEntriesContradicted
        expr: max by (instance, group) (grape_raft_commit_conflicts) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has committed entries in group {{ $labels.group }} that its leader denies"
          advice: "A disk lost what it had forced, or was restored from an old copy. Keep every data directory; docs/operations.md says how to go on."
      - alert: GrapeLeadersKeepChanging
        expr: increase(grape_raft_leader_changes_total[10m]) > 6
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} saw {{ $value }} changes of leader in ten minutes"
          advice: "Slow disks, a loaded machine, or a lossy network; compare grape_journal_sync_seconds with raft.election-timeout-ms."
      - alert: GrapeApplyLag
        expr: max by (instance) (grape_apply_lag_entries) > 10000
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} committed entries behind"
          advice: "Its reads wait or are old. It catches up by itself when writes slow down."
      - alert: GrapeForceSlow
        expr: histogram_quantile(0.99, sum by (le, instance) (rate(grape_journal_sync_seconds_bucket[5m]))) > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "one force in a hundred takes more than 100 ms on {{ $labels.instance }}"
          advice: "Every write waits for it. Look at the disk."
      - alert: GrapeStoreNearBudget
        expr: grape_store_bytes / grape_store_budget_bytes > 0.85
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of limits.node-budget-mib"
          advice: "Before it is full, writes are refused with MEMORY_LIMIT: delete points, add nodes, or raise the budget."
      - alert: GrapeDiskNearFull
        expr: grape_disk_free_bytes < 2e9
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "the disk of {{ $labels.instance }} has {{ $value | humanize1024 }}B left"
          advice: "Before it is full, points are refused with STORAGE_FULL: make room, drop a collection, or add nodes."
      - alert: GrapeCheckpointsFail
        expr: increase(grape_checkpoints_failed_total[30m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} could not write a checkpoint"
          advice: "Make room on the disk; the journal cannot shrink until one is written."
      - alert: GrapeSnapshotDamaged
        expr: increase(grape_snapshot_rejected_blocks_total[30m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} was sent blocks with a wrong checksum"
          advice: "Run grape checkpoint verify on the leader's data."
      - alert: GrapeAuthenticationFailures
        expr: rate(grape_authentication_failures_total[5m]) > 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} connects a second without good credentials at {{ $labels.instance }}"
          advice: "A client with an old key, or somebody who tries."
      - alert: GrapeRepliesDropped
        expr: rate(grape_replies_dropped_total[5m]) > 10
        for: 5m
        labels: { severity: info }
        annotations:
          summary: "{{ $labels.instance }} drops {{ $value }} replies a second"
          advice: "A client does not poll fast enough, or is gone."
