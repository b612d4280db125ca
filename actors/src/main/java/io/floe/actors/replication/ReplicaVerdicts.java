package io.floe.actors.replication;

import io.floe.api.admin.PartitionName;
import io.floe.api.admin.ReplicaCheck;
import io.floe.api.admin.ReplicaCheck.Verdict;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.SegmentState;
import io.floe.storage.ScrubResult;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// Compares what a look at a copy found with what the metadata says was sealed.
final class ReplicaVerdicts {
  private ReplicaVerdicts() {}

  /// A sealed segment of which this node is to have a copy.
  record Listed(
      PartitionId partition,
      String topic,
      SegmentId segment,
      long baseOffset,
      SegmentState.Sealed sealed) {}

  /// @param result null when the store could not look
  /// @param isHere whether the store holds anything of the segment
  /// @param isUnsealedHere whether what it holds has no footer
  static ReplicaCheck of(
      Listed listed,
      @Nullable ScrubResult result,
      boolean isHere,
      boolean isUnsealedHere,
      @Nullable Throwable failure) {
    return switch (result) {
      case ScrubResult.Healthy healthy -> compared(listed, healthy);
      case ScrubResult.Damaged damaged -> check(listed, Verdict.DAMAGED, damaged.problem());
      case null -> {
        if (!isHere) {
          yield check(listed, Verdict.MISSING, "the store holds no replica");
        }
        yield isUnsealedHere
            ? check(listed, Verdict.UNFINISHED, "the replica is not sealed here yet")
            : check(
                listed,
                Verdict.UNKNOWN,
                failure == null ? "not checked" : String.valueOf(failure.getMessage()));
      }
    };
  }

  private static ReplicaCheck compared(Listed listed, ScrubResult.Healthy healthy) {
    SegmentState.Sealed sealed = listed.sealed();
    if (healthy.endOffset() == sealed.endOffset() && healthy.digest() == sealed.digest()) {
      return check(listed, Verdict.HEALTHY, "");
    }
    return check(
        listed,
        Verdict.DIFFERS,
        "ends at "
            + healthy.endOffset()
            + " with digest "
            + hex(healthy.digest())
            + ", sealed was "
            + sealed.endOffset()
            + " with "
            + hex(sealed.digest()));
  }

  private static ReplicaCheck check(Listed listed, Verdict verdict, String problem) {
    return new ReplicaCheck(
        new PartitionName(listed.topic(), listed.partition().index()),
        listed.segment(),
        listed.baseOffset(),
        listed.sealed().endOffset(),
        verdict,
        problem);
  }

  private static String hex(long digest) {
    return HexFormat.of().toHexDigits(digest);
  }
}
