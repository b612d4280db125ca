package io.floe.consensus.tiering;

import io.floe.consensus.retention.RetentionPolicy;
import io.floe.consensus.retention.SegmentStatus;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PartitionTiers;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Chooses the segments of a partition that lose their replicas. Only those qualify whose intact
/// object the newest restore point lists.
///
/// The newest sealed segment stays, so that a new leader needs no object store for its producer
/// state. It goes only when all its replicas are lost anyway.
public final class EvictionPlan {
  /// Above so many chain entries in the cluster, local retention is ignored, so that they can be
  /// archived before the metadata outgrows its snapshots.
  public static final int CHAIN_ENTRIES_MAX = 500_000;

  private EvictionPlan() {}

  /// What the partition's leader knows beyond the metadata.
  public interface Facts {
    /// The bytes of the segments that have no object, including the open one; unknown ones as 0.
    long bytesWithoutObject();

    /// Since 1970; `Long.MIN_VALUE` while the clock is in doubt.
    long nowMillis();

    boolean isLost(ReplicaId replica);
  }

  /// For the partition's leader: what local retention does not keep.
  public static List<SegmentRecord> byRetention(
      MetadataState state,
      TopicRecord topic,
      PartitionRecord partition,
      Facts facts,
      TieringRules rules) {
    RetentionPolicy total = RetentionPolicy.of(topic);
    RetentionPolicy local =
        new RetentionPolicy(
            true,
            limit(
                topic,
                TopicConfigs.LOCAL_RETENTION_MS,
                total.isDeleting() ? total.keptMillis() : -1),
            limit(
                topic,
                TopicConfigs.LOCAL_RETENTION_BYTES,
                total.isDeleting() ? total.keptBytes() : -1));
    PartitionTiers tiers = PartitionTiers.of(partition);
    long localBytes =
        local.isBySize()
            ? tiers.remoteBytes() - tiers.evictedBytes() + facts.bytesWithoutObject()
            : 0;
    boolean isCrowded = state.segmentCount() > CHAIN_ENTRIES_MAX;
    boolean isKeeping = false;
    List<SegmentRecord> evicted = new ArrayList<>();
    for (SegmentRecord segment : candidates(state, partition, rules)) {
      RemoteSegment remote = Objects.requireNonNull(segment.remote());
      RecordAges ages = segment.rewritten();
      long newest =
          ages == null
              ? SegmentStatus.of(remote).newestMillis(facts.nowMillis())
              : ages.newestMillis();
      localBytes -= remote.sizeBytes();
      isKeeping |=
          isNewestSealed(partition, segment)
              || !(isCrowded
                  || local.isTooOld(newest, facts.nowMillis())
                  || (local.isBySize() && localBytes >= local.keptBytes()));
      if (!isKeeping || segment.holders().stream().allMatch(facts::isLost)) {
        evicted.add(segment);
      }
    }
    return evicted;
  }

  /// For a node whose disk is nearly full: all that it holds.
  public static List<SegmentRecord> byShortage(
      MetadataState state, PartitionRecord partition, ReplicaId store, TieringRules rules) {
    return candidates(state, partition, rules).stream()
        .filter(segment -> segment.holders().contains(store) && !isNewestSealed(partition, segment))
        .toList();
  }

  private static long limit(TopicRecord topic, TopicConfig local, long total) {
    return topic.number(local) == TopicConfigs.SAME_AS_RETENTION ? total : topic.number(local);
  }

  private static List<SegmentRecord> candidates(
      MetadataState state, PartitionRecord partition, TieringRules rules) {
    return partition.chain().stream()
        .filter(
            segment ->
                !segment.isEvicted()
                    && segment.remote() instanceof RemoteSegment.Uploaded object
                    && !object.isDamaged()
                    && (state.tiering().lists(object) || !rules.evictsOnlyListed()))
        .toList();
  }

  private static boolean isNewestSealed(PartitionRecord partition, SegmentRecord segment) {
    return partition.chain().get(partition.chain().size() - 2).id().equals(segment.id());
  }
}
