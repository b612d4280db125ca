package io.floe.model.metadata;

import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a recovery from the loss of the metadata majority keeps and may lose.
///
/// An acknowledged record of a listed partition is readable at its offset afterwards, unless it
/// lies below the partition's `deletedBelow` or in one of its `ranges`, or compaction has removed
/// it. Nothing is known of topics and partitions that are not listed.
///
/// @param source where the metadata came from, in words
/// @param sourceIndex the last entry of the metadata log that the source contains
/// @param voter the only voter at first; the other survivors are promoted when they run
/// @param lostNodes registered nodes that are removed
/// @param warnings what the recovery cannot know or undo, in sentences for the operator
public record RecoveryReport(
    String previousClusterId,
    String clusterId,
    String reason,
    String source,
    long sourceIndex,
    FeatureLevel featureLevel,
    NodeId voter,
    List<NodeId> survivors,
    List<NodeId> lostNodes,
    List<Partition> partitions,
    List<Quarantined> quarantined,
    List<String> warnings) {
  public RecoveryReport {
    survivors = List.copyOf(survivors);
    lostNodes = List.copyOf(lostNodes);
    partitions = List.copyOf(partitions);
    quarantined = List.copyOf(quarantined);
    warnings = List.copyOf(warnings);
  }

  public RecoveryReport withWarning(String warning) {
    List<String> all = new ArrayList<>(warnings);
    all.add(warning);
    return new RecoveryReport(
        previousClusterId,
        clusterId,
        reason,
        source,
        sourceIndex,
        featureLevel,
        voter,
        survivors,
        lostNodes,
        partitions,
        quarantined,
        all);
  }

  /// One partition of the recovered cluster.
  ///
  /// @param deletedBelow the log start offset in the surviving metadata
  /// @param keptRecords records that survivors hold from there on, and any that compaction has
  ///   removed between them
  /// @param nextOffset the offset of the first record that is written after the recovery
  /// @param ranges in offset order; the last one is always [Risk#UNKNOWN]
  public record Partition(
      String topic,
      PartitionId id,
      long deletedBelow,
      long keptRecords,
      long nextOffset,
      List<Range> ranges) {
    public Partition {
      ranges = List.copyOf(ranges);
    }
  }

  /// Offsets [from, to) at which acknowledged records may be lost.
  public record Range(Risk risk, long from, long to) {}

  /// Why records may be lost.
  public enum Risk {
    /// The partition reached beyond these offsets, and no survivor has them.
    MISSING,
    /// A survivor has these offsets but cannot read them.
    DAMAGED,
    /// These records are kept, but no survivor saw their segment sealed. If the survivor was cut
    /// off before the loss, the last of them may never have been acknowledged, and other records
    /// may have been acknowledged at their offsets.
    UNCONFIRMED,
    /// These records are kept, but may be from before a compaction whose result is kept for later
    /// offsets. That compaction may have removed the tombstone of one of their keys, which is then
    /// back, or the marker of one of their transactions, which then counts as aborted.
    STALE,
    /// Beyond everything that the survivors know. Any records that were written here are lost.
    UNKNOWN
  }

  /// A replica whose files are saved outside the store.
  ///
  /// @param topic the topic's name, or its id if the metadata lacks it; null for an unreadable
  ///   replica, and then the numbers that follow are -1
  /// @param from the first offset that the recovered log does not take from this replica
  public record Quarantined(
      NodeId node,
      SegmentId segment,
      Cause cause,
      @Nullable String topic,
      int partition,
      long from,
      long to) {}

  /// Why a replica is quarantined.
  public enum Cause {
    /// The metadata lacks its topic, which was created later or has been deleted.
    UNKNOWN_TOPIC,
    /// It lies below the log start offset.
    DELETED,
    /// A later segment has its offsets.
    SUPERSEDED,
    /// Like [#SUPERSEDED], but only for its last records. The others stay in the store too.
    TAIL_SUPERSEDED,
    /// Compaction has made several segments for its offsets, and another one is kept.
    REPLACED,
    /// Another survivor has a longer or undamaged replica.
    INCOMPLETE,
    /// Its footer, its descriptor or all its records cannot be read.
    UNREADABLE,
    /// The object store has its offsets.
    IN_OBJECT_STORE
  }
}
