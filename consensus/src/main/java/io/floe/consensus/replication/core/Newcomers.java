package io.floe.consensus.replication.core;

import io.floe.model.batch.BatchInfo;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// Producers that the partition's table does not know, and the batch with which each has to begin.
///
/// A producer has several batches under way. Its first may be refused on the way here, or wait at a
/// former writer, while its second arrives. If that one were taken, the first would be out of order
/// for ever (I17). Yet sequence 0 cannot be demanded: the table forgets producers, and a client
/// keeps its sequence when a topic is deleted and made anew.
///
/// So a newcomer in mid-sequence is asked to send again, and is taken when the earliest batch that
/// was seen of it comes a second time. Clients repeat their oldest batch first: if there is an
/// earlier one, it comes before that. Right after the writer began that is not enough: two
/// connections may each have had the first batch refused a moment ago, and bring the second.
///
/// Not part of the log: a writer that knows none of this only asks once more. Bounded: whoever came
/// longest ago is forgotten.
///
/// Thread-safety: none. Source: ADR 0016.
final class Newcomers {
  private final SequencedMap<Long, Start> earliest = new LinkedHashMap<>();
  private boolean mayStragglersCome = true;

  private record Start(short epoch, int sequence) {
    boolean is(BatchInfo batch) {
      return batch.producerEpoch() == epoch && batch.baseSequence() == sequence;
    }

    boolean givesWayTo(BatchInfo batch) {
      return batch.producerEpoch() == epoch
          ? batch.baseSequence() < sequence
          : batch.producerEpoch() > epoch;
    }
  }

  /// Why a newcomer cannot begin with this batch; null when it can.
  @Nullable AppendRefusal refusalOf(BatchInfo batch) {
    if (batch.baseSequence() == 0) {
      return null;
    }
    Start start = earliest.get(batch.producerId());
    if (start == null || start.givesWayTo(batch)) {
      return AppendRefusal.UNKNOWN_PRODUCER;
    }
    if (!start.is(batch)) {
      return AppendRefusal.OUT_OF_ORDER_SEQUENCE;
    }
    return mayStragglersCome ? AppendRefusal.UNKNOWN_PRODUCER : null;
  }

  /// See [WriterEvent.StragglersPassed].
  void stragglersPassed() {
    mayStragglersCome = false;
  }

  /// A newcomer's batch was refused, for whatever reason.
  void refused(BatchInfo batch) {
    Start start = earliest.get(batch.producerId());
    if (start == null || start.givesWayTo(batch)) {
      earliest.put(batch.producerId(), new Start(batch.producerEpoch(), batch.baseSequence()));
    }
    if (earliest.size() > ProducerTable.PRODUCERS_MAX) {
      earliest.pollFirstEntry();
    }
  }

  /// A newcomer's batch was given its place: from now on the table knows what comes next.
  void accepted(BatchInfo batch) {
    earliest.remove(batch.producerId());
  }
}
