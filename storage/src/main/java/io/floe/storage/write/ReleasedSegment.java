package io.floe.storage.write;

import io.floe.storage.SegmentSpec;
import io.floe.storage.format.SparseIndex;
import io.floe.storage.format.TailRecord;
import java.nio.ByteBuffer;

/// An unsealed segment that is being deleted. Each new generation of the journal repeats its
/// release until the deletion is durable. Otherwise recovery would find a descriptor that the
/// journal does not mention, and take it for that of an empty segment.
record ReleasedSegment(SegmentSpec spec) implements Journaled {
  @Override
  public SparseIndex syncedIndex() {
    return new SparseIndex();
  }

  @Override
  public void putCarried(ByteBuffer target) {
    TailRecord.putReleased(target, spec.id().value());
  }
}
