package io.floe.actors.partition;

import io.floe.consensus.retention.SegmentStatus;
import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.CodecUnavailableException;
import io.floe.model.batch.TimestampRange;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.storage.SegmentReads;
import io.floe.storage.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out the sizes, timestamps and write times of segments for retention, from the local store
/// or from other replicas, and remembers them from one retention check to the next.
///
/// A write time is an upper bound: the earliest of the local replica's seal, the check that first
/// saw all of the segment's records, and, without a local replica, the seal of a later segment.
///
/// Units: milliseconds since 1970. Thread-safety: one check at a time, on a thread that may block.
final class SegmentAges {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentAges.class);

  /// After this much reading of records a check reads no further segment, so that a backlog in one
  /// topic does not hold up the others.
  static final Duration READ_TIME_MAX = Duration.ofSeconds(5);

  /// Slow requests without an answer after which a check asks other nodes no more.
  private static final int UNANSWERED_MAX = 3;

  private static final long SLOW_NANOS = 500_000_000L;
  private static final int READ_BYTES = 1 << 20;
  private static final long NO_TIMESTAMP = -1;

  private final SegmentReads reads;
  private final @Nullable OtherReplicas remote;
  private final LongSupplier clockMillis;
  private final LongSupplier clockNanos;
  private final Map<SegmentId, Known> segments = new HashMap<>();

  private long check;
  private int unanswered;
  private long readNanos;

  /// What is known of one segment.
  private static final class Known {
    long lastCheck;

    /// The records below this offset had been written at `seenMillis`.
    long seenEndOffset = -1;

    long seenMillis;

    /// While the segment is open: the largest timestamp below `openEndOffset`.
    long openMaxTimestamp = NO_TIMESTAMP;

    long openEndOffset = -1;

    SegmentReads.@Nullable Summary summary;
    boolean isLocal;
    boolean wasRead;
    OptionalLong newestRecord = OptionalLong.empty();
  }

  /// @param remote null on a node without peers
  SegmentAges(
      SegmentReads reads,
      @Nullable OtherReplicas remote,
      LongSupplier clockMillis,
      LongSupplier clockNanos) {
    this.reads = reads;
    this.remote = remote;
    this.clockMillis = clockMillis;
    this.clockNanos = clockNanos;
  }

  /// Begins a check, and forgets the segments that the previous one did not ask about.
  void beginCheck() {
    segments.values().removeIf(known -> known.lastCheck != check);
    check++;
    unanswered = 0;
    readNanos = 0;
  }

  /// Forgets the times at which records were seen, because the clock that gave them may be wrong.
  void forgetClockReadings() {
    segments.values().forEach(known -> known.seenEndOffset = -1);
  }

  private Known known(SegmentRecord segment) {
    Known known = segments.computeIfAbsent(segment.id(), _ -> new Known());
    known.lastCheck = check;
    return known;
  }

  /// Notes that a segment's records below `endOffset` exist, and returns when that was first noted.
  long seen(SegmentRecord segment, long endOffset) {
    Known known = known(segment);
    if (endOffset > known.seenEndOffset) {
      known.seenEndOffset = endOffset;
      known.seenMillis = clockMillis.getAsLong();
    }
    return known.seenMillis;
  }

  /// The largest timestamp of an open segment as the last [#openMaxTimestamp] found it.
  long lastOpenMaxTimestamp(SegmentRecord segment) {
    return known(segment).openMaxTimestamp;
  }

  /// The largest timestamp of an open segment below the high watermark; negative without one.
  long openMaxTimestamp(SegmentRecord segment, long highWatermark) {
    Known known = known(segment);
    if (known.openEndOffset != highWatermark) {
      try {
        SegmentReads.Found found = reads.maxTimestamp(segment.id(), highWatermark);
        known.openMaxTimestamp = found == null ? NO_TIMESTAMP : found.timestamp();
        known.openEndOffset = highWatermark;
      } catch (StoreException e) {
        // The write time decides. At worst the segment is sealed early, which deletes nothing.
        return NO_TIMESTAMP;
      }
    }
    return known.openMaxTimestamp;
  }

  /// Facts about a sealed segment of the chain, or null while no replica can tell.
  @Nullable SegmentStatus status(List<SegmentRecord> chain, SegmentRecord segment) {
    if (!(segment.state() instanceof SegmentState.Sealed sealed)) {
      return null;
    }
    if (sealed.remote() != null) {
      return SegmentStatus.of(sealed.remote());
    }
    Known known = known(segment);
    if (known.summary == null && !loadLocal(segment, known)) {
      known.summary = askOthers(segment);
    }
    SegmentReads.Summary summary = known.summary;
    if (summary == null) {
      return null;
    }
    long writtenMillis = Math.min(summary.writtenMillis(), seen(segment, sealed.endOffset()));
    if (!known.isLocal && segment.equals(chain.getFirst())) {
      writtenMillis = Math.min(writtenMillis, nextLocalSealMillis(chain));
    }
    return new SegmentStatus(summary.sizeBytes(), summary.maxTimestamp(), writtenMillis);
  }

  private boolean loadLocal(SegmentRecord segment, Known known) {
    try {
      known.summary = reads.summary(segment.id());
      known.isLocal = true;
    } catch (StoreException e) {
      // This node has no replica, or has not sealed it yet.
    }
    return known.isLocal;
  }

  /// Unlike the time of a check, this bound survives a restart.
  private long nextLocalSealMillis(List<SegmentRecord> chain) {
    for (SegmentRecord later : chain) {
      Known known = known(later);
      if (later.isSealed() && known.summary == null) {
        loadLocal(later, known);
      }
      if (known.isLocal && known.summary != null) {
        return known.summary.writtenMillis();
      }
    }
    return Long.MAX_VALUE;
  }

  private SegmentReads.@Nullable Summary askOthers(SegmentRecord segment) {
    if (remote == null || unanswered >= UNANSWERED_MAX) {
      return null;
    }
    long beganNanos = clockNanos.getAsLong();
    SegmentReads.Summary summary = remote.summary(segment);
    // Only slow failures count: a segment without a live replica fails at once and costs nothing.
    if (summary == null && clockNanos.getAsLong() - beganNanos > SLOW_NANOS) {
      unanswered++;
    }
    return summary;
  }

  /// The largest timestamp of a sealed segment's records, found by decoding all of them once. Empty
  /// when a record has no timestamp or cannot be read, or when this check has no time left.
  OptionalLong newestRecord(SegmentRecord segment) {
    RemoteSegment object = segment.remote();
    if (object != null) {
      // The upload has decoded the records.
      return object.maxTimestamp() < 0
          ? OptionalLong.empty()
          : OptionalLong.of(object.maxTimestamp());
    }
    Known known = known(segment);
    if (!known.wasRead
        && readNanos < READ_TIME_MAX.toNanos()
        && segment.state() instanceof SegmentState.Sealed sealed) {
      known.wasRead = true;
      long beganNanos = clockNanos.getAsLong();
      try {
        known.newestRecord = readNewestRecord(segment, sealed.endOffset(), known.isLocal);
      } catch (IOException | StoreException | CodecUnavailableException e) {
        LOG.atWarn()
            .addKeyValue("segment", segment.id())
            .addKeyValue("cause", e.getMessage())
            .log("cannot read the records' timestamps; the segment will expire by its write time");
      } finally {
        readNanos += clockNanos.getAsLong() - beganNanos;
      }
    }
    return known.newestRecord;
  }

  private OptionalLong readNewestRecord(SegmentRecord segment, long endOffset, boolean isLocal)
      throws IOException, StoreException {
    long newest = NO_TIMESTAMP;
    long offset = segment.baseOffset();
    while (offset < endOffset) {
      try (LogSlice slice =
          isLocal || remote == null
              ? reads.read(segment.id(), offset, endOffset, READ_BYTES)
              : remote.read(segment, offset, endOffset, READ_BYTES)) {
        if (slice.nextOffset() <= offset) {
          throw new IOException("the replica ends at offset " + offset + ", before " + endOffset);
        }
        ByteBuffer batches = slice.asBuffer();
        for (int at = batches.position();
            at < batches.limit();
            at += BatchHeader.sizeBytes(batches, at)) {
          TimestampRange records = TimestampRange.ofRecords(batches, at);
          if (records == null || records.min() < 0) {
            return OptionalLong.empty();
          }
          newest = Math.max(newest, records.max());
        }
        offset = slice.nextOffset();
      }
    }
    return OptionalLong.of(newest);
  }
}
