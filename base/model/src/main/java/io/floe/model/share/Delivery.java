package io.floe.model.share;

import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordCursor;
import io.floe.model.batch.SharedReaders;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The records of one acquisition on their way from the log into a response. The shell reads at
/// [#nextOffset] until [#isComplete], and then gives it to [SharePartitionCore#settle].
///
/// A batch that is acquired whole is copied as it is. Of any other batch, only the acquired records
/// are sent, uncompressed: a batch with one key would otherwise be sent once for each record.
///
/// Thread-safety: none.
public final class Delivery {
  /// Acquired records that are at most so many offsets apart are worth reading together.
  private static final int READ_GAP_MAX = 256;

  /// The most bytes of a record before its key: length, attributes, two deltas and key length.
  private static final int RECORD_PREFIX_BYTES_MAX = 5 + 1 + 10 + 5 + 5;

  private final LockOwner owner;
  private final List<AcquiredRange> acquired;
  private final int bytesMax;
  private final List<AcquiredRange> found = new ArrayList<>();
  private final List<AcquiredRange> missing = new ArrayList<>();
  private ByteBuffer output = ByteBuffer.allocate(0);
  private @Nullable BatchBuilder builder;

  /// The range that holds `offset`.
  private int range;

  /// The first acquired offset that is neither found nor missing.
  private long offset;

  private boolean isFull;

  Delivery(LockOwner owner, List<AcquiredRange> acquired, int bytesMax) {
    this.owner = owner;
    this.acquired = acquired;
    this.bytesMax = bytesMax;
    offset = acquired.get(0).firstOffset();
  }

  public boolean isComplete() {
    return isFull || range == acquired.size();
  }

  public long nextOffset() {
    return offset;
  }

  /// How many offsets from [#nextOffset] on the next read should cover.
  public long nextSpan() {
    if (isComplete()) {
      return 0;
    }
    int last = range;
    while (last + 1 < acquired.size()
        && acquired.get(last + 1).firstOffset() - acquired.get(last).lastOffset() <= READ_GAP_MAX) {
      last++;
    }
    return acquired.get(last).lastOffset() - offset + 1;
  }

  /// Takes the batches of a read at [#nextOffset]. The first record is taken whatever its size.
  ///
  /// Errors: `InvalidBatchException` if one is damaged. The batches before it are kept.
  public void add(ByteBuffer batches) {
    for (int at = batches.position(); at < batches.limit() && !isComplete(); ) {
      int sizeBytes = ScannedRecords.checkedSize(batches, at);
      long base = BatchHeader.baseOffset(batches, at);
      long end = BatchHeader.nextOffset(batches, at);
      skipTo(base);
      if (!isComplete() && offset < end) {
        if (isWhole(batches, at, base, end)) {
          copyWhole(batches, at, sizeBytes, end);
        } else {
          copyAcquired(batches, at, end);
        }
      }
      at += sizeBytes;
    }
  }

  /// Takes a read that found no record below `end`, or none beyond those that were added. A full
  /// delivery ignores it, because it has left out records.
  public void skipTo(long end) {
    if (!isFull) {
      passTo(end, missing);
    }
  }

  private void passTo(long end, List<AcquiredRange> target) {
    while (range < acquired.size() && offset < end) {
      AcquiredRange current = acquired.get(range);
      long last = Math.min(current.lastOffset(), end - 1);
      AcquiredRange.append(target, offset, last, current.deliveryCount());
      offset = last + 1;
      if (last == current.lastOffset() && ++range < acquired.size()) {
        offset = acquired.get(range).firstOffset();
      }
    }
  }

  private boolean isWhole(ByteBuffer batches, int at, long base, long end) {
    return offset == base
        && acquired.get(range).lastOffset() >= end - 1
        && BatchHeader.recordCount(batches, at) == end - base;
  }

  private void copyWhole(ByteBuffer batches, int at, int sizeBytes, long end) {
    if (output.position() > 0 && (long) output.position() + sizeBytes > bytesMax) {
      isFull = true;
      return;
    }
    write(batches, at, sizeBytes, end - offset);
    passTo(end, found);
  }

  private void copyAcquired(ByteBuffer batches, int at, long end) {
    BatchBuilder copy = builder == null ? new BatchBuilder(Compression.NONE, bytesMax) : builder;
    builder = copy;
    copy.begin(offset).epoch(BatchHeader.epoch(batches, at));
    if (BatchHeader.isLogAppendTime(batches, at)) {
      copy.logAppendTime(BatchHeader.maxTimestamp(batches, at));
    }
    List<AcquiredRange> gone = new ArrayList<>();
    long reached = SharedReaders.read(batches, at, records -> copy(records, copy, gone, end));
    isFull = reached < end;
    if (!copy.isEmpty()) {
      ByteBuffer built = copy.build();
      write(built, 0, built.limit(), copy.recordCount());
    }
    for (AcquiredRange gap : gone) {
      passTo(gap.firstOffset(), found);
      passTo(gap.lastOffset() + 1, missing);
    }
    passTo(reached, found);
  }

  /// Copies the acquired records of a batch without changing this delivery, which therefore stays
  /// consistent if the batch turns out to be invalid.
  ///
  /// @param gone receives the offsets that have no record
  /// @return the offset up to which the batch is examined
  private long copy(RecordCursor records, BatchBuilder copy, List<AcquiredRange> gone, long end) {
    int index = range;
    long expected = offset;
    while (index < acquired.size() && records.next()) {
      long current = records.offset();
      if (current < expected) {
        continue;
      }
      if (current > expected) {
        gone.add(new AcquiredRange(expected, current - 1, 0));
      }
      expected = current + 1;
      while (index < acquired.size() && acquired.get(index).lastOffset() < current) {
        index++;
      }
      if (index < acquired.size() && acquired.get(index).firstOffset() <= current) {
        boolean isFirst = output.position() == 0 && copy.isEmpty();
        long sizeBytes = (long) copy.sizeBytes() + RECORD_PREFIX_BYTES_MAX + records.contentSize();
        if (!isFirst && output.position() + sizeBytes > bytesMax) {
          return current;
        }
        copy.copy(records);
      }
    }
    if (expected < end) {
      gone.add(new AcquiredRange(expected, end - 1, 0));
    }
    return end;
  }

  /// Grows the output to what the remaining records will take if they are like these.
  private void write(ByteBuffer source, int at, int sizeBytes, long recordCount) {
    if (output.remaining() < sizeBytes) {
      long remaining = acquired.get(range).lastOffset() - offset + 1;
      for (int i = range + 1; i < acquired.size(); i++) {
        remaining += acquired.get(i).recordCount();
      }
      long estimate = sizeBytes * remaining / recordCount;
      long wanted = Math.min(output.position() + estimate + estimate / 8, bytesMax);
      long capacity = Math.max(wanted, (long) output.position() + sizeBytes);
      output = ByteBuffer.allocate(Math.toIntExact(capacity)).put(output.flip());
    }
    output.put(output.position(), source, at, sizeBytes);
    output.position(output.position() + sizeBytes);
  }

  /// The batches that hold the records found.
  public ByteBuffer batches() {
    return output.duplicate().flip();
  }

  LockOwner owner() {
    return owner;
  }

  List<AcquiredRange> acquired() {
    return acquired;
  }

  List<AcquiredRange> found() {
    return found;
  }

  List<AcquiredRange> missing() {
    return missing;
  }

  /// The first offset that was not read.
  long unreadFrom() {
    return range == acquired.size() ? Long.MAX_VALUE : offset;
  }
}
