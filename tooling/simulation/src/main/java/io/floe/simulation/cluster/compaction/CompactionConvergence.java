package io.floe.simulation.cluster.compaction;

import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchKind;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.disk.StoredBatch;
import io.floe.simulation.cluster.history.ClusterHistory;
import io.floe.simulation.cluster.host.SimulatedHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// What a compacted cluster must come to by itself, once faults and producers have stopped.
final class CompactionConvergence {
  private final ClusterCompaction cluster;
  private final ClusterHistory history;
  private final Set<PartitionId> requested = new TreeSet<>();

  CompactionConvergence(ClusterCompaction cluster, ClusterHistory history) {
    this.cluster = cluster;
    this.history = history;
  }

  /// What has not converged; empty when all has.
  String unsettled() {
    for (SimulatedHost node : cluster.nodes) {
      CompactorShell compactor = node.compactor();
      if (compactor != null && !compactor.isIdle()) {
        return node + " runs a " + compactor;
      }
      for (ReplicaFile file : node.store().files.values()) {
        if (!isListed(node, file)) {
          return node + " keeps the unlisted " + file;
        }
      }
    }
    for (PartitionId id : cluster.partitions()) {
      String problem = unsettled(id, cluster.newest(id));
      if (!problem.isEmpty()) {
        return "partition " + id + ": " + problem + " in " + cluster.newest(id);
      }
    }
    return "";
  }

  private boolean isListed(SimulatedHost node, ReplicaFile file) {
    PartitionRecord partition = cluster.newest(file.segment.partition());
    int index = partition.indexOf(file.segment.id());
    return index >= 0 && partition.chain().get(index).holders().contains(node.replica());
  }

  private String unsettled(PartitionId id, PartitionRecord partition) {
    if (partition.compaction().pending() != null) {
      return "a rewrite is pending";
    }
    if (!history.assigned(SegmentDescription.of(id, partition.last())).isEmpty()) {
      return "the open segment has records";
    }
    // A recovery can keep a damaged segment, and passes stop before it.
    List<SegmentRecord> chain =
        CompactionHistory.sealed(partition).stream()
            .takeWhile(segment -> !((SegmentState.Sealed) segment.state()).damaged())
            .toList();
    long end = endOf(chain);
    if (partition.compaction().cleanOffset() < end) {
      return "there are dirty segments";
    }
    long start = partition.logStartOffset();
    List<KeyedRecord> kept = new ArrayList<>();
    for (SegmentRecord segment : chain) {
      for (StoredBatch batch : cluster.history.batches(id, segment)) {
        if (batch.info().kind() != BatchKind.PLAIN) {
          return batch + " is left of a transaction";
        }
        batch.records().stream().filter(each -> each.offset() >= start).forEach(kept::add);
      }
    }
    kept.removeIf(each -> each.isTombstone() && each.offset() == partition.last().baseOffset() - 1);
    List<KeyedRecord> latest =
        OriginalLog.latestValues(cluster.history.original(id).visible(start, end));
    if (!kept.equals(latest)) {
      kept.removeAll(latest);
      return kept + " are not the latest values";
    }
    String unmerged = unmerged(id, chain);
    if (!unmerged.isEmpty() && !cluster.history.isPassFinished(id) && requested.add(id)) {
      // A few small segments that an interrupted pass has left do not make another pass due.
      cluster.request(id);
    }
    return unmerged;
  }

  private static long endOf(List<SegmentRecord> sealed) {
    return sealed.stream()
        .filter(segment -> CompactionHistory.endOf(segment) > segment.baseOffset())
        .mapToLong(CompactionHistory::endOf)
        .max()
        .orElse(0);
  }

  /// The chain is short if no two neighbours fit one segment.
  private String unmerged(PartitionId id, List<SegmentRecord> chain) {
    TopicRecord topic = cluster.topic();
    for (int i = 1; i < chain.size(); i++) {
      SegmentRecord left = chain.get(i - 1);
      SegmentRecord right = chain.get(i);
      RecordAges ages = ages(id, left).with(ages(id, right));
      long sizeBytesMax =
          (records(id, left) + records(id, right)) * SimulatedCleaner.SURVIVOR_BYTES_MAX;
      if (CompactionHistory.endOf(left) == right.baseOffset()
          && sizeBytesMax <= topic.number(TopicConfigs.SEGMENT_BYTES)
          && (!topic.allowsDeletion()
              || ages.newestMillis() - ages.oldestMillis()
                  <= topic.number(TopicConfigs.SEGMENT_MS))) {
        return "segments " + left.id() + " and " + right.id() + " are not merged";
      }
    }
    return "";
  }

  private long records(PartitionId id, SegmentRecord segment) {
    return cluster.history.batches(id, segment).stream()
        .mapToLong(batch -> batch.records().size())
        .sum();
  }

  private RecordAges ages(PartitionId id, SegmentRecord segment) {
    long newest = ClusterCompaction.newestMillis(cluster.history.batches(id, segment));
    return Objects.requireNonNullElse(segment.rewritten(), new RecordAges(newest, newest));
  }
}
