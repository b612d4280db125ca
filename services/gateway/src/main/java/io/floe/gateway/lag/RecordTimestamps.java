package io.floe.gateway.lag;

import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.model.LogSlice;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.TimestampSearch;
import io.floe.model.transaction.Isolation;
import io.floe.model.transaction.VisibleBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Reads the timestamp of the next record from an offset on, and caches it, so that a group that
/// does not move costs no read. It passes markers, aborted records and empty batches, a bounded
/// number in one call; the next call continues there.
///
/// Thread-safety: any thread.
final class RecordTimestamps {
  /// About 10 MB.
  private static final int ENTRIES_MAX = 100_000;

  /// For a segment that only other nodes have.
  private static final long REMOTE_READ_SECONDS = 2;

  /// The steps of one call. Each passes one marker or empty batch, or up to [#SCAN_BYTES] of
  /// aborted records.
  private static final int STEPS_MAX = 32;

  private static final int SCAN_BYTES = 1 << 20;
  private static final int ONE_BATCH = 1;
  private static final long UNKNOWN = -1;

  /// @param position no record to read lies between the key's offset and this one
  /// @param timestamp of the record at the position, once that is known to be committed
  private record Progress(long position, long timestamp) {}

  /// With `floe.durability=written`, a later epoch may reuse an offset. A later generation of
  /// compaction may have removed the record.
  private record Key(PartitionId partition, int epoch, long generation, long offset) {}

  private final Map<Key, Progress> cache =
      Collections.synchronizedMap(
          new LinkedHashMap<>(16, 0.75f, true) {
            @Override
            protected boolean removeEldestEntry(Map.Entry<Key, Progress> eldest) {
              return size() > ENTRIES_MAX;
            }
          });

  @Nullable Long cached(PartitionLog partition, long generation, long offset, long endOffset) {
    Progress progress = cache.get(new Key(partition.id(), partition.epoch(), generation, offset));
    if (progress == null) {
      return null;
    }
    if (progress.timestamp() != UNKNOWN) {
      return progress.timestamp();
    }
    return progress.position() >= endOffset ? Long.valueOf(Lookup.NO_RECORD) : null;
  }

  /// The result of [Lookup#TIMESTAMP_AT_OFFSET]; null if the record cannot be read, has no
  /// timestamp or has not been reached yet. Blocks.
  @Nullable Long read(PartitionLog partition, long generation, long offset, long endOffset) {
    Key key = new Key(partition.id(), partition.epoch(), generation, offset);
    long position = cache.getOrDefault(key, new Progress(offset, UNKNOWN)).position();
    for (int step = 0; position < endOffset && step < STEPS_MAX; step++) {
      LogRead read = read(partition, position, ONE_BATCH, Isolation.READ_UNCOMMITTED);
      if (!(read instanceof LogRead.Batches first)) {
        return read instanceof LogRead.AtEnd ? Long.valueOf(Long.MAX_VALUE) : null;
      }
      try (LogSlice slice = first.slice()) {
        ByteBuffer header = header(slice);
        long next = position;
        if (!VisibleBatches.of(List.of()).contains(header, 0)) {
          next = first.nextOffset();
        } else if (BatchHeader.isTransactional(header, 0)) {
          next = passAborted(partition, position, step == 0 ? ONE_BATCH : SCAN_BYTES);
        }
        if (next <= position) {
          long timestamp = Math.min(timestampAt(slice, header, position), Lookup.NO_RECORD - 1);
          if (timestamp >= 0 && next != UNKNOWN) {
            cache.put(key, new Progress(position, timestamp));
          }
          return timestamp < 0 ? null : Long.valueOf(timestamp);
        }
        position = next;
        cache.put(key, new Progress(position, UNKNOWN));
      } catch (IOException _) {
        return null;
      }
    }
    return position >= endOffset ? Long.valueOf(Lookup.NO_RECORD) : null;
  }

  /// The offset after the markers and aborted batches at `offset`, which is `offset` itself for a
  /// committed batch. [#UNKNOWN] if an open transaction keeps the batch from being read.
  private static long passAborted(PartitionLog partition, long offset, int maxBytes)
      throws IOException {
    LogRead read = read(partition, offset, maxBytes, Isolation.READ_COMMITTED);
    if (!(read instanceof LogRead.Batches batches)) {
      return UNKNOWN;
    }
    try (LogSlice slice = batches.slice()) {
      VisibleBatches visible = VisibleBatches.of(batches.aborts());
      ByteBuffer bytes = slice.asBuffer();
      long next = offset;
      for (int at = bytes.position();
          at < bytes.limit() && !visible.contains(bytes, at);
          at += BatchHeader.sizeBytes(bytes, at)) {
        next = BatchHeader.nextOffset(bytes, at);
      }
      return next;
    }
  }

  private static LogRead read(
      PartitionLog partition, long offset, int maxBytes, Isolation isolation) {
    CompletableFuture<LogRead> result = new CompletableFuture<>();
    var _ =
        partition
            .read(offset, maxBytes, isolation)
            .thenAccept(
                read -> {
                  if (!result.complete(read)) {
                    read.discard();
                  }
                });
    return result
        .completeOnTimeout(new LogRead.Failed("timed out"), REMOTE_READ_SECONDS, TimeUnit.SECONDS)
        .join();
  }

  /// Decodes the batch only if its header does not hold the timestamp.
  private static long timestampAt(LogSlice slice, ByteBuffer header, long offset)
      throws IOException {
    if (BatchHeader.isLogAppendTime(header, 0)) {
      return BatchHeader.maxTimestamp(header, 0);
    }
    if (offset <= BatchHeader.baseOffset(header, 0)) {
      return BatchHeader.baseTimestamp(header, 0);
    }
    TimestampSearch search = TimestampSearch.firstAtOrAfter(Long.MIN_VALUE, offset, Long.MAX_VALUE);
    search.search(slice.asBuffer(), 0);
    return search.isFound() ? search.timestamp() : BatchHeader.maxTimestamp(header, 0);
  }

  /// Unlike [LogSlice#asBuffer], does not copy a whole batch from its file.
  private static ByteBuffer header(LogSlice slice) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE_BYTES);
    WritableByteChannel target = new BufferChannel(header);
    while (header.hasRemaining()) {
      if (slice.transferTo(header.position(), target) <= 0) {
        throw new IOException("a batch ends within its header");
      }
    }
    return header;
  }

  /// Takes bytes until its buffer is full.
  private record BufferChannel(ByteBuffer buffer) implements WritableByteChannel {
    @Override
    public int write(ByteBuffer source) {
      int length = Math.min(source.remaining(), buffer.remaining());
      buffer.put(source.slice(source.position(), length));
      source.position(source.position() + length);
      return length;
    }

    @Override
    public boolean isOpen() {
      return true;
    }

    @Override
    public void close() {}
  }
}
