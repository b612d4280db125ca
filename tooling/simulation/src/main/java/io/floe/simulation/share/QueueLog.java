package io.floe.simulation.share;

import io.floe.model.SegmentId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordCursor;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.OffsetGaps;
import io.floe.model.transaction.AbortedTransaction;
import io.floe.simulation.World;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The partition's log, in real batches: transactions, forced gaps, retention and compaction. It
/// also remembers every record that it ever had, for the checks.
final class QueueLog {
  private static final long FORCED_GAP = 1L << 32;

  /// A record that a producer has written.
  static final class Produced {
    final long offset;
    final @Nullable Integer key;
    private final long producerId;
    private boolean isCompacted;

    private Produced(long offset, @Nullable Integer key, long producerId) {
      this.offset = offset;
      this.key = key;
      this.producerId = producerId;
    }
  }

  /// The result of a read.
  ///
  /// @param nextOffset the log has no other record from the wanted offset up to it
  record Read(ByteBuffer batches, List<AbortedTransaction> aborts, long nextOffset) {}

  private final World<ShareCase> world;
  private final int keyCount;
  private final boolean readsCommitted;
  private final NavigableMap<Long, Produced> records = new TreeMap<>();

  /// By last offset.
  private final NavigableMap<Long, ByteBuffer> batches = new TreeMap<>();

  /// The first offset of each open transaction. A transaction has its own producer id.
  private final NavigableMap<Long, Long> open = new TreeMap<>();

  private final Map<Long, AbortedTransaction> aborts = new TreeMap<>();
  private final List<ForcedGap> gaps = new ArrayList<>();
  private long nextProducerId;
  private long startOffset;
  private long endOffset;

  QueueLog(World<ShareCase> world) {
    this.world = world;
    keyCount = 2 + world.below(12);
    readsCommitted = world.below(2) == 0;
  }

  long startOffset() {
    return startOffset;
  }

  long endOffset() {
    return endOffset;
  }

  /// The end of what the group may read.
  long readableEnd() {
    return readsCommitted ? stableOffset() : endOffset;
  }

  private long stableOffset() {
    return open.isEmpty() ? endOffset : open.firstEntry().getValue();
  }

  NavigableMap<Long, Produced> records() {
    return records;
  }

  /// Whether the group's isolation level shows the record.
  boolean isVisible(Produced record) {
    return !readsCommitted || !aborts.containsKey(record.producerId);
  }

  boolean isRetained(Produced record) {
    return record.offset >= startOffset && !record.isCompacted;
  }

  static ByteBuffer valueAt(long offset) {
    return ByteBuffer.allocate(Long.BYTES).putLong(0, offset);
  }

  void produce() {
    long producerId = BatchHeader.NO_PRODUCER_ID;
    if (world.below(4) == 0) {
      producerId = open.isEmpty() || world.below(3) == 0 ? nextProducerId++ : open.firstKey();
      open.putIfAbsent(producerId, endOffset);
    }
    Compression compression = world.below(8) == 0 ? Compression.GZIP : Compression.NONE;
    BatchBuilder batch = builder(compression, endOffset, producerId);
    for (int count = 1 + world.below(7); count > 0; count--) {
      long offset = batch.nextOffset();
      Integer key = world.below(8) == 0 ? null : world.below(keyCount);
      records.put(offset, new Produced(offset, key, producerId));
      batch.append(0, key == null ? null : valueAt(key), valueAt(offset));
    }
    append(batch);
  }

  /// Ends the oldest open transaction, if there is one.
  void endTransaction() {
    Map.Entry<Long, Long> oldest = open.pollFirstEntry();
    if (oldest == null) {
      return;
    }
    long producerId = oldest.getKey();
    if (world.below(2) == 0) {
      world.count(ShareCase.TRANSACTION_ABORTED);
      aborts.put(producerId, new AbortedTransaction(producerId, oldest.getValue(), endOffset));
    }
    append(builder(Compression.NONE, endOffset, producerId).control().append(0, valueAt(0), null));
  }

