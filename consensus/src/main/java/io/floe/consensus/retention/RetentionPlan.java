package io.floe.consensus.retention;

import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// What is to be done about one partition so that its settings hold.
///
/// As in Kafka, segments go whole and from the front: one goes when it lies below the log start,
/// when what is behind it is as much as is to be kept, or when its newest record is too old; the
/// first one that stays ends the walk. The segment that is being written goes, too, once everything
/// before it went: it is rolled for that, so that the last records of a topic that nobody writes to
/// any more do not stay for ever. The log start never passes the offset of the topic's table.
///
/// A segment's age comes from its largest timestamp. Where that is missing or lies in the future,
/// the age comes from the time at which the segment was written. Batch headers alone never expire a
/// segment that was written within the retention period: its records must confirm them (ADR 0017).
/// A rewritten segment is as old as the newest of its original inputs, whichever records survived.
///
/// @param logStartOffset where the log is to begin; the present start when nothing changes
/// @param isTrim whether the metadata has to be told: a new start, or segments below the present
///   one
/// @param isProducerStateNeeded whether the last sealed segment goes while the open one holds no
///   committed record: the producer table has to be kept elsewhere
/// @param isRoll whether the open segment has to be sealed, so that it can go
/// @param why for people
public record RetentionPlan(
    long logStartOffset, boolean isTrim, boolean isProducerStateNeeded, boolean isRoll, Why why) {

  /// How far a producer's clock may be ahead before its timestamps count as lying in the future.
  static final long CLOCK_SKEW_MILLIS = 60_000;

  /// Why records go; the last reason that took a segment.
  public enum Why {
    NOTHING,
    /// Somebody asked for it (`DeleteRecords`).
    BELOW_LOG_START,
    SIZE,
    AGE
  }

  /// The open segment, as its writer's node sees it.
  public interface OpenSegment {

    /// First offset that is not known committed.
    long highWatermark();

    /// Bytes of what is committed.
    long sizeBytes();

    /// Largest timestamp of what is committed; negative when no record has one or it is unknown.
    /// May read the disk: asked for only when everything before the segment goes.
    long maxTimestamp();

    /// A time by which everything that is committed had been written.
    long writtenMillis();
  }

  /// The sealed segments, as the writer's node sees them.
  public interface SealedSegments {

    /// Null while no replica can tell: then the segment stays.
    @Nullable SegmentStatus status(SegmentRecord segment);

    /// Largest timestamp of the records themselves; empty when one has none or they cannot be read
    /// now. Reads the whole segment: asked for only when the answer decides.
    OptionalLong newestRecord(SegmentRecord segment);
  }

  /// Plans. Decides only from its arguments.
  ///
  /// @param nowMillis since 1970
  public static RetentionPlan of(
      PartitionRecord partition,
      RetentionPolicy policy,
      long nowMillis,
      OpenSegment open,
      SealedSegments segments) {
    return new Walk(partition, policy, nowMillis, open, segments).plan();
  }

  private static final class Walk {
    private final PartitionRecord partition;
    private final RetentionPolicy policy;
    private final long nowMillis;
    private final OpenSegment open;
    private final SealedSegments segments;

    /// Bytes of the segments behind the one that is looked at; those that nobody knows count as
    /// none, so that more is kept, not less.
    private long bytesBehind;

    Walk(
        PartitionRecord partition,
        RetentionPolicy policy,
        long nowMillis,
        OpenSegment open,
        SealedSegments segments) {
      this.partition = partition;
      this.policy = policy;
      this.nowMillis = nowMillis;
      this.open = open;
      this.segments = segments;
    }

    RetentionPlan plan() {
      long logStart = partition.logStartOffset();
      int lastIndex = partition.chain().size() - 1;
      if (policy.isBySize()) {
        bytesBehind = open.sizeBytes();
        for (int i = 0; i < lastIndex; i++) {
          bytesBehind += sizeBytes(partition.chain().get(i));
        }
      }
      Why why = Why.NOTHING;
      int gone = 0;
      while (gone < lastIndex) {
        SegmentRecord segment = partition.chain().get(gone);
        if (!(segment.state() instanceof SegmentState.Sealed sealed)) {
          break;
        }
        if (policy.isBySize()) {
          bytesBehind -= sizeBytes(segment);
        }
        long nextBase = partition.chain().get(gone + 1).baseOffset();
        if (nextBase > Math.max(logStart, policy.heldFrom())) {
          break;
        }
        Why reason = reason(segment, sealed, logStart);
        if (reason == Why.NOTHING) {
          break;
        }
        why = reason;
        logStart = Math.max(logStart, nextBase);
        gone++;
      }
      boolean isEverything = gone == lastIndex;
      boolean isBegun = open.highWatermark() > partition.last().baseOffset();
      Why rollReason = isEverything && isBegun ? rollReason() : Why.NOTHING;
      return new RetentionPlan(
          logStart,
          gone > 0,
          isEverything && gone > 0 && !isBegun,
          rollReason != Why.NOTHING,
          why == Why.NOTHING ? rollReason : why);
    }

    private Why reason(SegmentRecord segment, SegmentState.Sealed sealed, long logStart) {
      if (sealed.endOffset() <= logStart) {
        return Why.BELOW_LOG_START;
      }
      if (policy.isBySize() && bytesBehind >= policy.keptBytes()) {
        return Why.SIZE;
      }
      return policy.isByTime() && isExpired(segment) ? Why.AGE : Why.NOTHING;
    }

    private boolean isExpired(SegmentRecord segment) {
      if (segment.isArchive()) {
        return false; // Its segments are judged one by one, once the host has loaded their page.
      }
      RecordAges ages = segment.rewritten();
      if (ages != null) {
        return policy.isTooOld(ages.newestMillis(), nowMillis);
      }
      SegmentStatus known = segments.status(segment);
      if (known == null || !looksExpired(known.maxTimestamp(), known.writtenMillis())) {
        return false;
      }
      if (policy.isTooOld(known.writtenMillis(), nowMillis)) {
        return true;
      }
      // Old headers in a recent segment: they may hide newer records, or some without a timestamp.
      OptionalLong newest = segments.newestRecord(segment);
      return newest.isPresent() && policy.isTooOld(newest.getAsLong(), nowMillis);
    }

    private boolean looksExpired(long maxTimestamp, long writtenMillis) {
      return policy.isTooOld(
          new SegmentStatus(0, maxTimestamp, writtenMillis).newestMillis(nowMillis), nowMillis);
    }

    private Why rollReason() {
      if (partition.logStartOffset() >= open.highWatermark()) {
        return Why.BELOW_LOG_START;
      }
      if (policy.isBySize() && policy.keptBytes() == 0) {
        return Why.SIZE;
      }
      // A roll deletes nothing, so the records need not confirm the headers yet.
      return policy.isByTime() && looksExpired(open.maxTimestamp(), open.writtenMillis())
          ? Why.AGE
          : Why.NOTHING;
    }

    private long sizeBytes(SegmentRecord segment) {
      SegmentStatus known = segments.status(segment);
      return known == null ? 0 : known.sizeBytes();
    }
  }
}
