package io.floe.actors.tiering;

import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.admin.ClusterHealth.Severity;
import io.floe.api.health.FindingSource;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.consensus.tiering.PointFlush;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TieringState;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The findings and metrics of a node's tiered storage.
///
/// Thread-safety: any thread.
final class TieringHealth implements FindingSource, MetricSource {
  private final @Nullable RemoteTier tier;
  private final NodeHost host;
  private final TieringMonitor monitor;
  private final long startedMillis;

  TieringHealth(@Nullable RemoteTier tier, NodeHost host, TieringMonitor monitor) {
    this.tier = tier;
    this.host = host;
    this.monitor = monitor;
    startedMillis = host.nowMillis();
  }

  @Override
  public List<Finding> findings() {
    MetadataState state = host.metadata();
    if (tier == null) {
      return state.topics().stream().anyMatch(TopicRecord::isTiered)
          ? List.of(
              finding(
                  Severity.ERROR,
                  "TIERING_NOT_CONFIGURED",
                  "topics are tiered, but floe.tiering.url is not set",
                  "give every node the same floe.tiering settings; this one can neither upload nor read evicted records"))
          : List.of();
    }
    String storeProblem = monitor.problem(TieringMonitor.Activity.STORE);
    List<Finding> findings = new ArrayList<>();
    for (TieringMonitor.Activity activity : TieringMonitor.Activity.values()) {
      String problem = monitor.problem(activity);
      if (problem != null && activity == TieringMonitor.Activity.STORE) {
        findings.add(
            finding(
                Severity.ERROR,
                "OBJECT_STORE_UNUSABLE",
                activity.failure + " (" + problem + ")",
                "check the store and floe.tiering with 'floe config check'. Writes continue until the disks are full; evicted records cannot be read"));
      } else if (problem != null && storeProblem == null) {
        findings.add(
            finding(
                Severity.WARN,
                "TIERING_BLOCKED",
                activity.failure + " (" + problem + ")",
                "the node retries by itself, and nothing is deleted meanwhile; see 'floe tiering status' and the node's log"));
      }
    }
    TieringState.Point newest = state.tiering().newest();
    if (isOverdue(state, tier)) {
      findings.add(
          finding(
              Severity.WARN,
              "RESTORE_POINT_STALE",
              "there has been no restore point for more than two intervals",
              "a restore would lose all since the last one, and nothing new is evicted: resolve the other findings"));
    } else if (newest != null && newest.behind() > 0) {
      findings.add(
          finding(
              Severity.WARN,
              "RESTORE_POINT_STALE",
              "the newest restore point lacks recent records or group offsets of some partitions",
              "'floe tiering status' names them; look for an upload backlog, a long transaction or a missing leader"));
    }
    if (state.topics().stream().anyMatch(topic -> topic.isTiered() && !topic.isUploading())) {
      findings.add(
          finding(
              Severity.INFO,
              "TIERING_PAUSED",
              "tiered topics have remote.log.copy.disable=true, so no restore point has their newer records",
              "'floe tiering status' names them; remove the setting to resume the uploads"));
    }
    return findings;
  }

  /// A node that has just started gives the cluster one window to catch up.
  private boolean isOverdue(MetadataState state, RemoteTier remote) {
    TieringState.Point newest = state.tiering().newest();
    long intervalMillis = remote.settings.points().intervalMillis();
    long windowMillis = PointFlush.windowMillis(intervalMillis);
    long now = host.nowMillis();
    return state.featureLevel().isAtLeast(FeatureLevel.TIERING)
        && now - startedMillis > windowMillis
        && now - (newest == null ? startedMillis : newest.takenMillis())
            > intervalMillis + windowMillis;
  }

  private static Finding finding(Severity severity, String kind, String what, String advice) {
    return new Finding(severity, kind, List.of(), 0, List.of(), what, advice);
  }

  @Override
  public void collect(MetricSink sink) {
    if (tier == null) {
      return;
    }
    tier.store.collect(sink);
    sink.value(Metric.TIERING_STORE_UP, monitor.isStoreUp ? 1 : 0);
    sink.value(Metric.TIERING_BACKLOG_SEGMENTS, monitor.backlog);
    sink.value(Metric.TIERING_EVICTED_SEGMENTS_TOTAL, monitor.evictedSegments.doubleValue());
    sink.value(Metric.TIERING_SWEPT_OBJECTS_TOTAL, monitor.sweptObjects.doubleValue());
    sink.value(Metric.TIERING_CACHE_BYTES, (double) tier.segments().heldBytes());
    TieringState.Point newest = host.metadata().tiering().newest();
    if (newest != null) {
      sink.value(Metric.RESTORE_POINT_TIMESTAMP_SECONDS, newest.takenMillis() / 1000.0);
      sink.value(Metric.RESTORE_POINT_BEHIND_PARTITIONS, newest.behind());
    }
  }
}
