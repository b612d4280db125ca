package io.floe.api.share;

import io.floe.model.share.ShareStatus;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What the leader of a share partition knows about its unfinished records.
///
/// @param keys of the blockers, by offset, cut to [#KEY_BYTES_MAX]. A key that cannot be read is
///   missing
/// @param problem why the partition makes no progress, or null
public record QueueStatus(ShareStatus records, Map<Long, byte[]> keys, @Nullable String problem) {
  public static final int KEY_BYTES_MAX = 256;

  /// The status of a partition that has members, and whose records its leader does not know.
  public static QueueStatus notLoaded(@Nullable String problem) {
    return new QueueStatus(new ShareStatus(-1, 0, 0, 0, 0, 0, false, List.of()), Map.of(), problem);
  }

  /// Whether [#records] says anything.
  public boolean isLoaded() {
    return records.startOffset() >= 0;
  }
}
