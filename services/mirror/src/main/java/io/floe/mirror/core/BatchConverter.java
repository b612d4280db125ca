package io.floe.mirror.core;

import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchValidation;
import io.floe.model.batch.CodecUnavailableException;
import io.floe.model.batch.Compression;
import io.floe.model.batch.InvalidBatchException;
import io.floe.model.batch.RecordCursor;
import io.floe.model.batch.SharedReaders;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.mirror.MirrorLimits;
import io.floe.model.mirror.MirrorPartition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Turns a fetch response into contiguous plain batches with the same offsets (M1, M2).
///
/// Markers, aborted batches and offsets without a batch become empty batches. The other batches
/// lose their producer, and keep their records untouched unless they must be repacked.
///
/// Thread-safety: none; one instance converts one response.
final class BatchConverter {
  private static final int TRANSACTIONAL = 0x10;
  private static final int DELETE_HORIZON = 0x40;
  private static final short ABORT = 0;

  private final MirrorRules rules;
  private final FetchedBatches fetched;
  private final ByteBuffer bytes;
  private final PriorityQueue<FetchedBatches.Abort> aborts =
      new PriorityQueue<>(Comparator.comparingLong(FetchedBatches.Abort::firstOffset));
  private final Set<Long> abortedProducers = new HashSet<>();
  private final List<Copy> copies = new ArrayList<>();

  /// The end of the copies.
  private long copied;

  /// The end of the batches that were read. From `copied` to here there is no record.
  private long read;

  private int epoch;

  /// A batch to append.
  ///
  /// @param batch at position 0
  /// @param skippedTo above 0 if it covers offsets that the source has deleted, up to this one
  record Copy(ByteBuffer batch, int sourceEpoch, long skippedTo) {}

  /// @param fault what is wrong with the batch after the copies, or null
  record Result(List<Copy> copies, long endOffset, @Nullable String fault) {}

  private BatchConverter(FetchedBatches fetched, long offset, MirrorRules rules) {
    this.rules = rules;
    this.fetched = fetched;
    bytes = fetched.batches();
    aborts.addAll(fetched.aborts());
    copied = offset;
    read = offset;
  }

  /// @param offset that was fetched
  static Result convert(FetchedBatches fetched, long offset, MirrorRules rules) {
    return new BatchConverter(fetched, offset, rules).convert();
  }

  /// Covers offsets that the source has deleted.
  static List<Copy> skip(long from, long to) {
    List<Copy> copies = new ArrayList<>();
    cover(from, to, batch -> copies.add(new Copy(batch, MirrorPartition.Epoch.UNKNOWN, to)));
    return copies;
  }

  private Result convert() {
    String fault = null;
    int at = bytes.position();
    try {
      while (isWhole(at)) {
        int sizeBytes = BatchHeader.sizeBytes(bytes, at);
        add(bytes.slice(at, sizeBytes), at == bytes.position());
        at += sizeBytes;
      }
      read = copies.isEmpty() ? read : rules.coveredEnd(read, fetched.highWatermark());
    } catch (InvalidBatchException | CodecUnavailableException e) {
      fault = "the source's batch at offset " + read + " cannot be copied: " + e.getMessage();
    }
    coverTo(read);
    return new Result(copies, copied, fault);
  }

  private boolean isWhole(int at) {
    int available = bytes.limit() - at;
    if (available <= BatchHeader.MAGIC) {
      return false;
    }
    if (BatchHeader.magic(bytes, at) != BatchHeader.MAGIC_V2) {
      throw new InvalidBatchException(
          "magic", BatchHeader.magic(bytes, at), "must be 2; older formats are not supported");
    }
    int sizeBytes = BatchHeader.sizeBytes(bytes, at);
    requireSize(sizeBytes);
    return sizeBytes <= available;
  }

  private static void requireSize(int sizeBytes) {
    if (sizeBytes < BatchHeader.SIZE_BYTES || sizeBytes > TopicConfigs.BATCH_BYTES_MAX) {
      throw new InvalidBatchException("batch size", sizeBytes, "must be 61 bytes to 16 MiB");
    }
  }

