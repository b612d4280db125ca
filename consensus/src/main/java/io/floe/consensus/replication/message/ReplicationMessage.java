package io.floe.consensus.replication.message;

import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.FeatureLevel;
import java.util.List;

/// What nodes send each other about segments. Every message may be lost, late, doubled or
/// overtaken; none is proof of anything but what its fields say.
///
/// The sender's node is known from the session. `store` says which life of its store speaks: only
/// the incarnations that a segment's record names count, in any quorum. `life` is the number of the
/// store's recovery (the process incarnation): what a store says in a new life replaces what it
/// said before, even if it is less; what is left of an older life is dropped.
///
/// Three streams: *data* (writer to follower), *acks* (small, urgent, both ways) and *bulk* (copies
/// of ranges). Batch bytes are no part of a record; they follow the header on the wire.
public sealed interface ReplicationMessage {

  /// A message about one segment.
  sealed interface OfSegment extends ReplicationMessage {
    SegmentId segment();
  }

  /// A message that is followed by bytes.
  sealed interface WithBytes extends OfSegment {}

  // ---- data

  /// Whole batches, dense from `baseOffset` to `endOffset`; they follow.
  ///
  /// @param digestBefore chain digest at `baseOffset`
  /// @param digest chain digest at `endOffset`
  /// @param highWatermark of the writer when it sent this
  record Append(
      SegmentId segment,
      int epoch,
      long baseOffset,
      long endOffset,
      long digestBefore,
      long digest,
      long highWatermark)
      implements WithBytes {}

  /// An [Append] whose batch bodies are in the object store. Their stubs follow. Only from feature
  /// level 12.
  record AppendStubs(Append frame, BlockRef block) implements WithBytes {
    @Override
    public SegmentId segment() {
      return frame.segment();
    }
  }

  /// High watermarks of idle segments.
  record HighWatermarks(List<HighWatermark> segments) implements ReplicationMessage {
    public HighWatermarks {
      segments = List.copyOf(segments);
    }
  }

  record HighWatermark(SegmentId segment, long highWatermark) {}

  // ---- acks

  /// The sender's store has these synced.
  record Acks(StoreIncarnation store, long life, List<DurableEnd> segments)
      implements ReplicationMessage {
    public Acks {
      segments = List.copyOf(segments);
    }
  }

  /// Everything below `endOffset` is synced. Cumulative.
  record DurableEnd(SegmentId segment, long endOffset) {}

  /// An append was not taken. Never an ack.
  ///
  /// @param acceptedEnd what would be taken next
  record Nack(
      SegmentId segment, StoreIncarnation store, long life, long acceptedEnd, Nack.Reason reason)
      implements OfSegment {

    /// Why.
    public enum Reason {
      /// It begins behind what the replica has.
      GAP,
      /// OPEN is not applied here, or the file or the producer table is not durable yet. The
      /// replica sends its [Status] by itself when that has changed.
      NOT_READY,
      /// CRC, chain digest, offsets or epoch are wrong.
      BAD_BYTES,
      /// The disk is full, or too much waits for it.
      NO_ROOM
    }
  }

  /// An append was not taken, and none will be any more.
  ///
  /// @param attempt that the replica is fenced with; [#SEALED] when it knows the segment as sealed
  record Fenced(SegmentId segment, StoreIncarnation store, long attempt) implements OfSegment {
    public static final long SEALED = Long.MAX_VALUE;
  }

  /// Asks a follower for its [Status]; at the begin of each session, and when nothing is heard.
  record AskStatus(SegmentId segment, int epoch) implements OfSegment {}

  /// Where a follower stands. Replaces the writer's view, even if it is less.
  ///
  /// @param durableEnd end of the readable prefix that is synced, the producer table included; the
  ///   base while anything that an ack needs is missing
  /// @param acceptedEnd what would be taken next
  /// @param fencedAttempt 0 when not fenced, [Fenced#SEALED] when sealed
  /// @param isReady whether appends are taken
  /// @param doubtEnd the end of what it has in doubt, or 0; sent from feature level 6
  record Status(
      SegmentId segment,
      StoreIncarnation store,
      long life,
      long durableEnd,
      long acceptedEnd,
      long fencedAttempt,
      boolean isReady,
      long doubtEnd)
      implements OfSegment {

    /// Of a replica that has nothing in doubt.
    public Status(
        SegmentId segment,
        StoreIncarnation store,
        long life,
        long durableEnd,
        long acceptedEnd,
        long fencedAttempt,
        boolean isReady) {
      this(segment, store, life, durableEnd, acceptedEnd, fencedAttempt, isReady, 0);
    }

    /// This status as every node of a cluster at `level` can read it.
    public Status readableAt(FeatureLevel level) {
      return level.isAtLeast(FeatureLevel.CLUSTER_SETTINGS)
          ? this
          : new Status(segment, store, life, durableEnd, acceptedEnd, fencedAttempt, isReady);
    }
  }

  /// Stops a replica for good, for all attempts below `attempt`.
  ///
  /// @param metadataVersion at which the sealer applied its attempt
  record Fence(SegmentDescription description, long attempt, long metadataVersion)
      implements OfSegment {
    @Override
    public SegmentId segment() {
      return description.id();
    }
  }

