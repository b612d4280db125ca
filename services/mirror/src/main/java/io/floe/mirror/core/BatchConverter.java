package io.floe.mirror.core;

import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchValidation;
import io.floe.model.batch.CodecUnavailableException;
import io.floe.model.batch.Compression;
import io.floe.model.batch.InvalidBatchException;
import io.floe.model.batch.RecordCursor;
import io.floe.model.batch.SharedReaders;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.mirror.MirrorLimits;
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
/// lose their producer, and keep their records untouched unless they must be repacked. The copies
/// end at a gap over which the log can jump.
///
/// Thread-safety: none; one instance converts one response.
final class BatchConverter {
  static final long NO_JUMP = -1;

  private static final String TOO_WIDE =
      "leaves a gap of more than 2^42 offsets; to pass it, this cluster needs feature level 11";
  private static final int TRANSACTIONAL = 0x10;
  private static final int DELETE_HORIZON = 0x40;
  private static final short ABORT = 0;

  private final MirrorRules rules;
  private final boolean mayJump;
  private final LegacyMessages legacy;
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

  private long jumpOffset = NO_JUMP;

  /// A batch to append.
  ///
  /// @param batch at position 0
  /// @param skippedTo above 0 if it covers offsets that the source has deleted, up to this one
  record Copy(ByteBuffer batch, int sourceEpoch, long skippedTo) {}

  /// @param jumpOffset where the log is to continue after the copies, or [#NO_JUMP]
  /// @param fault what is wrong with the batch after the copies, or null
  record Result(List<Copy> copies, long endOffset, long jumpOffset, @Nullable String fault) {}

  private BatchConverter(FetchedBatches fetched, long offset, boolean mayJump, MirrorRules rules) {
    this.rules = rules;
    this.fetched = fetched;
    this.mayJump = mayJump;
    bytes = fetched.batches();
    aborts.addAll(fetched.aborts());
    copied = offset;
    read = offset;
    legacy = new LegacyMessages(offset, batch -> add(batch, false));
  }

  /// @param offset that was fetched
  /// @param mayJump whether the log can jump over a wide gap
  static Result convert(FetchedBatches fetched, long offset, boolean mayJump, MirrorRules rules) {
    return new BatchConverter(fetched, offset, mayJump, rules).convert();
  }

  /// Passes offsets at which the source has no batch.
  ///
  /// @param areDeleted whether they may have had records
  static Result pass(long from, long to, int epoch, boolean areDeleted, boolean mayJump) {
    List<Copy> copies = new ArrayList<>();
    boolean jumps = isJump(from, to, mayJump);
    if (!jumps && to - from > MirrorLimits.GAP_MAX) {
      return new Result(
          copies, from, NO_JUMP, "the source continues at offset " + to + ", which " + TOO_WIDE);
    }
    long end = jumps ? from + 1 : to;
    cover(from, end, batch -> copies.add(new Copy(batch, epoch, areDeleted ? to : 0)));
    return new Result(copies, end, jumps ? to : NO_JUMP, null);
  }

  /// The first offset of a gap is covered. That keeps the log start, and begins the gap's epoch.
  private static boolean isJump(long from, long to, boolean mayJump) {
    return mayJump && to - from > MirrorLimits.JUMP_MIN && to <= MetadataLimits.FORCED_BASE_MAX;
  }

  private Result convert() {
    String fault = null;
    try {
      try {
        addAll();
      } finally {
        // The messages before a damaged one are sound.
        legacy.flush();
      }
      read =
          copies.isEmpty() || jumpOffset != NO_JUMP
              ? read
              : rules.coveredEnd(read, fetched.highWatermark());
    } catch (InvalidBatchException | CodecUnavailableException e) {
      fault = "the source's batch at offset " + read + " cannot be copied: " + e.getMessage();
    }
    coverTo(read);
    return new Result(copies, copied, jumpOffset, fault);
  }

  private void addAll() {
    int at = bytes.position();
    while (jumpOffset == NO_JUMP && isWhole(at)) {
      ByteBuffer batch = bytes.slice(at, BatchHeader.sizeBytes(bytes, at));
      if (LegacyMessages.isLegacy(batch, 0)) {
        legacy.add(batch);
      } else {
        legacy.flush();
        add(batch, at == bytes.position());
      }
      at += batch.capacity();
    }
  }

  private boolean isWhole(int at) {
    int available = bytes.limit() - at;
    if (available <= BatchHeader.MAGIC) {
      return false;
    }
    if (LegacyMessages.isLegacy(bytes, at)) {
      return LegacyMessages.sizeBytes(bytes, at) <= available;
    }
    if (BatchHeader.magic(bytes, at) != BatchHeader.MAGIC_V2) {
      throw new InvalidBatchException("magic", BatchHeader.magic(bytes, at), "must be 0 to 2");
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
    if (jumpOffset != NO_JUMP) {
      return;
    }
    requireSize(batch.limit());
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
    boolean jumps = isJump(read, base, mayJump);
    if (!jumps && base - copied > MirrorLimits.GAP_MAX) {
      throw new InvalidBatchException("base offset", base, TOO_WIDE);
    }
    boolean isVisible = isVisible(batch);
    if (BatchHeader.epoch(batch, 0) != epoch) {
      // A gap belongs to the epoch after it, since the source may have ended the older one
      // anywhere.
      coverTo(read);
      epoch = BatchHeader.epoch(batch, 0);
    }
    if (jumps) {
      jumpOffset = base;
      read++;
      return;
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
