package io.floe.storage.compaction;

import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordCursor;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/// Packs surviving records into contiguous batches: each begins where the previous one ended, and
/// ends at its last record. Empty batches cover the offsets that this leaves.
///
/// Records of different input batches share a batch of at most [#MERGED_BYTES_MAX] if they have the
/// same epoch, codec and timestamp type. A batch is split if it exceeds both the topic's limit and
/// the largest input batch so far. New batches have no producer and belong to no transaction.
///
/// Thread-safety: none.
final class BatchPacker {
  /// The most offsets that a batch covers, well within its 32-bit offset deltas.
  static final int OFFSETS_MAX = 1 << 30;

  /// Before compression. Kafka's default `batch.size`, so a fetch costs what consumers are used to.
  private static final int MERGED_BYTES_MAX = 16 << 10;

  /// Before compression. New deltas must not take a batch past what readers decompress.
  private static final int RECORDS_BYTES_MAX = 8 << 20;

  private final ToIntFunction<Compression> levels;
  private final Consumer<ByteBuffer> output;
  private final BatchBuilder builder = new BatchBuilder(Compression.NONE, RECORDS_BYTES_MAX);
  private int batchBytesMax;

  /// The end of the batches that were emitted, and the base of the next.
  private long emittedOffset;

  // Of the current input batch, and so of the builder's records.

  private Compression codec = Compression.NONE;
  private int epoch;
  private boolean isLogAppendTime;

  private long firstTimestamp;

  /// Whether the builder has records of earlier input batches.
  private boolean isMerging;

  /// @param output takes one batch at position 0, valid during the call
  BatchPacker(long baseOffset, CleanerSettings settings, Consumer<ByteBuffer> output) {
    this.emittedOffset = baseOffset;
    this.batchBytesMax = settings.batchBytesMax();
    this.levels = settings.levels();
    this.output = output;
  }

  /// The offset after the last record that was added.
  long nextOffset() {
    return builder.isEmpty() ? emittedOffset : builder.nextOffset();
  }

  /// Emits a whole batch that begins at [#nextOffset()].
  void copyBatch(ByteBuffer batches, int at) {
    flush();
    emit(batches.slice(at, BatchHeader.sizeBytes(batches, at)));
  }

  /// Announces the input batch whose records follow.
  void beginInput(ByteBuffer batches, int at) {
    Compression inputCodec = Compression.of(BatchHeader.attributes(batches, at));
    int inputEpoch = BatchHeader.epoch(batches, at);
    boolean hasAppendTime = BatchHeader.isLogAppendTime(batches, at);
    if (inputCodec != codec
        || inputEpoch != epoch
        || hasAppendTime != isLogAppendTime
        || (hasAppendTime && BatchHeader.maxTimestamp(batches, at) != firstTimestamp)) {
      flush();
    }
    codec = inputCodec;
    epoch = inputEpoch;
    isLogAppendTime = hasAppendTime;
    isMerging = !builder.isEmpty();
    batchBytesMax = Math.max(batchBytesMax, BatchHeader.sizeBytes(batches, at));
  }

  void add(RecordCursor record) {
    if (!builder.isEmpty() && !fits(record)) {
      flush();
    }
    if (builder.isEmpty()) {
      skipTo(record.offset() - (record.offset() - emittedOffset) % OFFSETS_MAX, epoch);
      begin(record);
    }
    builder.copy(record);
  }

  private boolean fits(RecordCursor record) {
    long sizeBytes = (long) builder.sizeBytes() + record.recordSize();
    if (record.offset() - emittedOffset >= OFFSETS_MAX || sizeBytes > RECORDS_BYTES_MAX) {
      return false;
    }
    // Some clients keep a timestamp delta in 32 bits.
    long timestampDelta = record.timestamp() - firstTimestamp;
    return !isMerging || (sizeBytes <= MERGED_BYTES_MAX && timestampDelta == (int) timestampDelta);
  }

  private void begin(RecordCursor first) {
    builder.begin(emittedOffset).epoch(epoch);
    firstTimestamp = first.timestamp();
    if (isLogAppendTime) {
      builder.logAppendTime(firstTimestamp);
    }
  }

  /// Emits the remaining records, and covers the offsets after them.
  void finish(long endOffset, int lastEpoch) {
    flush();
    skipTo(endOffset, lastEpoch);
  }

  private void flush() {
    if (builder.isEmpty()) {
      return;
    }
    isMerging = false;
    ByteBuffer batch = builder.build(codec, levels.applyAsInt(codec));
    boolean isTooLarge =
        batch.remaining() > batchBytesMax
            || builder.sizeBytes() - BatchHeader.SIZE_BYTES > BatchReader.DECOMPRESSED_BYTES_MAX;
    if (isTooLarge && builder.nextOffset() - emittedOffset > 1) {
      split();
    } else {
      emit(batch);
      builder.begin(emittedOffset);
    }
  }

  /// Emits the builder's records in two halves. A single record is instead parted from the gap
  /// before it, which makes it no larger than it was in its input.
  private void split() {
    ByteBuffer plain = builder.build(Compression.NONE, 0);
    ByteBuffer copy = ByteBuffer.allocate(plain.remaining()).put(plain).flip();
    RecordCursor record = new BatchReader(1).open(copy, 0);
    int count = record.recordCount();
    builder.begin(emittedOffset);
    for (int i = 0; record.next(); i++) {
      if (count == 1) {
        skipTo(record.offset(), epoch);
      } else if (i == count / 2) {
        flush();
      }
      add(record);
    }
    flush();
  }

  private void skipTo(long offset, int batchEpoch) {
    while (emittedOffset < offset) {
      int offsets = (int) Math.min(OFFSETS_MAX, offset - emittedOffset);
      emit(builder.begin(emittedOffset).epoch(batchEpoch).buildEmpty(offsets));
    }
  }

  private void emit(ByteBuffer batch) {
    emittedOffset = BatchHeader.nextOffset(batch, 0);
    output.accept(batch);
  }
}