  /// The sender is fenced with `attempt`, durably, and has this: fence and tail in one message.
  ///
  /// @param endOffset E, end of its readable durable prefix
  /// @param digest chain digest at E
  /// @param recordedEnd end of what it may have acked: E, or more when something below it is
  ///   damaged or in doubt. What is readable behind a damaged range counts here too
  /// @param damaged ranges in [E, recordedEnd) that were acked and cannot be read
  /// @param inDoubt ranges in [E, recordedEnd) of the last group before a crash
  /// @param highWatermark the highest that it was told, its base when none
  record FenceReport(
      SegmentId segment,
      StoreIncarnation store,
      long attempt,
      long endOffset,
      long digest,
      long recordedEnd,
      List<OffsetRange> damaged,
      List<OffsetRange> inDoubt,
      long highWatermark)
      implements OfSegment {
    public FenceReport {
      damaged = List.copyOf(damaged);
      inDoubt = List.copyOf(inDoubt);
    }
  }

  /// The sender cannot be fenced with this attempt.
  ///
  /// @param attempt that was asked for
  /// @param higherAttempt that it has seen, or 0
  record FenceRefused(
      SegmentId segment,
      StoreIncarnation store,
      long attempt,
      FenceRefused.Reason reason,
      long higherAttempt)
      implements OfSegment {

    /// Why.
    public enum Reason {
      /// It has seen a higher attempt.
      HIGHER_ATTEMPT,
      /// It knows the segment as sealed or deleted.
      SEALED,
      /// Its store is not one of the segment's replicas: another incarnation, most often.
      NOT_A_REPLICA
    }
  }

  /// Asks for a complete copy of [B, `endOffset`): what is missing is to be fetched from `source`.
  ///
  /// @param endOffset L
  /// @param digest D, the chain digest at L
  record Recover(
      SegmentDescription description, long attempt, long endOffset, long digest, NodeId source)
      implements OfSegment {
    @Override
    public SegmentId segment() {
      return description.id();
    }
  }

  /// The sender holds [B, `endOffset`), synced, with this digest there.
  record Recovered(
      SegmentId segment, StoreIncarnation store, long attempt, long endOffset, long digest)
      implements OfSegment {}

  /// The sender did not complete its copy; another try may succeed.
  record RecoverFailed(
      SegmentId segment,
      StoreIncarnation store,
      long attempt,
      NodeId source,
      RecoverFailed.Reason reason)
      implements OfSegment {

    /// Why.
    public enum Reason {
      /// It is fenced with a higher attempt.
      HIGHER_ATTEMPT,
      /// It knows the segment as sealed or deleted.
      SEALED,
      /// The source did not give what was asked for.
      SOURCE_FAILED,
      /// What the source gave has another digest.
      DIGEST_DIFFERS,
      /// The disk is full.
      NO_ROOM,
      /// The copy is damaged so that only a whole new one helps, once the segment is sealed.
      NEEDS_COPY
    }
  }

  /// Asks whether the writer's tenure still holds at a replica.
  ///
  /// @param nonce increases with each check of this writer
  record LeadershipCheck(SegmentId segment, int epoch, long nonce) implements OfSegment {}

  /// Whether the sender takes appends of the writer.
  ///
  /// @param fencedAttempt 0 when it does
  record LeadershipReply(SegmentId segment, StoreIncarnation store, long nonce, long fencedAttempt)
      implements OfSegment {}

  // ---- bulk

  /// Asks for batches from `fromOffset` on.
  ///
  /// @param toOffset first offset that is not wanted, or [#OPEN_END] for all that may be read
  /// @param isRecovery wants everything that is durable, for a copy; else only what is below the
  ///   high watermark, for a reader
  record Fetch(
      long requestId,
      SegmentId segment,
      long fromOffset,
      long toOffset,
      int maxBytes,
      boolean isRecovery)
      implements OfSegment {
    public static final long OPEN_END = Long.MAX_VALUE;
  }

  /// Whole batches, dense from `fromOffset` to `nextOffset`; they follow.
  ///
  /// @param highWatermark that the sender knows
  /// @param digest chain digest at `nextOffset`, or 0 when it was not computed
  record Fetched(
      long requestId,
      SegmentId segment,
      long fromOffset,
      long nextOffset,
      long highWatermark,
      long digest)
      implements WithBytes {}

  /// No bytes.
  ///
  /// @param nextOffset first readable offset behind a damaged range, or 0
  record FetchRefused(
      long requestId, SegmentId segment, FetchRefused.Reason reason, long nextOffset)
      implements OfSegment {

    /// Why.
    public enum Reason {
      /// The sender has no copy.
      NO_COPY,
      /// Behind what it has, or may show.
      BEYOND_END,
      /// Below what it has.
      BELOW_START,
      /// It cannot read that range.
      DAMAGED,
      /// Too much is asked for at once; try again.
      BUSY
    }
  }

  /// Asks for the producer table at the segment's base.
  record FetchTable(long requestId, SegmentId segment) implements OfSegment {}

  /// A piece of the producer table's stored form; it follows.
  ///
  /// @param position of the piece in it
  /// @param totalBytes of the whole
  record FetchedTable(long requestId, SegmentId segment, int position, int totalBytes)
      implements WithBytes {}

  /// Asks for what a sealed copy says of its segment as a whole.
  record AskSummary(long requestId, SegmentId segment) implements OfSegment {}

  /// A sealed segment as a whole.
  ///
  /// @param sizeBytes of its batches
  /// @param maxTimestamp largest timestamp of its records, milliseconds since 1970
  record Summary(long requestId, SegmentId segment, long sizeBytes, long maxTimestamp)
      implements OfSegment {}
}
