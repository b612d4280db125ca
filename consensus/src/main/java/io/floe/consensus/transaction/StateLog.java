package io.floe.consensus.transaction;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// A coordinator's writes to its partition: group commit, and checkpoints.
///
/// A flush writes the latest state of each id that has changed. An action that was deferred before
/// the flush runs when all of that is committed. A flush always writes a record, so the action also
/// knows that no other coordinator had taken over when it was deferred.
///
/// A checkpoint writes every id again, a batch at a time between other writes. Each record is the
/// id's state when it is written, so an interrupted checkpoint changes nothing. When the last is
/// committed, the log before the first is deleted. A load therefore reads the whole log.
final class StateLog {
  /// A batch ends with the record that reaches this size.
  private static final int BATCH_BYTES = 128 << 10;

  /// Appends without a result. While there are this many, changes gather for the next flush.
  private static final int IN_FLIGHT_MAX = 8;

  /// About what a batch's header and a record's framing add in the log.
  private static final int BATCH_OVERHEAD_BYTES = 61;

  private static final int RECORD_OVERHEAD_BYTES = 12;

  private record Batch(
      long baseOffset,
      List<TransactionRecord> records,
      List<Consumer<TransactionEffects>> actions) {
    long endOffset() {
      return baseOffset + records.size();
    }
  }

  private final TransactionTable table;
  private final long checkpointBytes;
  private final Set<String> changed = new LinkedHashSet<>();
  private final List<Consumer<TransactionEffects>> deferred = new ArrayList<>();
  private final Deque<Batch> unsent = new ArrayDeque<>();
  private final Deque<Batch> inFlight = new ArrayDeque<>();

  /// The ids that the running checkpoint has yet to write.
  private final Deque<String> checkpointIds = new ArrayDeque<>();

  private long checkpointOffset;
  private long sinceCheckpointBytes;
  private long nextOffset;
  private boolean isWriteDue;

  StateLog(TransactionTable table, long checkpointBytes) {
    this.table = table;
    this.checkpointBytes = checkpointBytes;
  }

  void replayed(TransactionRecord record) {
    sinceCheckpointBytes += sizeBytes(record);
  }

  void checkpointSoon() {
    sinceCheckpointBytes = Long.MAX_VALUE / 2;
    deferred.add(_ -> {});
  }

  void loaded(long endOffset) {
    nextOffset = endOffset;
  }

  void changed(String id) {
    changed.add(id);
    isWriteDue = true;
  }

  /// Notes a change that nobody waits for. It joins the next batch, or follows [#writeAll].
  void changedLazily(String id) {
    changed.add(id);
  }

  void writeAll() {
    isWriteDue |= !changed.isEmpty();
  }

  void afterCommit(Consumer<TransactionEffects> action) {
    deferred.add(action);
  }

  void flush(TransactionEffects effects) {
    if (unsent.isEmpty() && inFlight.size() < IN_FLIGHT_MAX) {
      gather();
    }
    while (!unsent.isEmpty() && inFlight.size() < IN_FLIGHT_MAX) {
      Batch batch = unsent.remove();
      inFlight.add(batch);
      effects.append(batch.baseOffset(), batch.records());
    }
  }

  void committed(long endOffset, TransactionEffects effects) {
    while (!inFlight.isEmpty() && inFlight.element().endOffset() <= endOffset) {
      inFlight.remove().actions().forEach(action -> action.accept(effects));
    }
  }

  private void gather() {
    boolean hasWork = isWriteDue || !deferred.isEmpty();
    boolean beginsCheckpoint =
        hasWork
            && checkpointIds.isEmpty()
            && sinceCheckpointBytes >= Math.max(checkpointBytes, 3 * checkpointSizeBytes());
    if (beginsCheckpoint) {
      checkpointOffset = nextOffset;
      sinceCheckpointBytes = 0;
      table.rows().forEach(row -> checkpointIds.add(row.entry.transactionalId()));
    }
    // One batch of a checkpoint at a time, so that requests do not queue behind it.
    if (beginsCheckpoint || (!checkpointIds.isEmpty() && (hasWork || inFlight.isEmpty()))) {
      continueCheckpoint();
    } else if (!hasWork) {
      return;
    }
    List<TransactionRecord> records = new ArrayList<>();
    if (beginsCheckpoint || changed.isEmpty()) {
      records.add(new TransactionRecord.NextProducer(table.nextSequence()));
    }
    changed.forEach(id -> records.add(recordOf(id)));
    changed.clear();
    isWriteDue = false;
    enqueue(records);
    unsent.getLast().actions().addAll(deferred);
    deferred.clear();
  }

  private void continueCheckpoint() {
    for (int bytes = 0; bytes < BATCH_BYTES && !checkpointIds.isEmpty(); ) {
      String id = checkpointIds.remove();
      changed.add(id);
      bytes += sizeBytes(recordOf(id));
    }
    if (checkpointIds.isEmpty()) {
      long offset = checkpointOffset;
      deferred.add(effects -> effects.trim(offset));
    }
  }

  private void enqueue(List<TransactionRecord> records) {
    int from = 0;
    int bytes = 0;
    for (int i = 0; i < records.size(); i++) {
      bytes += sizeBytes(records.get(i));
      if (bytes >= BATCH_BYTES || i == records.size() - 1) {
        Batch batch =
            new Batch(nextOffset, List.copyOf(records.subList(from, i + 1)), new ArrayList<>());
        unsent.add(batch);
        nextOffset = batch.endOffset();
        sinceCheckpointBytes += BATCH_OVERHEAD_BYTES + bytes;
        from = i + 1;
        bytes = 0;
      }
    }
  }

  private TransactionRecord recordOf(String id) {
    TransactionTable.Row row = table.row(id);
    return row == null ? new TransactionRecord.Expired(id) : row.entry;
  }

  private long checkpointSizeBytes() {
    return table.sizeBytes() + (long) RECORD_OVERHEAD_BYTES * table.rows().size();
  }

  private static int sizeBytes(TransactionRecord record) {
    return RECORD_OVERHEAD_BYTES + TransactionRecordCodec.sizeBytesMax(record);
  }
}
