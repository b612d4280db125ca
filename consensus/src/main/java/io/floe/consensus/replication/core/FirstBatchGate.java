package io.floe.consensus.replication.core;

import io.floe.model.batch.BatchInfo;
import java.util.LinkedHashMap;
import java.util.OptionalLong;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// Decides with which batch a producer may start when the partition's producer state does not know
/// that producer.
///
/// A producer has several batches in flight. Its first batch may be refused on the way, or wait at
/// a previous writer, while its second batch arrives. If the writer accepted the second, the first
/// would be out of order permanently (I17). The writer cannot require sequence 0 either: the
/// producer state evicts producers, and a client keeps its sequence when a topic is deleted and
/// created again.
///
/// The gate therefore asks an unknown producer whose sequence is not 0 to retry. It admits the
/// producer when the earliest batch seen so far arrives again, on the connection that was asked to
/// retry. Clients resend their oldest batch first and a connection preserves order, so an earlier
/// batch would have arrived in between. A retry on another connection proves nothing: that may be
/// an old connection, whose first batch was refused before this writer started.
///
/// The gate's state is not stored in the log; a writer that lacks it only asks for one more retry.
/// The state is bounded, and the producer that was added first is evicted first.
///
/// Thread-safety: none. Source: ADR 0016.
final class FirstBatchGate {
  private final SequencedMap<Long, FirstBatch> firstBatches = new LinkedHashMap<>();

  /// The earliest batch seen from a producer.
  ///
  /// @param retryConnection the connection that was last asked to resend the batch, if any
  private record FirstBatch(short epoch, int sequence, OptionalLong retryConnection) {
    boolean matches(BatchInfo batch) {
      return batch.producerEpoch() == epoch && batch.baseSequence() == sequence;
    }

    boolean isSupersededBy(BatchInfo batch) {
      return batch.producerEpoch() == epoch
          ? ProducerState.isBefore(batch.baseSequence(), sequence)
          : batch.producerEpoch() > epoch;
    }
  }

  /// Checks a batch of an unknown producer. The writer must have room for the batch.
  ///
  /// @return the reason to refuse the batch, or null if the writer may assign it an offset
  @Nullable AppendRefusal admit(BatchInfo batch, long connection) {
    OptionalLong thisConnection = OptionalLong.of(connection);
    FirstBatch first = firstBatches.get(batch.producerId());
    boolean isRepeated =
        first != null && first.matches(batch) && first.retryConnection().equals(thisConnection);
    if (batch.baseSequence() == 0 || isRepeated) {
      firstBatches.remove(batch.producerId());
      return null;
    }
    if (first == null || first.matches(batch) || first.isSupersededBy(batch)) {
      remember(batch, thisConnection);
      return AppendRefusal.UNKNOWN_PRODUCER;
    }
    // A client that has abandoned its batch with sequence 0 takes a new epoch when it learns of the
    // gap. A producer that was only evicted must keep its epoch, or the batches that it has in
    // flight elsewhere would be duplicated.
    return first.sequence() == 0
        ? AppendRefusal.OUT_OF_ORDER_SEQUENCE
        : AppendRefusal.UNKNOWN_PRODUCER;
  }

  /// Records that a batch was refused although its sequence may be valid. If its producer is
  /// unknown, the gate then admits no later batch ahead of it.
  void refusedIfNew(BatchInfo batch, ProducerState producers) {
    if (!batch.isIdempotent() || batch.baseSequence() < 0 || producers.knows(batch.producerId())) {
      return;
    }
    FirstBatch first = firstBatches.get(batch.producerId());
    if (first == null || first.isSupersededBy(batch)) {
      remember(batch, OptionalLong.empty());
    }
  }

  private void remember(BatchInfo batch, OptionalLong retryConnection) {
    firstBatches.put(
        batch.producerId(),
        new FirstBatch(batch.producerEpoch(), batch.baseSequence(), retryConnection));
    if (firstBatches.size() > ProducerState.PRODUCERS_MAX) {
      firstBatches.pollFirstEntry();
    }
  }
}
