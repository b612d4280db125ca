package io.floe.actors.compaction;

import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.admin.ClusterHealth.Severity;
import io.floe.api.admin.PartitionName;
import io.floe.api.health.FindingSource;
import io.floe.consensus.compaction.CompactionPolicy;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// The findings about blocked and stuck compaction in the partitions that this node leads.
///
/// Thread-safety: any thread.
public final class CompactionFindings implements FindingSource {
  /// The report must fit one small message.
  private static final int FINDINGS_MAX = 10;

  /// Named in one finding, for the same reason.
  private static final int PARTITIONS_MAX = 10;

  private final Supplier<List<CompactionMonitor.Partition>> partitions;
  private final Supplier<MetadataState> metadata;
  private final Duration stuckAfter;

  private record Affected(PartitionName name, CompactionMonitor.Partition partition) {}

  public CompactionFindings(
      Supplier<List<CompactionMonitor.Partition>> partitions,
      Supplier<MetadataState> metadata,
      Duration stuckAfter) {
    this.partitions = partitions;
    this.metadata = metadata;
    this.stuckAfter = stuckAfter;
  }

  /// One finding for each obstacle. A stuck pass comes first, because it delays all others.
  @Override
  public List<Finding> findings() {
    MetadataState state = metadata.get();
    List<Finding> findings = new ArrayList<>();
    Map<String, List<Affected>> blocked = new LinkedHashMap<>();
    List<CompactionMonitor.Partition> all = new ArrayList<>(partitions.get());
    all.sort(Comparator.comparing(CompactionMonitor.Partition::stuckFor).reversed());
    for (CompactionMonitor.Partition each : all) {
      TopicRecord topic = state.topic(each.id().topic());
      String obstacle = each.obstacle();
      // The monitor learns of a deleted or changed topic only at its next check.
      if (obstacle == null || topic == null || !CompactionPolicy.applies(state, topic)) {
        continue;
      }
      Affected affected = new Affected(new PartitionName(topic.name(), each.id().index()), each);
      if (each.status().problem() != null) {
        blocked.computeIfAbsent(obstacle, _ -> new ArrayList<>()).add(affected);
      } else if (each.stuckFor().compareTo(stuckAfter) >= 0) {
        findings.add(stuck(affected, obstacle));
      }
    }
    blocked.forEach((obstacle, affected) -> findings.add(blocked(affected, obstacle)));
    return findings.stream().limit(FINDINGS_MAX).toList();
  }

  private static Finding stuck(Affected affected, String activity) {
    return new Finding(
        Severity.WARN,
        "COMPACTION_STUCK",
        List.of(),
        1,
        List.of(affected.name()),
        "the pass over partition %s has made no progress for %d s while %s, and delays all other compaction"
            .formatted(affected.name(), affected.partition().stuckFor().toSeconds(), activity),
        "resolve the other findings, and check the disks and network of the partition's replicas;"
            + " restarting the leader cancels the pass and loses nothing");
  }

  private static Finding blocked(List<Affected> affected, String obstacle) {
    Affected first = affected.getFirst();
    return new Finding(
        Severity.WARN,
        "COMPACTION_BLOCKED",
        List.of(),
        affected.size(),
        affected.stream().map(Affected::name).limit(PARTITIONS_MAX).toList(),
        "%s; compaction has stopped at offset %d of partition %s%s"
            .formatted(
                obstacle,
                first.partition().status().cleanOffset(),
                first.name(),
                affected.size() == 1 ? "" : " and in " + (affected.size() - 1) + " more"),
        advice(obstacle, first.name().topic()));
  }

  private static String advice(String obstacle, String topic) {
    String retry = "the node retries by itself, and 'floe topic compact " + topic + "' does so now";
    if (obstacle.contains("damaged") || obstacle.contains("cannot be decoded")) {
      return "nothing was dropped. 'floe segment verify "
          + topic
          + "' repairs the segment from a healthy replica; if there is none, copy the readable"
          + " records to a new topic";
    }
    return obstacle.contains("disk space")
        ? "a pass needs room for a new segment beyond floe.compaction.disk-reserve: free or add disk space; "
            + retry
        : "resolve the other findings, and see the leader's log; " + retry;
  }
}
