package io.floe.simulation.cluster.history;

import io.floe.model.batch.BatchHeader;
import io.floe.model.metadata.PartitionRecord;
import io.floe.simulation.cluster.disk.StoredBatch;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/// The committed log of one partition, checked as it grows: no hole in it but those on record, and
/// each idempotent producer's records once and in order.
final class LogCheck {
  private final TreeMap<Long, StoredBatch> batches = new TreeMap<>();
  private final TreeSet<Long> contents = new TreeSet<>();
  private final Map<String, Integer> nextSequences = new TreeMap<>();
  private long endOffset;
  private boolean hasGap;

  /// @param startOffset 0, or where the log continues after a recovery
  LogCheck(long startOffset) {
    endOffset = startOffset;
    hasGap = startOffset > 0;
  }

  long endOffset() {
    return endOffset;
  }

  /// Takes the batch that comes next.
  void append(PartitionRecord partition, StoredBatch batch) {
    long expected = endOffset;
    if (batch.baseOffset() != expected) {
      expected = partition.afterGaps(endOffset);
      hasGap = true;
    }
    ClusterHistory.check(
        batch.baseOffset() == expected, "no gap, no hole", "%s, expected %s", batch, expected);
    endOffset = batch.endOffset();
    batches.put(batch.baseOffset(), batch);
    if (batch.info().producerId() == BatchHeader.NO_PRODUCER_ID) {
      return; // Each retry may be appended again.
    }
    ClusterHistory.check(
        contents.add(batch.content()),
        "I11 NoDuplicate",
        "content %s is in the log twice, the second time at %s",
        batch.content(),
        batch.baseOffset());
    if (batch.info().kind().isMarker()) {
      return; // It takes no sequence.
    }
    String producer = batch.info().producerId() + "/" + batch.info().producerEpoch();
    // Of whom all was lost nobody knows any more where it was.
    int unknown = hasGap ? batch.info().baseSequence() : 0;
    int next = nextSequences.getOrDefault(producer, unknown);
    ClusterHistory.check(
        batch.info().baseSequence() == next,
        "I17 ProducerOrder",
        "producer %s has sequence %s at %s, not %s",
        producer,
        batch.info().baseSequence(),
        batch.baseOffset(),
        next);
    nextSequences.put(producer, next + batch.info().recordCount());
  }

  void checkThere(String invariant, long offset, long content) {
    StoredBatch batch = batches.get(offset);
    ClusterHistory.check(
        batch != null && batch.content() == content,
        invariant,
        "content %s at %s, where the log has %s",
        content,
        offset,
        batch);
  }
}
