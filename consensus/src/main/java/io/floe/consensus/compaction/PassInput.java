package io.floe.consensus.compaction;

import io.floe.consensus.retention.RetentionPolicy;
import io.floe.consensus.retention.SegmentStatus;
import io.floe.model.SegmentId;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import java.util.Objects;

/// A sealed segment that a pass covers.
///
/// @param writtenMillis a time by which all of its records had been written
public record PassInput(
    SegmentRecord segment, long sizeBytes, RecordAges ages, long writtenMillis) {

  /// Dates an original segment as retention does: by its largest timestamp, or by its write time if
  /// that is missing or lies in the future.
  static PassInput of(SegmentRecord segment, SegmentStatus status, long nowMillis) {
    long written = Math.min(status.writtenMillis(), nowMillis);
    long newest =
        RetentionPolicy.isPlausible(status.maxTimestamp(), nowMillis)
            ? status.maxTimestamp()
            : written;
    RecordAges ages =
        Objects.requireNonNullElse(segment.rewritten(), new RecordAges(newest, newest));
    return new PassInput(segment, status.sizeBytes(), ages, written);
  }

  /// Corrects the age by what the records themselves say, because headers may hide newer records
  /// (ADR 0017).
  ///
  /// @param newestTimestamp negative if a record has none
  PassInput confirmed(long newestTimestamp) {
    long bound = newestTimestamp < 0 ? writtenMillis : Math.min(writtenMillis, newestTimestamp);
    return segment.isRewritten() || bound <= ages.newestMillis()
        ? this
        : new PassInput(segment, sizeBytes, new RecordAges(bound, bound), writtenMillis);
  }

  public SegmentId id() {
    return segment.id();
  }

  public long baseOffset() {
    return segment.baseOffset();
  }

  public long endOffset() {
    return sealed().endOffset();
  }

  public SegmentState.Sealed sealed() {
    return (SegmentState.Sealed) segment.state();
  }
}
