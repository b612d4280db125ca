package io.floe.consensus.replication.core.lifecycle;

import io.floe.consensus.replication.core.WriterCore;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import java.util.List;

/// One rule of each core in this package. Only the simulator overrides them, to show that its
/// checkers catch a broken rule.
///
/// Thread-safety: immutable.
public class WriterRules {
  /// The rules of the protocol.
  public static final WriterRules SAFE = new WriterRules();

  protected WriterRules() {}

  /// Whether a segment has reached its size limit.
  protected boolean isFull(long sizeBytes, long limitBytes) {
    return sizeBytes >= limitBytes;
  }

  /// Whether a refused reservation starts the full-disk timeout. Only the first of a series does.
  protected boolean startsDiskFullTimeout(boolean wasDiskFull) {
    return !wasDiskFull;
  }

  /// The replicas that a roll lists for the sealed segment: those that have synced all of it (I7).
  protected List<ReplicaId> finalReplicas(WriterCore writer) {
    return writer.finalReplicas();
  }

  /// Whether the disk has synced something since the last check, or has nothing to sync.
  protected boolean isDiskProgressing(long previousDurableEnd, long durableEnd, long endOffset) {
    return durableEnd != previousDurableEnd || durableEnd == endOffset;
  }

  /// Whether a new append must queue behind those that wait for space (I17).
  protected boolean mustQueue(int waiting) {
    return waiting > 0;
  }

  /// Whether a segment of the same process continues the leadership of the one before it.
  protected boolean isSameLeadership(SegmentRecord written, SegmentRecord last) {
    return last.epoch() == written.epoch();
  }
}
