package io.floe.storage.keys;

import io.floe.model.PartitionId;
import io.floe.model.keys.KeyDigest;
import io.floe.model.metadata.ForcedGap;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// What a key index depends on, besides the records. A run that was written under another scope is
/// invalid.
///
/// @param keepsLatestOnly for a compacted topic
/// @param gaps offsets that an operator gave up, whose records a run may still list
public record IndexScope(
    String clusterId,
    PartitionId partition,
    boolean isVersioned,
    boolean keepsLatestOnly,
    List<ForcedGap> gaps) {
  /// Equal for runs of this range that agree, on whichever node they are.
  public long fingerprint(long from, long to) {
    StringBuilder text =
        new StringBuilder(
            clusterId
                + " "
                + partition.topic().value()
                + " "
                + partition.index()
                + " "
                + isVersioned
                + " "
                + keepsLatestOnly);
    for (ForcedGap gap : gaps) {
      if (gap.fromOffset() < to && from < gap.toOffset()) {
        text.append(' ').append(gap.fromOffset()).append('-').append(gap.toOffset());
      }
    }
    return KeyDigest.of(text.toString().getBytes(StandardCharsets.UTF_8)).high();
  }
}
