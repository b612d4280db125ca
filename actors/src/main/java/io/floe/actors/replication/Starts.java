package io.floe.actors.replication;

import io.floe.consensus.replication.core.replica.ReplicaStart;
import io.floe.consensus.replication.message.OffsetRange;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.batch.ChainDigest;
import io.floe.storage.Fence;
import io.floe.storage.ReplicaStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the store has of a copy, in the words of the core.
final class Starts {
  private Starts() {}

  /// @param status null when the store holds no unsealed copy
  static ReplicaStart of(SegmentDescription segment, @Nullable ReplicaStatus status) {
    if (status == null) {
      return ReplicaStart.absent(segment);
    }
    long attempt = attempt(status.fence());
    if (!status.damaged().isEmpty()) {
      // It needs a whole copy, whatever is readable in front of the damage: it counts as unreadable
      // from its base on, and as having acked all that it recorded.
      long recorded = Math.max(status.durableEnd(), status.inDoubt().to());
      return new ReplicaStart(
          true,
          false,
          segment.baseOffset(),
          ChainDigest.start(segment.id().value()),
          recorded,
          List.of(new OffsetRange(segment.baseOffset(), recorded)),
          List.of(),
          attempt);
    }
    boolean isDoubted = status.inDoubt().from() < status.inDoubt().to();
    return new ReplicaStart(
        status.durableEnd() > segment.baseOffset(),
        true,
        status.durableEnd(),
        status.digest(),
        isDoubted ? Math.max(status.durableEnd(), status.inDoubt().to()) : status.durableEnd(),
        List.of(),
        isDoubted
            ? List.of(new OffsetRange(status.inDoubt().from(), status.inDoubt().to()))
            : List.of(),
        attempt);
  }

  private static long attempt(@Nullable Fence fence) {
    if (fence == null) {
      return 0;
    }
    // A record that cannot be read means fenced; the next real attempt is at least as high.
    return Math.max(1, fence.attempt());
  }
}