  private void add(ByteBuffer batch, boolean isFirst) {
    BatchValidation.Refused damage =
        BatchValidation.checkIntegrity(batch, 0, TopicConfigs.BATCH_BYTES_MAX);
    if (damage != null) {
      throw new InvalidBatchException("its checksum", "is wrong: " + damage.message());
    }
    long base = BatchHeader.baseOffset(batch, 0);
    long next = BatchHeader.nextOffset(batch, 0);
    // The checksum does not cover the base offset.
    if (next <= base
        || next <= read
        || next > fetched.highWatermark()
        || (base < read && !isFirst)) {
      throw new InvalidBatchException("base offset", base, "is out of order");
    }
    if (base - copied > MirrorLimits.GAP_MAX) {
      throw new InvalidBatchException(
          "base offset", base, "leaves a gap of more than 2^42 offsets");
    }
    boolean isVisible = isVisible(batch);
    if (BatchHeader.epoch(batch, 0) != epoch) {
      // A gap belongs to the epoch after it, since the source may have ended the older one
      // anywhere.
      coverTo(read);
      epoch = BatchHeader.epoch(batch, 0);
    }
    if (isVisible) {
      copy(batch, base);
    }
    read = next;
  }

  /// As Kafka's consumer does, follows the abort list until each transaction's marker.
  private boolean isVisible(ByteBuffer batch) {
    while (!aborts.isEmpty() && aborts.element().firstOffset() < BatchHeader.nextOffset(batch, 0)) {
      abortedProducers.add(aborts.remove().producerId());
    }
    if (BatchHeader.isControl(batch, 0)) {
      if (SharedReaders.read(batch, 0, BatchConverter::isAbort)) {
        abortedProducers.remove(BatchHeader.producerId(batch, 0));
      }
      return false;
    }
    boolean isAborted =
        BatchHeader.isTransactional(batch, 0)
            && abortedProducers.contains(BatchHeader.producerId(batch, 0));
    return BatchHeader.recordCount(batch, 0) != 0 && !(isAborted && rules.dropsAborted());
  }

  private static boolean isAbort(RecordCursor marker) {
    ByteBuffer key = marker.next() ? marker.key() : null;
    return key != null && key.remaining() >= 2 * Short.BYTES && key.getShort(Short.BYTES) == ABORT;
  }

  private void copy(ByteBuffer batch, long base) {
    short attributes = BatchHeader.attributes(batch, 0);
    ByteBuffer plain =
        base < read || (attributes & DELETE_HORIZON) != 0
            ? SharedReaders.read(
                batch,
                0,
                records -> repacked(records, Compression.of(attributes), Math.max(base, read)))
            : withoutProducer(batch);
    if (plain != null) {
      coverTo(BatchHeader.baseOffset(plain, 0));
      copies.add(new Copy(plain, epoch, 0));
      copied = BatchHeader.nextOffset(plain, 0);
    }
  }

  private ByteBuffer withoutProducer(ByteBuffer batch) {
    var _ = SharedReaders.read(batch, 0, BatchConverter::decodeAll);
    if (BatchHeader.producerId(batch, 0) != BatchHeader.NO_PRODUCER_ID && rules.clearsProducers()) {
      batch.putShort(
          BatchHeader.ATTRIBUTES, (short) (BatchHeader.attributes(batch, 0) & ~TRANSACTIONAL));
      batch.putLong(BatchHeader.PRODUCER_ID, BatchHeader.NO_PRODUCER_ID);
      batch.putShort(BatchHeader.PRODUCER_EPOCH, (short) -1);
      batch.putInt(BatchHeader.BASE_SEQUENCE, -1);
      batch.putInt(BatchHeader.CRC, BatchHeader.computeCrc(batch, 0, batch.limit()));
    }
    return batch;
  }

  private static int decodeAll(RecordCursor records) {
    int count = 0;
    while (records.next()) {
      count++;
    }
    return count;
  }

  /// The records from `base` on, or null if there are none. This also replaces a delete horizon,
  /// which stands where readers of headers expect the first record's timestamp.
  private static @Nullable ByteBuffer repacked(RecordCursor records, Compression codec, long base) {
    BatchBuilder builder = new BatchBuilder(codec, BatchHeader.SIZE_BYTES).begin(base);
    while (records.next()) {
      if (records.offset() >= base) {
        if (builder.isEmpty() && records.isLogAppendTime()) {
          builder.logAppendTime(records.timestamp());
        }
        builder.copy(records);
      }
    }
    if (builder.isEmpty()) {
      return null;
    }
    ByteBuffer built = builder.build();
    requireSize(built.remaining());
    return ByteBuffer.allocate(built.remaining()).put(built).flip();
  }

  private void coverTo(long offset) {
    cover(copied, offset, batch -> copies.add(new Copy(batch, epoch, 0)));
    copied = offset;
  }

  private static void cover(long from, long to, Consumer<ByteBuffer> out) {
    for (long base = from; base < to; base += MirrorLimits.SPAN_MAX) {
      int offsets = (int) Math.min(MirrorLimits.SPAN_MAX, to - base);
      out.accept(
          new BatchBuilder(Compression.NONE, BatchHeader.SIZE_BYTES)
              .begin(base)
              .buildEmpty(offsets));
    }
  }
}