  boolean hasOpenTransactions() {
    return !open.isEmpty();
  }

  private static BatchBuilder builder(Compression compression, long baseOffset, long producerId) {
    BatchBuilder batch = new BatchBuilder(compression, 1 << 20).begin(baseOffset);
    return producerId == BatchHeader.NO_PRODUCER_ID
        ? batch
        : batch.producer(producerId, (short) 0, 0).transactional();
  }

  private void append(BatchBuilder batch) {
    endOffset = batch.nextOffset();
    batches.put(endOffset - 1, batch.build());
  }

  void forceGap() {
    world.count(ShareCase.FORCED_GAP);
    gaps.add(new ForcedGap(new SegmentId(1), endOffset, endOffset + FORCED_GAP, ""));
    endOffset += FORCED_GAP;
  }

  OffsetGaps gaps() {
    return new OffsetGaps(gaps);
  }

  /// The offset of a retained record, or the end offset.
  long drawOffset() {
    List<Long> offsets = List.copyOf(records.tailMap(startOffset, true).keySet());
    int index = world.below(offsets.size() + 1);
    return index == offsets.size() ? endOffset : offsets.get(index);
  }

  /// Moves the start offset, also into a batch.
  void deleteRecords() {
    world.count(ShareCase.RETENTION);
    startOffset = Math.min(drawOffset(), stableOffset());
    batches.headMap(startOffset).clear();
  }

  /// Removes some of the stable records that a later one with their key replaces.
  void compact() {
    Set<Integer> laterKeys = new HashSet<>();
    for (Produced record : records.headMap(stableOffset(), false).descendingMap().values()) {
      if (record.key != null
          && isRetained(record)
          && !aborts.containsKey(record.producerId)
          && !laterKeys.add(record.key)
          && world.below(4) == 0) {
        world.count(ShareCase.COMPACTION);
        record.isCompacted = true;
        batches.compute(
            batches.ceilingKey(record.offset),
            (_, batch) -> without(Objects.requireNonNull(batch), record));
      }
    }
  }

  private static ByteBuffer without(ByteBuffer batch, Produced removed) {
    BatchBuilder copy =
        builder(Compression.NONE, BatchHeader.baseOffset(batch, 0), removed.producerId);
    for (RecordCursor cursor = new BatchReader(1 << 20).open(batch, 0); cursor.next(); ) {
      if (cursor.offset() != removed.offset) {
        copy.copy(cursor);
      }
    }
    return copy.isEmpty()
        ? copy.buildEmpty(BatchHeader.lastOffsetDelta(batch, 0) + 1)
        : copy.build();
  }

  /// The base offset of the batch that holds an offset; the offset itself if none does.
  long batchStart(long offset) {
    Map.Entry<Long, ByteBuffer> batch = batches.ceilingEntry(offset);
    return batch == null ? offset : Math.min(offset, BatchHeader.baseOffset(batch.getValue(), 0));
  }

  /// Reads up to three batches that end after `offset` and not after `end`.
  Read read(long offset, long end) {
    ByteBuffer bytes = ByteBuffer.allocate(1024);
    long nextOffset = Math.max(offset, end);
    int count = 1 + world.below(3);
    for (Map.Entry<Long, ByteBuffer> batch : batches.subMap(offset, nextOffset).entrySet()) {
      bytes.put(batch.getValue().duplicate());
      if (--count == 0) {
        nextOffset = batch.getKey() + 1;
        break;
      }
    }
    if (bytes.position() > 0 && world.strikes(60)) {
      world.count(ShareCase.DAMAGED_READ);
      int at = bytes.position() - 1 - world.below(16);
      bytes.put(at, (byte) ~bytes.get(at));
    }
    return new Read(
        bytes.flip(), readsCommitted ? List.copyOf(aborts.values()) : List.of(), nextOffset);
  }
}
