package io.floe.testsupport.log;

import io.floe.api.log.AppendResult;
import io.floe.api.log.AppendResult.Reason;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchKind;
import io.floe.model.transaction.AbortedTransaction;
import io.floe.model.transaction.ActiveProducer;
import io.floe.model.transaction.ProducerIdentity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The producer state of a [MemoryPartition]: epochs, sequences and transactions. Unlike a real
/// partition it forgets no producer.
///
/// Thread-safety: guarded by the partition's lock.
final class MemoryProducers {
  /// The batches of a producer for which a duplicate is told the original's offset.
  private static final int BATCHES_KEPT = 10;

  private record Written(BatchInfo info, long baseOffset, long logAppendTime) {}

  /// The earliest refused batch of an unknown producer, and the connection that may repeat it.
  private record Earliest(BatchInfo info, @Nullable Long connection) {}

  private static final class Producer {
    final List<Written> batches = new ArrayList<>();
    short epoch;
    long lastTimestamp;
    int coordinatorEpoch = -1;
    long transactionFirstOffset = -1;

    int lastSequence() {
      return batches.isEmpty() ? -1 : batches.getLast().info().lastSequence();
    }
  }

  private final Map<Long, Producer> producers = new LinkedHashMap<>();
  private final Map<Long, Earliest> newcomers = new HashMap<>();
  private final List<AbortedTransaction> aborts = new ArrayList<>();

  /// The result for a batch that is a duplicate or must be refused; null if it is to be written.
  @Nullable AppendResult check(BatchInfo info, long connection, long logStartOffset) {
    if (!info.isIdempotent()) {
      return null;
    }
    Producer producer = producers.get(info.producerId());
    if (producer == null) {
      return checkNewcomer(info, connection);
    }
    if (info.producerEpoch() < producer.epoch) {
      return fenced(producer);
    }
    if (info.producerEpoch() > producer.epoch) {
      return expect(0, info);
    }
    int count = producer.batches.size();
    for (int i = count - 1; i >= 0; i--) {
      Written earlier = producer.batches.get(i);
      if (earlier.info().baseSequence() == info.baseSequence()
          && earlier.info().lastSequence() == info.lastSequence()) {
        return i < count - BATCHES_KEPT
            ? new AppendResult.Acked(-1, logStartOffset, true)
            : new AppendResult.Acked(
                earlier.baseOffset(), logStartOffset, true, earlier.logAppendTime());
      }
    }
    return expect((producer.lastSequence() + 1) & Integer.MAX_VALUE, info);
  }

  /// The refusal of a transactional batch for which no coordinator is asked, or null.
  @Nullable AppendResult checkBeforeVerification(BatchInfo info, boolean addsPartition) {
    Producer producer = producers.get(info.producerId());
    if (producer == null) {
      // With KIP-890 each transaction has its own epoch, and so begins with sequence 0.
      return addsPartition ? expect(0, info) : null;
    }
    return info.producerEpoch() < producer.epoch ? fenced(producer) : null;
  }

  private static AppendResult fenced(Producer producer) {
    return new AppendResult.Refused(Reason.PRODUCER_FENCED, "epoch " + producer.epoch + " exists");
  }

  private static @Nullable AppendResult expect(int sequence, BatchInfo info) {
    return info.baseSequence() == sequence
        ? null
        : new AppendResult.Refused(Reason.OUT_OF_ORDER_SEQUENCE, "expected " + sequence);
  }

  /// An unknown producer begins with sequence 0, or repeats its earliest batch when it is asked.
  private @Nullable AppendResult checkNewcomer(BatchInfo info, long connection) {
    Earliest earliest = newcomers.get(info.producerId());
    boolean isRepeated =
        earliest != null
            && earliest.info().baseSequence() == info.baseSequence()
            && Long.valueOf(connection).equals(earliest.connection());
    if (info.baseSequence() == 0 || isRepeated) {
      return null;
    }
    if (earliest == null || info.baseSequence() <= earliest.info().baseSequence()) {
      newcomers.put(info.producerId(), new Earliest(info, connection));
    } else if (earliest.info().baseSequence() == 0) {
      return expect(0, info);
    }
    return new AppendResult.Refused(Reason.OVERLOADED, "unknown producer in mid-sequence");
  }

  /// Keeps an unknown producer's later batches from passing this one.
  void refused(BatchInfo info) {
    Earliest earliest = newcomers.get(info.producerId());
    if (earliest == null || info.baseSequence() < earliest.info().baseSequence()) {
      newcomers.put(info.producerId(), new Earliest(info, null));
    }
  }

  /// Takes the next batch of the log.
  void add(BatchInfo info, long baseOffset, long logAppendTime) {
    if (!info.isIdempotent()) {
      return;
    }
    Producer producer = producers.computeIfAbsent(info.producerId(), _ -> new Producer());
    if (info.producerEpoch() > producer.epoch) {
      producer.epoch = info.producerEpoch();
      producer.batches.clear();
    }
    producer.lastTimestamp = info.maxTimestamp();
    long first = producer.transactionFirstOffset;
    if (info.kind().isMarker()) {
      if (first >= 0 && info.kind() == BatchKind.ABORT) {
        aborts.add(new AbortedTransaction(info.producerId(), first, baseOffset));
      }
      producer.transactionFirstOffset = -1;
      producer.coordinatorEpoch = info.coordinatorEpoch();
      return;
    }
    if (first < 0 && info.kind() == BatchKind.TRANSACTIONAL) {
      producer.transactionFirstOffset = baseOffset;
    }
    producer.batches.add(new Written(info, baseOffset, logAppendTime));
  }

  /// Ends all open transactions, and adds these aborts.
  void endTransactions(List<AbortedTransaction> named) {
    producers.values().forEach(producer -> producer.transactionFirstOffset = -1);
    aborts.addAll(named);
  }

  long firstOpenOffset() {
    long first = Long.MAX_VALUE;
    for (Producer producer : producers.values()) {
      if (producer.transactionFirstOffset >= 0) {
        first = Math.min(first, producer.transactionFirstOffset);
      }
    }
    return first;
  }

  /// The aborted transactions that overlap the offsets from `from` to before `to`.
  List<AbortedTransaction> aborts(long from, long to) {
    return aborts.stream()
        .filter(abort -> abort.lastOffset() >= from && abort.firstOffset() < to)
        .toList();
  }

  List<ActiveProducer> active() {
    List<ActiveProducer> active = new ArrayList<>();
    producers.forEach(
        (id, producer) ->
            active.add(
                new ActiveProducer(
                    new ProducerIdentity(id, producer.epoch),
                    producer.lastSequence(),
                    producer.lastTimestamp,
                    producer.coordinatorEpoch,
                    producer.transactionFirstOffset)));
    return active;
  }
}
