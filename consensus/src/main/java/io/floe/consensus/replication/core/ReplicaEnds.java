package io.floe.consensus.replication.core;

import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;

/// What a writer knows of its replicas' durable ends, and who of them lags.
final class ReplicaEnds {
  private final List<ReplicaId> replicas;
  private final int ackQuorum;
  private final long[] ends;
  private final long[] sorted;
  private final boolean[] isLagging;

  /// How long each has taken nothing, as long as it lacks something.
  private final long[] idleNanos;

  ReplicaEnds(SegmentRecord segment) {
    replicas = segment.replicas();
    ackQuorum = segment.ackQuorum();
    ends = new long[replicas.size()];
    sorted = new long[ends.length];
    isLagging = new boolean[ends.length];
    idleNanos = new long[ends.length];
    Arrays.fill(ends, segment.baseOffset());
  }

  /// Takes a cumulative ack.
  ///
  /// @return whether it says anything new
  boolean advance(int replica, long endOffset) {
    if (endOffset <= ends[replica]) {
      return false; // Acks may overtake each other.
    }
    replace(replica, endOffset);
    return true;
  }

  /// Takes what a replica says in a new life, even if it is less.
  void replace(int replica, long endOffset) {
    ends[replica] = endOffset;
    idleNanos[replica] = 0;
  }

  /// Time went by.
  void tick(long elapsedNanos, long endOffset) {
    for (int i = 0; i < ends.length; i++) {
      idleNanos[i] = ends[i] < endOffset ? idleNanos[i] + elapsedNanos : 0;
    }
  }

  void lagging(int replica, boolean isBehind) {
    isLagging[replica] = isBehind;
  }

  /// The ack-quorum-th largest end.
  long committed() {
    if (ends.length == 1) {
      return ends[0];
    }
    System.arraycopy(ends, 0, sorted, 0, ends.length);
    Arrays.sort(sorted);
    return sorted[ends.length - ackQuorum];
  }

  /// Those that have everything below `endOffset`.
  List<ReplicaId> complete(long endOffset) {
    return those(i -> ends[i] == endOffset);
  }

  List<ReplicaId> laggards() {
    return those(i -> isLagging[i]);
  }

  /// Those that lack something and have taken nothing for so long.
  List<ReplicaId> idle(long sinceNanos) {
    return those(i -> idleNanos[i] >= sinceNanos);
  }

  private List<ReplicaId> those(IntPredicate isMeant) {
    List<ReplicaId> meant = new ArrayList<>(ends.length);
    for (int i = 0; i < ends.length; i++) {
      if (isMeant.test(i)) {
        meant.add(replicas.get(i));
      }
    }
    return meant;
  }

  /// Whether a roll would leave out a replica that is worth waiting for.
  boolean isWorthWaiting(long endOffset) {
    for (int i = 0; i < ends.length; i++) {
      if (ends[i] < endOffset && !isLagging[i]) {
        return true;
      }
    }
    return false;
  }

  @Override
  public String toString() {
    return Arrays.toString(ends);
  }
}
