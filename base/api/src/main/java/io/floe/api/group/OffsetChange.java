package io.floe.api.group;

import org.jspecify.annotations.Nullable;

/// A change of a committed offset. A deletion has only `before`.
///
/// @param before null if nothing was committed
public record OffsetChange(
    GroupPartition partition,
    @Nullable Long before,
    @Nullable Long after,
    @Nullable Long lagRecordsBefore,
    @Nullable Long lagRecordsAfter) {
  public static OffsetChange deletion(GroupPartition partition, long before) {
    return new OffsetChange(partition, before, null, null, null);
  }
}
