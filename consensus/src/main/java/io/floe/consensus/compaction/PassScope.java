package io.floe.consensus.compaction;

import io.floe.consensus.retention.SegmentStatus;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TableState;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a pass over one partition would cover now, and whether one is due.
///
/// A pass covers the chain from its start. It ends before the first segment that is open, is
/// damaged, has no durable footer yet, reaches beyond the last stable offset, or is dirty and
/// younger than `min.compaction.lag.ms`. In a tiered topic it stays within the uploaded prefix and
/// its last stable offset, because a restore point could otherwise lack both values of a key. It
/// also stays below the offset of the topic's table, so a record that the table lacks neither goes
/// nor supersedes another.
///
/// @param partition the record from which this was computed
/// @param reason why a pass is due; null if none is
/// @param hasWork whether a pass could change anything
/// @param damage why the segments from some point on can never be covered
/// @param unavailable why they cannot be covered at the moment
public record PassScope(
    PartitionRecord partition,
    long topicVersion,
    CompactionPolicy policy,
    long highWatermark,
    List<PassInput> inputs,
    long cleanBytes,
    long dirtyBytes,
    long tombstonesExpiredBelow,
    @Nullable Reason reason,
    boolean hasWork,
    @Nullable String damage,
    @Nullable String unavailable) {

  /// A pass is due when merging would remove this many segments from the metadata.
  static final int MERGEABLE_MAX = 64;

  public PassScope {
    inputs = List.copyOf(inputs);
  }

  public enum Reason {
    DIRTY_RATIO,
    MAX_LAG,
    EXPIRED_TOMBSTONES,
    /// Nothing has been written for long, so the dirty ratio would never be reached.
    QUIET,
    SMALL_SEGMENTS
  }

  /// What the partition's leader knows beyond the metadata.
  public interface Facts {
    long highWatermark();

    /// Negative while it is unknown.
    long lastStableOffset();

    /// Null unless the replica that a pass would read has a durable footer.
    @Nullable SegmentStatus status(SegmentRecord sealed);

    /// The timestamp of the first record; negative if it has none or is unknown.
    long firstTimestamp(SegmentRecord sealed);
  }

  /// Whether a partition needs no attention at all. Takes constant time.
  public static boolean isIdle(
      PartitionRecord partition, CompactionPolicy policy, long highWatermark, long nowMillis) {
    CompactionState state = partition.compaction();
    int sealed = partition.chain().size() - 1;
    long openBase = partition.last().baseOffset();
    return state.pending() == null
        && sealed <= MERGEABLE_MAX
        && (highWatermark <= openBase || !policy.hasMaxLag())
        && (sealed == 0
            || (openBase <= state.cleanOffset()
                && state.firstTombstone()
                    >= expiredBelow(state, policy, highWatermark, nowMillis)));
  }

  /// The partition's last record never expires, because readers wait for it to know that they have
  /// reached the end. Kafka keeps it too, in the active segment.
  private static long expiredBelow(
      CompactionState state, CompactionPolicy policy, long highWatermark, long nowMillis) {
    return Math.min(
        state.tombstonesExpiredBelow(nowMillis, policy.deleteRetentionMillis()),
        Math.max(0, highWatermark - 1));
  }

  public static PassScope of(
      TableState tables,
      TopicRecord topic,
      PartitionRecord partition,
      Facts facts,
      long nowMillis) {
    return of(tables, topic, partition, facts, nowMillis, CompactionRules.SAFE);
  }

  public static PassScope of(
      TableState tables,
      TopicRecord topic,
      PartitionRecord partition,
      Facts facts,
      long nowMillis,
      CompactionRules rules) {
    return new Walk(topic, partition, facts, nowMillis, rules)
        .scope(tables.heldFrom(topic, partition.index()));
  }

  public double dirtyRatio() {
    return dirtyBytes == 0 ? 0 : (double) dirtyBytes / (cleanBytes + dirtyBytes);
  }

  private static final class Walk {
    private final TopicRecord topic;
    private final PartitionRecord partition;
    private final CompactionState state;
    private final CompactionPolicy policy;
    private final Facts facts;
    private final CompactionRules rules;
    private final long nowMillis;
    private final long highWatermark;
    private final List<PassInput> inputs = new ArrayList<>();
    private final List<PassInput> dirty = new ArrayList<>();
    private long cleanBytes;
    private long dirtyBytes;
    private long stableOffset = -1;
    private long uploadedStableOffset;
    private @Nullable String damage;
    private @Nullable String unavailable;

    Walk(
        TopicRecord topic,
        PartitionRecord partition,
        Facts facts,
        long nowMillis,
        CompactionRules rules) {
      this.topic = topic;
      this.partition = partition;
      this.state = partition.compaction();
      this.policy = CompactionPolicy.of(topic);
      this.facts = facts;
      this.rules = rules;
      this.nowMillis = nowMillis;
      this.highWatermark = facts.highWatermark();
    }

    PassScope scope(long heldFrom) {
      for (SegmentRecord segment : partition.chain()) {
        if (!(segment.remote() instanceof RemoteSegment.Uploaded object)) {
          break;
        }
        uploadedStableOffset = object.stableOffset();
      }
      for (SegmentRecord segment : partition.chain().subList(0, partition.chain().size() - 1)) {
        if (!(segment.state() instanceof SegmentState.Sealed sealed)
            || sealed.endOffset() > heldFrom
            || !take(segment, sealed)) {
          break;
        }
      }
      long expiredBelow = expiredBelow(state, policy, highWatermark, nowMillis);
      boolean hasExpired =
          !inputs.isEmpty()
              && state.firstTombstone() < Math.min(expiredBelow, inputs.getLast().endOffset());
      int mergeable = CompactionPlan.mergeable(inputs, policy);
      Reason reason = dirty.isEmpty() ? null : dirtyReason();
      if (reason == null && hasExpired) {
        reason = Reason.EXPIRED_TOMBSTONES;
      } else if (reason == null && mergeable >= MERGEABLE_MAX) {
        reason = Reason.SMALL_SEGMENTS;
      }
      return new PassScope(
          partition,
          topic.version(),
          policy,
          highWatermark,
          inputs,
          cleanBytes,
          dirtyBytes,
          expiredBelow,
          reason,
          !dirty.isEmpty() || hasExpired || mergeable > 0,
          damage,
          unavailable);
    }

    /// Returns false if the pass ends before this segment.
    private boolean take(SegmentRecord segment, SegmentState.Sealed sealed) {
      if (sealed.damaged()) {
        damage = "segment " + segment.id() + " has records that are damaged on every replica";
        return false;
      }
      boolean isDirty = sealed.endOffset() > state.cleanOffset();
      if (topic.isTiered()
          && rules.staysWithinUploads()
          && (sealed.remote() == null || (isDirty && sealed.endOffset() > uploadedStableOffset))) {
        return false;
      }
      if (isDirty && !isStable(sealed.endOffset())) {
        return false;
      }
      SegmentStatus status = facts.status(segment);
      if (status == null) {
        unavailable = "no complete replica of segment " + segment.id() + " is available";
        return false;
      }
      PassInput input = PassInput.of(segment, status, nowMillis);
      if (!isDirty) {
        cleanBytes += input.sizeBytes();
      } else if (policy.minLagMillis() > 0
          && nowMillis - input.ages().newestMillis() < policy.minLagMillis()) {
        return false;
      } else {
        dirty.add(input);
        dirtyBytes += input.sizeBytes();
      }
      inputs.add(input);
      return true;
    }

    private boolean isStable(long endOffset) {
      if (stableOffset < 0) {
        stableOffset = facts.lastStableOffset();
      }
      if (stableOffset < 0) {
        unavailable = "the last stable offset is unknown";
      }
      return endOffset <= stableOffset;
    }

    private @Nullable Reason dirtyReason() {
      // Strictly greater, as in Kafka: a ratio of 1 leaves only the other reasons.
      if (dirtyBytes > policy.dirtyRatioMin() * (cleanBytes + dirtyBytes)) {
        return Reason.DIRTY_RATIO;
      }
      if (policy.hasMaxLag() && dirty.stream().anyMatch(this::isOverdue)) {
        return Reason.MAX_LAG;
      }
      long quietMillis = nowMillis - dirty.getLast().ages().newestMillis();
      boolean isQuiet =
          highWatermark <= partition.last().baseOffset()
              && quietMillis >= Math.max(policy.segmentMillis(), policy.deleteRetentionMillis());
      return isQuiet ? Reason.QUIET : null;
    }

    private boolean isOverdue(PassInput input) {
      long first = facts.firstTimestamp(input.segment());
      long oldest = Math.min(input.ages().newestMillis(), first < 0 ? Long.MAX_VALUE : first);
      return nowMillis - oldest >= policy.maxLagMillis();
    }
  }
}
