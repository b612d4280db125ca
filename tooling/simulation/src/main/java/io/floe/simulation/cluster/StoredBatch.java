package io.floe.simulation.cluster;

import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.ChainDigest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A batch as a copy holds it.
///
/// @param content names its bytes: the same for each time its producer sends it
/// @param survivors its records if compaction has repacked it, else null
record StoredBatch(
    long content,
    BatchInfo info,
    long baseOffset,
    int epoch,
    @Nullable List<KeyedRecord> survivors) {
  /// As a producer wrote it.
  StoredBatch(long content, BatchInfo info, long baseOffset, int epoch) {
    this(content, info, baseOffset, epoch, null);
  }

  /// A marker has none.
  List<KeyedRecord> records() {
    if (survivors != null) {
      return survivors;
    }
    return info.kind().isMarker()
        ? List.of()
        : KeyedRecord.of(content, baseOffset, info.recordCount());
  }

  long endOffset() {
    return baseOffset + info.recordCount();
  }

  /// Chain digest behind it.
  long digestAfter(long digest) {
    return ChainDigest.next(digest, baseOffset, epoch, info.sizeBytes(), Long.hashCode(content));
  }
}
