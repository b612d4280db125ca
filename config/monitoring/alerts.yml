# Prometheus alert rules for Floe. docs/operating/alerts.md says what to do about each.
#
# The nodes of one cluster must have the same labels cluster, namespace and job, and two clusters
# must differ in one of them. Only job is required, and its name must contain "floe".
groups:
  - name: floe
    rules:
      # Every node reports findings, and one that is cut off reports faults that the others do not
      # have. So take the metadata leader's view, and the worst view only if there is no leader.
      - record: cluster:floe_doctor_partitions:max
        expr: |
          max by (cluster, namespace, job, kind) (
            floe_doctor_partitions and on (cluster, namespace, job, instance) floe_metadata_is_leader == 1
          )
          or max by (cluster, namespace, job, kind) (floe_doctor_partitions)

      - record: cluster:floe_doctor_findings:max
        expr: |
          max by (cluster, namespace, job, kind) (
            floe_doctor_findings and on (cluster, namespace, job, instance) floe_metadata_is_leader == 1
          )
          or max by (cluster, namespace, job, kind) (floe_doctor_findings)

      # Continuous when a group moves to another coordinator.
      - record: group:floe_group_lag_seconds:max
        expr: |
          max by (cluster, namespace, job, group, topic) (max_over_time(floe_group_lag_seconds[2m]))

      # A process that waits for its cluster answers scrapes, but without floe_build_info.
      - alert: FloeNodeDown
        expr: |
          up{job=~".*floe.*"} unless on (cluster, namespace, job, instance) floe_build_info
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The node at {{ $labels.instance }} does not answer, or has not finished starting."
          runbook: docs/operating/alerts.md#floenodedown

      # Silent if FloeNodeDown accounts for as many nodes as are unreachable.
      - alert: FloeNodeUnreachable
        expr: |
          max by (cluster, namespace, job, peer) (floe_peer_connected) == 0
          unless on (cluster, namespace, job) (
            count by (cluster, namespace, job) (max by (cluster, namespace, job, peer) (floe_peer_connected) == 0)
            <= count by (cluster, namespace, job) (
              up{job=~".*floe.*"} unless on (cluster, namespace, job, instance) floe_build_info
            )
          )
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "No other node can reach node {{ $labels.peer }}."
          runbook: docs/operating/alerts.md#floenodeunreachable

      - alert: FloeNoMetadataLeader
        expr: |
          group by (cluster, namespace, job) (up{job=~".*floe.*"} or floe_metadata_is_leader)
          unless on (cluster, namespace, job) floe_metadata_is_leader == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No node leads the metadata quorum."
          runbook: docs/operating/alerts.md#floenometadataleader

      - alert: FloePartitionsUnwritable
        expr: |
          max without (kind) (
            cluster:floe_doctor_partitions:max{kind=~"NOT_WRITABLE|WRITER_IN_TROUBLE|FAILING_OVER"}
          ) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "At least {{ $value }} partitions refuse writes."
          runbook: docs/operating/alerts.md#floepartitionsunwritable

      - alert: FloePartitionsUnreadable
        expr: |
          cluster:floe_doctor_partitions:max{kind="NOT_READABLE"} > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} partitions have records without a live replica."
          runbook: docs/operating/alerts.md#floepartitionsunreadable

      - alert: FloeDataLostOrDamaged
        expr: |
          cluster:floe_doctor_partitions:max{kind=~"DATA_LOST|DATA_DAMAGED"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} partitions have records that no replica can serve ({{ $labels.kind }})."
          runbook: docs/operating/alerts.md#floedatalostordamaged

      - alert: FloeReplicaDamaged
        expr: |
          increase(floe_scrub_damaged_total[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "The node at {{ $labels.instance }} found a damaged replica on its disk."
          runbook: docs/operating/alerts.md#floereplicadamaged

      - alert: FloeUnderReplicated
        expr: |
          cluster:floe_doctor_partitions:max{kind="UNDER_REPLICATED"} > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} partitions have fewer replicas than their replication factor."
          runbook: docs/operating/alerts.md#floeunderreplicated

      - alert: FloeDiskFull
        expr: |
          cluster:floe_doctor_findings:max{kind="DISK_FULL"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The disks of {{ $value }} nodes accept no more records."
          runbook: docs/operating/alerts.md#floediskfull

      # The short range ends the alert after a burst. The last line waits for enough samples.
      - alert: FloeDiskFillingUp
        expr: |
          floe_disk_free_bytes
          and predict_linear(floe_disk_free_bytes[1h], 6 * 3600) < 0
          and predict_linear(floe_disk_free_bytes[10m], 6 * 3600) < 0
          and floe_disk_free_bytes offset 10m
        for: 20m
        labels:
          severity: warning
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full within 6 hours; {{ $value | humanize1024 }}B are free."
          runbook: docs/operating/alerts.md#floediskfillingup

      - alert: FloeSlowSyncs
        expr: |
          histogram_quantile(0.99, rate(floe_store_sync_duration_seconds_bucket[5m])) > 0.25
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The slowest 1% of the syncs on {{ $labels.instance }} take over {{ $value | humanizeDuration }}."
          runbook: docs/operating/alerts.md#floeslowsyncs

      # A group that replays old records has a high lag too, but one that shrinks.
      - alert: FloeConsumerLagGrowing
        expr: |
          group:floe_group_lag_seconds:max > 300
          and group:floe_group_lag_seconds:max > group:floe_group_lag_seconds:max offset 10m
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Group {{ $labels.group }} is {{ $value | humanizeDuration }} behind on topic {{ $labels.topic }}, and falling further behind."
          runbook: docs/operating/alerts.md#floeconsumerlaggrowing

      - alert: FloeQueueBlocked
        expr: |
          cluster:floe_doctor_findings:max{kind=~"DEAD_LETTERS_BLOCKED|SHARE_PARTITION_UNAVAILABLE"} > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Records of a share group cannot be delivered or dead-lettered ({{ $labels.kind }})."
          runbook: docs/operating/alerts.md#floequeueblocked

      - alert: FloeQueueStalled
        expr: |
          sum by (cluster, namespace, job, group, topic) (floe_share_stalled_partitions) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Failing records have filled {{ $value }} partitions of topic {{ $labels.topic }} for group {{ $labels.group }}."
          runbook: docs/operating/alerts.md#floequeuestalled

      - alert: FloeLongTransaction
        expr: |
          cluster:floe_doctor_partitions:max{kind="LONG_TRANSACTION"} > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Open transactions hold read_committed consumers of {{ $value }} partitions back."
          runbook: docs/operating/alerts.md#floelongtransaction

      - alert: FloeClockWrong
        expr: |
          cluster:floe_doctor_findings:max{kind=~"CLOCK_OFF|CLOCKS_DISAGREE|CLOCK_UNCONFIRMED"} > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "A node's clock is wrong or cannot be checked ({{ $labels.kind }})."
          runbook: docs/operating/alerts.md#floeclockwrong

      - alert: FloeCompactionBlocked
        expr: |
          cluster:floe_doctor_findings:max{kind=~"COMPACTION_BLOCKED|COMPACTION_STUCK"} > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Compaction cannot go on ({{ $labels.kind }}), so compacted topics keep growing."
          runbook: docs/operating/alerts.md#floecompactionblocked

      - alert: FloeObjectStoreUnusable
        expr: |
          cluster:floe_doctor_findings:max{kind=~"OBJECT_STORE_UNUSABLE|TIERING_NOT_CONFIGURED"} > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "A node cannot use the object store ({{ $labels.kind }}), so evicted records cannot be read there."
          runbook: docs/operating/alerts.md#floeobjectstoreunusable

      - alert: FloeTieringBehind
        expr: |
          cluster:floe_doctor_findings:max{kind=~"RESTORE_POINT_STALE|TIERING_BLOCKED|OBJECT_DAMAGED"} > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Tiered storage is behind ({{ $labels.kind }}), so disks fill and a restore would lose more."
          runbook: docs/operating/alerts.md#floetieringbehind

      - alert: FloeMirrorFailed
        expr: |
          cluster:floe_doctor_findings:max{kind="MIRROR_FAILED"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "A mirror has stopped copying a topic."
          runbook: docs/operating/alerts.md#floemirrorfailed

      - alert: FloeMirrorBehind
        expr: |
          cluster:floe_doctor_findings:max{kind=~"MIRROR_BEHIND|MIRROR_STALLED|MIRROR_SYNC_FAILING"} > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "A mirror does not keep up with its source ({{ $labels.kind }})."
          runbook: docs/operating/alerts.md#floemirrorbehind

      - alert: FloeMirrorSourceWritten
        expr: |
          cluster:floe_doctor_findings:max{kind="MIRROR_SOURCE_WRITTEN"} > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "A promoted topic was written at the source of its mirror."
          runbook: docs/operating/alerts.md#floemirrorsourcewritten

      - alert: FloeScheduleLate
        expr: |
          cluster:floe_doctor_findings:max{kind=~"SCHEDULE_LATE|SCHEDULE_BLOCKED"} > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Scheduled records are not delivered on time ({{ $labels.kind }})."
          runbook: docs/operating/alerts.md#floeschedulelate

      - alert: FloeTableStopped
        expr: |
          cluster:floe_doctor_findings:max{kind="TABLE_STOPPED"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "A table has stopped, and holds back the retention of its topic."
          runbook: docs/operating/alerts.md#floetablestopped

      - alert: FloeTableBehind
        expr: |
          cluster:floe_doctor_findings:max{kind=~"TABLE_FAILING|TABLE_BEHIND"} > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "A table fails or is behind ({{ $labels.kind }}), which can hold back the retention of its topic."
          runbook: docs/operating/alerts.md#floetablebehind

      # The counts belong to the table, and move between nodes with its worker.
      - alert: FloeTableErrorRows
        expr: |
          max by (cluster, namespace, job, table) (floe_table_error_rows)
          - min by (cluster, namespace, job, table) (min_over_time(floe_table_error_rows[30m])) > 0
          or
          max by (cluster, namespace, job, table) (floe_table_inexact_rows)
          - min by (cluster, namespace, job, table) (min_over_time(floe_table_inexact_rows[30m])) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "At least {{ $value }} records became error rows or inexact rows of table {{ $labels.table }} in 30 minutes."
          runbook: docs/operating/alerts.md#floetableerrorrows

      - alert: FloeTableMayDiffer
        expr: |
          max by (cluster, namespace, job, table) (floe_table_warnings) > 0
          unless on (cluster, namespace, job, table) floe_table_state{state=~"off|dropping"}
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Table {{ $labels.table }} may differ from its source."
          runbook: docs/operating/alerts.md#floetablemaydiffer

      - alert: FloeCertificateExpiring
        expr: |
          min without (name) (floe_certificate_expiry_timestamp_seconds) - time() < 14 * 24 * 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A certificate of the node at {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          runbook: docs/operating/alerts.md#floecertificateexpiring

      - alert: FloeAuditEventsDropped
        expr: |
          increase(floe_audit_dropped_total[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "Events are missing from the audit log of the node at {{ $labels.instance }}."
          runbook: docs/operating/alerts.md#floeauditeventsdropped
