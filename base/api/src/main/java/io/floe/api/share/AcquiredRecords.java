package io.floe.api.share;

import io.floe.model.share.AcquiredRange;
import java.nio.ByteBuffer;
import java.util.List;

/// Records of one partition that a session has locked.
///
/// @param ranges ascending; every offset in them has a record in `batches`
/// @param batches whole batches on the heap with exactly these records, and no markers
public record AcquiredRecords(List<AcquiredRange> ranges, ByteBuffer batches) {
  public static final AcquiredRecords NONE =
      new AcquiredRecords(List.of(), ByteBuffer.allocate(0).asReadOnlyBuffer());

  public boolean isEmpty() {
    return ranges.isEmpty();
  }
}
