package io.floe.gateway.kafka.produce;

import io.floe.api.log.AppendResult;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchInfo;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/// Asks a producer that may use relays to repeat an out-of-order batch before it reports a gap.
///
/// While such a producer changes its route, it has batches of one partition in flight on two
/// connections. A batch can overtake its predecessor, and its refusal can arrive after the
/// predecessor's acknowledgement. Java's producer takes that for lost records: it aborts its
/// transaction, or takes a new epoch and so fails its other batches in flight. It repeats a batch
/// only when no earlier one is in flight, so a second refusal proves a gap.
///
/// A batch that is forgotten, or is repeated at another node, costs one more retry.
///
/// Thread-safety: any thread.
final class OvertakingBatches {
  static final int BATCHES_MAX = 50_000;

  private record Batch(PartitionId partition, long producerId, short epoch, int sequence) {}

  /// Oldest first. Guarded by this.
  private final SequencedSet<Batch> refused = new LinkedHashSet<>();

  /// The result to send to the producer in place of the writer's.
  AppendResult answer(PartitionId partition, BatchInfo info, AppendResult result) {
    if (result instanceof AppendResult.Refused refusal
        && refusal.reason() == AppendResult.Reason.OUT_OF_ORDER_SEQUENCE
        && isNew(
            new Batch(partition, info.producerId(), info.producerEpoch(), info.baseSequence()))) {
      return new AppendResult.Refused(
          AppendResult.Reason.OVERLOADED,
          refusal.message() + "; send it again, since an earlier batch may be on another route");
    }
    return result;
  }

  private synchronized boolean isNew(Batch batch) {
    boolean isNew = refused.add(batch);
    if (refused.size() > BATCHES_MAX) {
      refused.removeFirst();
    }
    return isNew;
  }
}
