package io.floe.simulation.cluster.disk;

import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.ChainDigest;
import io.floe.simulation.cluster.compaction.KeyedRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A batch as a copy holds it.
///
/// @param content names its bytes: the same for each time its producer sends it
/// @param survivors its records if compaction has repacked it, else null
public record StoredBatch(
    long content,
    BatchInfo info,
    long baseOffset,
    int epoch,
    @Nullable List<KeyedRecord> survivors) {
  /// As a producer wrote it.
  public StoredBatch(long content, BatchInfo info, long baseOffset, int epoch) {
    this(content, info, baseOffset, epoch, null);
  }

  /// A marker has none.
  public List<KeyedRecord> records() {
    if (survivors != null) {
      return survivors;
    }
    return info.kind().isMarker()
        ? List.of()
        : KeyedRecord.of(content, baseOffset, info.recordCount());
  }

  public long endOffset() {
    return baseOffset + info.recordCount();
  }

  /// Chain digest behind it.
  public long digestAfter(long digest) {
    return ChainDigest.next(digest, baseOffset, epoch, info.sizeBytes(), Long.hashCode(content));
  }
}
