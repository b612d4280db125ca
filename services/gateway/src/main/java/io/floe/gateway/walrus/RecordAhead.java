package io.floe.gateway.walrus;

import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.InvalidBatchException;
import io.floe.model.batch.RecordCursor;
import io.floe.model.transaction.Isolation;
import io.floe.model.transaction.VisibleBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// Reads single committed records, and keeps those of the same batches that come next: a batch of
/// thousands is decoded once, not once for each of its records.
///
/// Thread-safety: none. Call [#at] on a virtual thread: it reads the disk, and parks while a peer
/// is read.
final class RecordAhead {
  private static final int READ_BYTES = 256 << 10;
  private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

  private final ArrayDeque<WriterReply.Found> ahead = new ArrayDeque<>();
  private final BatchReader reader = new BatchReader(BatchReader.DECOMPRESSED_BYTES_MAX);

  private final long passBytesMax;

  /// See [#passed].
  private long passed;

  /// From where on [#ahead] has everything, up to its last record.
  private long aheadFrom;

  /// @param passBytesMax how many bytes of markers and aborted records one call passes before it
  ///   answers `NotNow`
  RecordAhead(long passBytesMax) {
    this.passBytesMax = passBytesMax;
  }

  /// If the last call found no record: there is none from its offset to before this one.
  long passed() {
    return passed;
  }

  /// The first record at or behind an offset: `Record`, `Nothing`, `Failed` when it cannot be read,
  /// or null when the log begins later.
  ///
  /// @param endOffset first offset that is not wanted
  @Nullable WriterReply at(PartitionLog log, long offset, long endOffset) {
    passed = offset;
    WriterReply.Found kept = kept(offset);
    if (kept != null) {
      return kept.offset() < endOffset ? kept : new WriterReply.Nothing();
    }
    ahead.clear();
    long from = offset;
    long passedBytes = 0;
    while (from < endOffset) {
      if (passedBytes >= passBytesMax) {
        return new WriterReply.NotNow("still skipping aborted records, at offset " + from);
      }
      switch (log.read(from, READ_BYTES, Isolation.READ_COMMITTED).join()) {
        case LogRead.AtEnd _ -> {
          return new WriterReply.Nothing();
        }
        case LogRead.OutOfRange range -> {
          return from < range.logStartOffset() ? null : new WriterReply.Nothing();
        }
        case LogRead.Damaged damaged -> {
          return new WriterReply.Failed(
              "offsets "
                  + from
                  + " to "
                  + damaged.nextOffset()
                  + " are damaged: "
                  + damaged.message());
        }
        case LogRead.Failed failed -> {
          return new WriterReply.NotNow(failed.message());
        }
        case LogRead.Batches batches -> {
          try (var slice = batches.slice()) {
            keep(slice.asBuffer(), offset, VisibleBatches.of(batches.aborts()));
            passedBytes += slice.sizeBytes();
            log.countDelivered(slice.sizeBytes());
          } catch (IOException | InvalidBatchException e) {
            ahead.clear();
            return new WriterReply.Failed("offset " + from + " cannot be read: " + e.getMessage());
          }
          aheadFrom = offset;
          WriterReply.Found first = ahead.peek();
          if (first != null) {
            return first.offset() < endOffset ? first : new WriterReply.Nothing();
          }
          from = batches.nextOffset();
          passed = from;
        }
      }
    }
    return new WriterReply.Nothing();
  }

  private WriterReply.@Nullable Found kept(long offset) {
    if (ahead.isEmpty() || offset < aheadFrom || offset > ahead.getLast().offset()) {
      return null;
    }
    while (!ahead.isEmpty() && ahead.getFirst().offset() < offset) {
      ahead.removeFirst();
    }
    aheadFrom = offset;
    return ahead.peek();
  }

  private void keep(ByteBuffer bytes, long offset, VisibleBatches visible) {
    int at = bytes.position();
    while (at < bytes.limit()) {
      int sizeBytes = BatchHeader.sizeBytes(bytes, at);
      if (visible.contains(bytes, at)) {
        RecordCursor cursor = reader.open(bytes, at);
        while (cursor.next()) {
          if (cursor.offset() >= offset) {
            ahead.add(new WriterReply.Found(cursor.offset(), 0, copy(cursor.value())));
          }
        }
      }
      at += sizeBytes;
    }
  }

  private static ByteBuffer copy(@Nullable ByteBuffer value) {
    return value == null
        ? EMPTY
        : ByteBuffer.allocate(value.remaining()).put(value.duplicate()).flip();
  }
}
