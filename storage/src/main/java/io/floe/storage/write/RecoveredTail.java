package io.floe.storage.write;

import io.floe.model.batch.ChainDigest;
import io.floe.storage.OffsetRange;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.SegmentSpec;
import io.floe.storage.format.SegmentEnd;
import io.floe.storage.format.SparseIndex;
import io.floe.storage.format.TailRecord;
import io.floe.storage.read.StoredSegment;
import java.nio.ByteBuffer;
import java.util.List;

/// A recovered segment together with what the store needs to read it, carry it and seal it.
///
/// Thread-safety: immutable.
///
/// @param isLost whether its data file or its descriptor is missing: it cannot be resumed
public record RecoveredTail(
    RecoveredSegment segment,
    StoredSegment stored,
    SparseIndex index,
    long position,
    boolean isRecorded,
    boolean isLost)
    implements Journaled {

  /// A segment without a byte, made by a fence.
  public static RecoveredTail empty(SegmentSpec spec, byte[] producerState, StoredSegment stored) {
    long base = spec.baseOffset();
    SparseIndex index = new SparseIndex();
    stored.show(base, base, 0, index);
    return new RecoveredTail(
        new RecoveredSegment(
            spec,
            base,
            ChainDigest.start(spec.id().value()),
            new OffsetRange(base, base),
            List.of(),
            producerState),
        stored,
        index,
        0,
        false,
        false);
  }

  @Override
  public SegmentSpec spec() {
    return segment.spec();
  }

  /// Recovery synced all of it.
  @Override
  public SparseIndex syncedIndex() {
    return stored.view().damaged().isEmpty() ? index.below(position) : new SparseIndex();
  }

  @Override
  public void putCarried(ByteBuffer target) {
    if (isRecorded) {
      SegmentEnd end = new SegmentEnd(segment.endOffset(), position, segment.digest());
      TailRecord.putHeader(target, TailRecord.Kind.SYNCED, segment.spec(), end, end, 0);
    }
  }
}
