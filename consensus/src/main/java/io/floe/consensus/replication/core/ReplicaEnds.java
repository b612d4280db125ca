package io.floe.consensus.replication.core;

import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;

/// The writer's view of each replica: its durable end, and whether it lags or is idle.
final class ReplicaEnds {
  private final List<ReplicaId> replicas;
  private final int ackQuorum;
  private final long[] ends;
  private final long[] sorted;
  private final boolean[] isLagging;

  /// For each replica, how long it has been behind without making progress.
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

  /// Records a cumulative ack.
  ///
  /// @return whether the replica's durable end advanced
  boolean advance(int replica, long endOffset) {
    if (endOffset <= ends[replica]) {
      return false; // Acks may arrive out of order.
    }
    replace(replica, endOffset);
    return true;
  }

  /// Sets the durable end that a replica reports after a restart, even if it is lower than before.
  void replace(int replica, long endOffset) {
    ends[replica] = endOffset;
    idleNanos[replica] = 0;
  }

  /// Adds the elapsed time to the idle time of each replica that is below `endOffset`.
  void tick(long elapsedNanos, long endOffset) {
    for (int i = 0; i < ends.length; i++) {
      idleNanos[i] = ends[i] < endOffset ? idleNanos[i] + elapsedNanos : 0;
    }
  }

  void lagging(int replica, boolean isBehind) {
    isLagging[replica] = isBehind;
  }

  /// The largest offset up to which an ack quorum of replicas is durable.
  long committed() {
    if (ends.length == 1) {
      return ends[0];
    }
    System.arraycopy(ends, 0, sorted, 0, ends.length);
    Arrays.sort(sorted);
    return sorted[ends.length - ackQuorum];
  }

  /// The replicas that have synced every record below `endOffset`.
  List<ReplicaId> complete(long endOffset) {
    return select(i -> ends[i] == endOffset);
  }

  List<ReplicaId> laggards() {
    return select(i -> isLagging[i]);
  }

  /// The replicas that have been behind without progress for at least `timeoutNanos`.
  List<ReplicaId> idle(long timeoutNanos) {
    return select(i -> idleNanos[i] >= timeoutNanos);
  }

  private List<ReplicaId> select(IntPredicate filter) {
    List<ReplicaId> selected = new ArrayList<>(ends.length);
    for (int i = 0; i < ends.length; i++) {
      if (filter.test(i)) {
        selected.add(replicas.get(i));
      }
    }
    return selected;
  }

  /// Whether a replica is below `endOffset` but within the lag limit, so that a roll should wait
  /// for it.
  boolean hasFollowerCatchingUp(long endOffset) {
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
