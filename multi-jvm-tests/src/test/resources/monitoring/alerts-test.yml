# For `promtool test rules`. Each case lists all alerts that fire, so it also shows which stay quiet.
rule_files:
  - ../../../../../config/monitoring/alerts.yml
evaluation_interval: 1m
tests:
  - name: a healthy, idle cluster
    interval: 1m
    input_series:
      - series: 'up{job="floe", cluster="a", instance="n1"}'
        values: 1x60
      - series: 'floe_build_info{job="floe", cluster="a", instance="n1"}'
        values: 1x60
      - series: 'floe_metadata_is_leader{job="floe", cluster="a", instance="n1"}'
        values: 1x60
      - series: 'up{job="floe", cluster="a", instance="n2"}'
        values: 1x60
      - series: 'floe_build_info{job="floe", cluster="a", instance="n2"}'
        values: 1x60
      - series: 'floe_metadata_is_leader{job="floe", cluster="a", instance="n2"}'
        values: 0x60
      - series: 'floe_peer_connected{job="floe", cluster="a", instance="n1", peer="2"}'
        values: 1x60
      - series: 'floe_doctor_partitions{job="floe", cluster="a", instance="n1", kind="NOT_WRITABLE"}'
        values: 0x60
      - series: 'floe_doctor_partitions{job="floe", cluster="a", instance="n1", kind="FORCED_GAP"}'
        values: 4x60
      - series: 'floe_doctor_findings{job="floe", cluster="a", instance="n1", kind="DISK_FULL"}'
        values: 0x60
      - series: 'floe_scrub_damaged_total{job="floe", cluster="a", instance="n1"}'
        values: 3x60
      - series: 'floe_disk_free_bytes{job="floe", cluster="a", instance="n1"}'
        values: 50x60
      - series: 'floe_store_sync_duration_seconds_bucket{job="floe", cluster="a", instance="n1", le="0.25"}'
        values: 7x60
      - series: 'floe_store_sync_duration_seconds_bucket{job="floe", cluster="a", instance="n1", le="+Inf"}'
        values: 9x60
      - series: 'floe_group_lag_seconds{job="floe", cluster="a", instance="n1", group="g", topic="t"}'
        values: 0x60
      - series: 'up{job="other", instance="n9"}'
        values: 0x60
    promql_expr_test:
      - expr: count(count_over_time(ALERTS{alertstate="firing"}[60m]))
        eval_time: 60m
        exp_samples: []

  - name: a busy cluster with a burst, a replay, a short restart and an election
    interval: 1m
    input_series:
      - series: 'up{job="floe", cluster="a", instance="n1"}'
        values: 1x20 0 1x68
      - series: 'floe_build_info{job="floe", cluster="a", instance="n1"}'
        values: 1x20 stale 1x68
      - series: 'floe_metadata_is_leader{job="floe", cluster="a", instance="n1"}'
        values: 1x20 stale 0x68
      - series: 'up{job="floe", cluster="a", instance="n2"}'
        values: 1x90
      - series: 'floe_build_info{job="floe", cluster="a", instance="n2"}'
        values: 1x90
      - series: 'floe_metadata_is_leader{job="floe", cluster="a", instance="n2"}'
        values: 0x21 1x68
      - series: 'floe_peer_connected{job="floe", cluster="a", instance="n2", peer="1"}'
        values: 1x20 0 1x68
      - series: 'floe_doctor_partitions{job="floe", cluster="a", instance="n2", kind="FAILING_OVER"}'
        values: 0x20 5 0x68
      - series: 'floe_doctor_partitions{job="floe", cluster="a", instance="n2", kind="UNDER_REPLICATED"}'
        values: 0x20 9x7 0x60
      - series: 'floe_doctor_partitions{job="floe", cluster="a", instance="n2", kind="LAGGING"}'
        values: 9x90
      - series: 'floe_disk_free_bytes{job="floe", cluster="a", instance="n1"}'
        values: 1000-1x90
      - series: 'floe_disk_free_bytes{job="floe", cluster="a", instance="n2"}'
        values: 1000x40 1000-40x8 680x40
      - series: 'floe_store_sync_duration_seconds_bucket{job="floe", cluster="a", instance="n2", le="0.05"}'
        values: 0+5000x90
      - series: 'floe_store_sync_duration_seconds_bucket{job="floe", cluster="a", instance="n2", le="0.25"}'
        values: 0+5970x90
      - series: 'floe_store_sync_duration_seconds_bucket{job="floe", cluster="a", instance="n2", le="10"}'
        values: 0+6000x90
      - series: 'floe_store_sync_duration_seconds_bucket{job="floe", cluster="a", instance="n2", le="+Inf"}'
        values: 0+6000x90
      - series: 'floe_group_lag_seconds{job="floe", cluster="a", instance="n2", group="replay", topic="t"}'
        values: 90000-600x90
      - series: 'floe_group_lag_seconds{job="floe", cluster="a", instance="n2", group="steady", topic="t"}'
        values: 10+1x90
      - series: 'floe_group_lag_seconds{job="floe", cluster="a", instance="n2", group="batch", topic="t"}'
        values: 0+60x15 0+60x15 0+60x15 0+60x15
    promql_expr_test:
      - expr: count(count_over_time(ALERTS{alertstate="firing"}[90m]))
        eval_time: 90m
        exp_samples: []

  - name: a node that is down and one that is stuck starting, with one alert each
    interval: 1m
    input_series:
      - series: 'up{job="floe", cluster="a", instance="n1"}'
        values: 1x9
      - series: 'floe_build_info{job="floe", cluster="a", instance="n1"}'
        values: 1x9
      - series: 'floe_metadata_is_leader{job="floe", cluster="a", instance="n1"}'
        values: 1x9
      - series: 'up{job="floe", cluster="a", instance="n2"}'
        values: 1x9
      - series: 'floe_build_info{job="floe", cluster="a", instance="n2"}'
        values: 1x9
      - series: 'floe_metadata_is_leader{job="floe", cluster="a", instance="n2"}'
        values: 0x9
      - series: 'up{job="floe", cluster="a", instance="n3"}'
        values: 1 1 0x7
      - series: 'floe_build_info{job="floe", cluster="a", instance="n3"}'
        values: 1 1 stale
      - series: 'floe_peer_connected{job="floe", cluster="a", instance="n1", peer="3"}'
        values: 1 1 0x7
      - series: 'floe_peer_connected{job="floe", cluster="a", instance="n2", peer="3"}'
        values: 1 1 0x7
      - series: 'up{job="floe", cluster="b", instance="n3"}'
        values: 1x9
      - series: 'floe_build_info{job="floe", cluster="b", instance="n3"}'
        values: 1x9
      - series: 'floe_metadata_is_leader{job="floe", cluster="b", instance="n3"}'
        values: 1x9
      - series: 'up{job="floe", cluster="b", instance="n4"}'
        values: 1x9
    promql_expr_test:
      - expr: &firing count without (alertstate, severity, job) (ALERTS{alertstate="firing"})
        eval_time: 0m
        exp_samples: []
      - expr: *firing
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="FloeNodeDown", cluster="a", instance="n3"}', value: 1}
          - {labels: '{alertname="FloeNodeDown", cluster="b", instance="n4"}', value: 1}

  - name: a node that is cut off, whose view of the cluster is wrong
    interval: 1m
    input_series:
      - series: 'up{job="floe", cluster="a", instance="n1"}'
        values: 1x9
      - series: 'floe_build_info{job="floe", cluster="a", instance="n1"}'
        values: 1x9
      - series: 'floe_metadata_is_leader{job="floe", cluster="a", instance="n1"}'
        values: 1x9
      - series: 'up{job="floe", cluster="a", instance="n2"}'
        values: 1x9
      - series: 'floe_build_info{job="floe", cluster="a", instance="n2"}'
        values: 1x9
      - series: 'floe_metadata_is_leader{job="floe", cluster="a", instance="n2"}'
        values: 0x9
      - series: 'up{job="floe", cluster="a", instance="n3"}'
        values: 1x9
      - series: 'floe_build_info{job="floe", cluster="a", instance="n3"}'
        values: 1x9
      - series: 'floe_metadata_is_leader{job="floe", cluster="a", instance="n3"}'
        values: 0x9
      - series: 'floe_peer_connected{job="floe", cluster="a", instance="n1", peer="2"}'
        values: 1x9
      - series: 'floe_peer_connected{job="floe", cluster="a", instance="n1", peer="3"}'
        values: 0x9
      - series: 'floe_peer_connected{job="floe", cluster="a", instance="n2", peer="1"}'
        values: 1x9
      - series: 'floe_peer_connected{job="floe", cluster="a", instance="n2", peer="3"}'
        values: 0x9
      - series: 'floe_peer_connected{job="floe", cluster="a", instance="n3", peer="1"}'
        values: 0x9
      - series: 'floe_peer_connected{job="floe", cluster="a", instance="n3", peer="2"}'
        values: 0x9
      - series: 'floe_doctor_partitions{job="floe", cluster="a", instance="n1", kind="NOT_WRITABLE"}'
        values: 0x9
      - series: 'floe_doctor_partitions{job="floe", cluster="a", instance="n3", kind="NOT_WRITABLE"}'
        values: 8x9
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="FloeNodeUnreachable", cluster="a", peer="3"}', value: 1}

  - name: one cluster's leader does not hide that another has none
    interval: 1m
    input_series:
      - series: 'up{job="floe", cluster="a", instance="n1"}'
        values: 1x9
      - series: 'floe_build_info{job="floe", cluster="a", instance="n1"}'
        values: 1x9
      - series: 'floe_metadata_is_leader{job="floe", cluster="a", instance="n1"}'
        values: 0x9
      - series: 'up{job="floe", cluster="a", instance="n2"}'
        values: 1x9
      - series: 'floe_build_info{job="floe", cluster="a", instance="n2"}'
        values: 1x9
      - series: 'floe_metadata_is_leader{job="floe", cluster="a", instance="n2"}'
        values: 0x9
      - series: 'up{job="floe", cluster="b", instance="n1"}'
        values: 1x9
      - series: 'floe_build_info{job="floe", cluster="b", instance="n1"}'
        values: 1x9
      - series: 'floe_metadata_is_leader{job="floe", cluster="b", instance="n1"}'
        values: 1x9
      - series: 'floe_doctor_partitions{job="floe", cluster="a", instance="n1", kind="NOT_WRITABLE"}'
        values: 3x9
      - series: 'floe_doctor_partitions{job="floe", cluster="a", instance="n2", kind="NOT_WRITABLE"}'
        values: 3x9
      - series: 'floe_doctor_partitions{job="floe", cluster="b", instance="n1", kind="NOT_WRITABLE"}'
        values: 0x9
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="FloeNoMetadataLeader", cluster="a"}', value: 1}
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="FloeNoMetadataLeader", cluster="a"}', value: 1}
          - {labels: '{alertname="FloePartitionsUnwritable", cluster="a"}', value: 1}
    alert_rule_test:
      - alertname: FloePartitionsUnwritable
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: floe, cluster: a, severity: critical}
            exp_annotations:
              summary: At least 3 partitions refuse writes.
              runbook: docs/operating/alerts.md#floepartitionsunwritable

  - name: findings that two nodes report
    interval: 1m
    input_series:
      - series: 'up{job="floe", cluster="a", instance="n1"}'
        values: 1x9
      - series: 'floe_build_info{job="floe", cluster="a", instance="n1"}'
        values: 1x9
      - series: 'floe_metadata_is_leader{job="floe", cluster="a", instance="n1"}'
        values: 1x9
      - series: 'up{job="floe", cluster="a", instance="n2"}'
        values: 1x9
      - series: 'floe_build_info{job="floe", cluster="a", instance="n2"}'
        values: 1x9
      - series: 'floe_metadata_is_leader{job="floe", cluster="a", instance="n2"}'
        values: 0x9
      - series: 'floe_doctor_partitions{job="floe", cluster="a", instance="n1", kind="DATA_LOST"}'
        values: 2x9
      - series: 'floe_doctor_partitions{job="floe", cluster="a", instance="n1", kind="DATA_DAMAGED"}'
        values: 2x9
      - series: 'floe_doctor_partitions{job="floe", cluster="a", instance="n1", kind="NOT_READABLE"}'
        values: 2x9
      - series: 'floe_doctor_partitions{job="floe", cluster="a", instance="n2", kind="DATA_LOST"}'
        values: 2x9
      - series: 'floe_doctor_partitions{job="floe", cluster="a", instance="n2", kind="DATA_DAMAGED"}'
        values: 2x9
      - series: 'floe_doctor_partitions{job="floe", cluster="a", instance="n2", kind="NOT_READABLE"}'
        values: 2x9
      - series: 'floe_doctor_findings{job="floe", cluster="a", instance="n1", kind="DISK_FULL"}'
        values: 1x9
      - series: 'floe_doctor_findings{job="floe", cluster="a", instance="n2", kind="DISK_FULL"}'
        values: 1x9
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="FloeDataLostOrDamaged", cluster="a", kind="DATA_LOST"}', value: 1}
          - {labels: '{alertname="FloeDataLostOrDamaged", cluster="a", kind="DATA_DAMAGED"}', value: 1}
          - {labels: '{alertname="FloePartitionsUnreadable", cluster="a", kind="NOT_READABLE"}', value: 1}
          - {labels: '{alertname="FloeDiskFull", cluster="a", kind="DISK_FULL"}', value: 1}

  - name: under-replication for 10 minutes, across an election
    interval: 1m
    input_series:
      - series: 'floe_metadata_is_leader{job="floe", cluster="a", instance="n1"}'
        values: 1x4 0x10
      - series: 'floe_metadata_is_leader{job="floe", cluster="a", instance="n2"}'
        values: 0x5 1x9
      - series: 'floe_doctor_partitions{job="floe", cluster="a", instance="n1", kind="UNDER_REPLICATED"}'
        values: 4x15
      - series: 'floe_doctor_partitions{job="floe", cluster="a", instance="n2", kind="UNDER_REPLICATED"}'
        values: 4x15
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="FloeUnderReplicated", cluster="a", kind="UNDER_REPLICATED"}', value: 1}

  - name: a transaction that holds consumers back, and then ends
    interval: 1m
    input_series:
      - series: 'floe_metadata_is_leader{job="floe", cluster="a", instance="n1"}'
        values: 1x15
      - series: 'floe_doctor_partitions{job="floe", cluster="a", instance="n1", kind="OPEN_TRANSACTION"}'
        values: 1x15
      - series: 'floe_doctor_partitions{job="floe", cluster="a", instance="n1", kind="LONG_TRANSACTION"}'
        values: 6x8 stale
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="FloeLongTransaction", cluster="a", kind="LONG_TRANSACTION"}', value: 1}
      - expr: *firing
        eval_time: 10m
        exp_samples: []

  - name: a clock that stays wrong, and one that has jumped
    interval: 1m
    input_series:
      - series: 'floe_metadata_is_leader{job="floe", cluster="a", instance="n1"}'
        values: 1x30
      - series: 'floe_doctor_findings{job="floe", cluster="a", instance="n1", kind="CLOCK_OFF", severity="WARN"}'
        values: 1x20 stale
      - series: 'floe_doctor_findings{job="floe", cluster="a", instance="n1", kind="CLOCK_JUMPED", severity="INFO"}'
        values: 1x20 stale
    promql_expr_test:
      - expr: *firing
        eval_time: 14m
        exp_samples: []
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="FloeClockWrong", cluster="a", kind="CLOCK_OFF"}', value: 1}

  - name: compaction that is blocked for long, and stuck for a moment
    interval: 1m
    input_series:
      - series: 'floe_metadata_is_leader{job="floe", cluster="a", instance="n1"}'
        values: 1x30
      - series: 'floe_doctor_findings{job="floe", cluster="a", instance="n1", kind="COMPACTION_BLOCKED", severity="WARN"}'
        values: 1x20 stale
      - series: 'floe_doctor_findings{job="floe", cluster="a", instance="n1", kind="COMPACTION_STUCK", severity="WARN"}'
        values: 1x5 stale
    promql_expr_test:
      - expr: *firing
        eval_time: 14m
        exp_samples: []
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="FloeCompactionBlocked", cluster="a", kind="COMPACTION_BLOCKED"}', value: 1}
      - expr: *firing
        eval_time: 23m
        exp_samples: []

  - name: an object store that is down, and the restore point that ages with it
    interval: 1m
    input_series:
      - series: 'floe_metadata_is_leader{job="floe", cluster="a", instance="n1"}'
        values: 1x30
      - series: 'floe_doctor_findings{job="floe", cluster="a", instance="n1", kind="OBJECT_STORE_UNUSABLE", severity="ERROR"}'
        values: 1x10 stale
      - series: 'floe_doctor_findings{job="floe", cluster="a", instance="n1", kind="RESTORE_POINT_STALE", severity="WARN"}'
        values: 1x20 stale
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="FloeObjectStoreUnusable", cluster="a", kind="OBJECT_STORE_UNUSABLE"}', value: 1}
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="FloeTieringBehind", cluster="a", kind="RESTORE_POINT_STALE"}', value: 1}

  - name: a missing dead-letter topic stalls a queue whose leader moves
    interval: 1m
    input_series:
      - series: 'floe_metadata_is_leader{job="floe", cluster="a", instance="n1"}'
        values: 1x30
      - series: 'floe_doctor_findings{job="floe", cluster="a", instance="n1", kind="DEAD_LETTERS_BLOCKED", severity="ERROR"}'
        values: 1x8 stale
      - series: 'floe_share_stalled_partitions{job="floe", cluster="a", instance="n1", group="g", topic="t"}'
        values: 1x5 stale
      - series: 'floe_share_stalled_partitions{job="floe", cluster="a", instance="n2", group="g", topic="t"}'
        values: _x6 1x10
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="FloeQueueBlocked", cluster="a", kind="DEAD_LETTERS_BLOCKED"}', value: 1}
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="FloeQueueStalled", cluster="a", group="g", topic="t"}', value: 1}

  - name: a mirror fails a topic and falls behind, and its source is written
    interval: 1m
    input_series:
      - series: 'floe_metadata_is_leader{job="floe", cluster="a", instance="n1"}'
        values: 1x30
      - series: 'floe_doctor_findings{job="floe", cluster="a", instance="n1", kind="MIRROR_FAILED", severity="ERROR"}'
        values: 1x4 stale
      - series: 'floe_doctor_findings{job="floe", cluster="a", instance="n1", kind="MIRROR_BEHIND", severity="WARN"}'
        values: 1x15
      - series: 'floe_doctor_findings{job="floe", cluster="a", instance="n1", kind="MIRROR_SOURCE_WRITTEN", severity="WARN"}'
        values: _x8 1x8
    promql_expr_test:
      - expr: *firing
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="FloeMirrorFailed", cluster="a", kind="MIRROR_FAILED"}', value: 1}
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="FloeMirrorBehind", cluster="a", kind="MIRROR_BEHIND"}', value: 1}
          - {labels: '{alertname="FloeMirrorSourceWritten", cluster="a", kind="MIRROR_SOURCE_WRITTEN"}', value: 1}

  - name: tables stop, fail and fall behind
    interval: 1m
    input_series:
      - series: 'floe_metadata_is_leader{job="floe", cluster="a", instance="n1"}'
        values: 1x30
      - series: 'floe_doctor_findings{job="floe", cluster="a", instance="n1", kind="TABLE_STOPPED", severity="ERROR"}'
        values: 1x4 stale
      - series: 'floe_doctor_findings{job="floe", cluster="a", instance="n1", kind="TABLE_FAILING", severity="WARN"}'
        values: 1x15
      - series: 'floe_doctor_findings{job="floe", cluster="a", instance="n1", kind="TABLE_BEHIND", severity="WARN"}'
        values: 1x15
    promql_expr_test:
      - expr: *firing
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="FloeTableStopped", cluster="a", kind="TABLE_STOPPED"}', value: 1}
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="FloeTableBehind", cluster="a", kind="TABLE_FAILING"}', value: 1}
          - {labels: '{alertname="FloeTableBehind", cluster="a", kind="TABLE_BEHIND"}', value: 1}

  - name: a schedule topic is blocked
    interval: 1m
    input_series:
      - series: 'floe_doctor_findings{job="floe", cluster="a", instance="n1", kind="SCHEDULE_BLOCKED", severity="ERROR"}'
        values: 1x15
    promql_expr_test:
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="FloeScheduleLate", cluster="a", kind="SCHEDULE_BLOCKED"}', value: 1}

  - name: two tables move to another worker, and one gains error rows meanwhile
    interval: 1m
    input_series:
      - series: 'floe_table_error_rows{job="floe", cluster="a", instance="n1", table="old"}'
        values: 7x4 stale
      - series: 'floe_table_error_rows{job="floe", cluster="a", instance="n2", table="old"}'
        values: _x5 7x40
      - series: 'floe_table_error_rows{job="floe", cluster="a", instance="n1", table="new"}'
        values: 7x4 stale
      - series: 'floe_table_error_rows{job="floe", cluster="a", instance="n2", table="new"}'
        values: _x5 9x40
    promql_expr_test:
      - expr: *firing
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="FloeTableErrorRows", cluster="a", table="new"}', value: 1}
      - expr: *firing
        eval_time: 40m
        exp_samples: []

  - name: one table gains inexact rows, one also gains error rows, and one gains neither
    interval: 1m
    input_series:
      - series: 'floe_table_error_rows{job="floe", cluster="a", instance="n1", table="inexact"}'
        values: 0x45
      - series: 'floe_table_inexact_rows{job="floe", cluster="a", instance="n1", table="inexact"}'
        values: 0x4 2x40
      - series: 'floe_table_error_rows{job="floe", cluster="a", instance="n1", table="both"}'
        values: 0x4 1x40
      - series: 'floe_table_inexact_rows{job="floe", cluster="a", instance="n1", table="both"}'
        values: 0x4 2x40
      - series: 'floe_table_inexact_rows{job="floe", cluster="a", instance="n1", table="neither"}'
        values: 7x45
    promql_expr_test:
      - expr: *firing
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="FloeTableErrorRows", cluster="a", table="inexact"}', value: 1}
          - {labels: '{alertname="FloeTableErrorRows", cluster="a", table="both"}', value: 1}
      - expr: *firing
        eval_time: 40m
        exp_samples: []

  - name: one table has warnings for a while, one has none, and one is off
    interval: 1m
    input_series:
      - series: 'floe_table_warnings{job="floe", cluster="a", instance="n1", table="warned"}'
        values: 2x9 0x9
      - series: 'floe_table_warnings{job="floe", cluster="a", instance="n1", table="fine"}'
        values: 0x19
      - series: 'floe_table_warnings{job="floe", cluster="a", instance="n1", table="retired"}'
        values: 1x19
      - series: 'floe_table_state{job="floe", cluster="a", instance="n1", table="retired", state="off"}'
        values: 1x19
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="FloeTableMayDiffer", cluster="a", table="warned"}', value: 1}
      - expr: *firing
        eval_time: 15m
        exp_samples: []

  - name: disks that are full in 5 and in 8 hours
    interval: 1m
    input_series:
      - series: 'floe_disk_free_bytes{job="floe", cluster="a", instance="n1"}'
        values: 340-1x40
      - series: 'floe_disk_free_bytes{job="floe", cluster="a", instance="n2"}'
        values: 520-1x40
    promql_expr_test:
      - expr: *firing
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="FloeDiskFillingUp", cluster="a", instance="n1"}', value: 1}

  - name: a slow and damaged disk
    interval: 1m
    input_series:
      - series: 'floe_store_sync_duration_seconds_bucket{job="floe", cluster="a", instance="n1", le="0.25"}'
        values: 0+90x20
      - series: 'floe_store_sync_duration_seconds_bucket{job="floe", cluster="a", instance="n1", le="1"}'
        values: 0+100x20
      - series: 'floe_store_sync_duration_seconds_bucket{job="floe", cluster="a", instance="n1", le="+Inf"}'
        values: 0+100x20
      - series: 'floe_scrub_damaged_total{job="floe", cluster="a", instance="n1"}'
        values: 0x10 1x9
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="FloeSlowSyncs", cluster="a", instance="n1"}', value: 1}
          - {labels: '{alertname="FloeReplicaDamaged", cluster="a", instance="n1"}', value: 1}

  - name: a stopped consumer whose coordinator moves
    interval: 1m
    input_series:
      - series: 'floe_group_lag_seconds{job="floe", cluster="a", instance="n1", group="g", topic="t"}'
        values: 0+60x17 stale
      - series: 'floe_group_lag_seconds{job="floe", cluster="a", instance="n2", group="g", topic="t"}'
        values: _x19 1140+60x20
      - series: 'floe_group_lag_seconds{job="floe", cluster="b", instance="n1", group="g", topic="t"}'
        values: 0x40
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: []
      - expr: *firing
        eval_time: 26m
        exp_samples:
          - {labels: '{alertname="FloeConsumerLagGrowing", cluster="a", group="g", topic="t"}', value: 1}

  # The test's clock starts at 0, and 14 days are 1209600 s.
  - name: certificates that near their expiry, and are replaced on one node
    interval: 1m
    input_series:
      - series: 'floe_certificate_expiry_timestamp_seconds{job="floe", cluster="a", instance="n1", name="kafka"}'
        values: 1210200x30
      - series: 'floe_certificate_expiry_timestamp_seconds{job="floe", cluster="a", instance="n1", name="http"}'
        values: 1210200x30
      - series: 'floe_certificate_expiry_timestamp_seconds{job="floe", cluster="a", instance="n1", name="cluster"}'
        values: 9000000x30
      - series: 'floe_certificate_expiry_timestamp_seconds{job="floe", cluster="a", instance="n2", name="kafka"}'
        values: 1210200x17 9000000x12
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="FloeCertificateExpiring", cluster="a", instance="n1"}', value: 1}

  - name: an audit log that drops events for a moment
    interval: 1m
    input_series:
      - series: 'floe_audit_dropped_total{job="floe", cluster="a", instance="n1"}'
        values: 0x10 25x29
      - series: 'floe_audit_dropped_total{job="floe", cluster="a", instance="n2"}'
        values: 0x40
    promql_expr_test:
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="FloeAuditEventsDropped", cluster="a", instance="n1"}', value: 1}
      - expr: *firing
        eval_time: 30m
        exp_samples: []
