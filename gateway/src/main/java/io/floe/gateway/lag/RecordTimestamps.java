package io.floe.gateway.lag;

import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.model.LogSlice;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.TimestampSearch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Reads the timestamp of the record at an offset, and caches it, so that a group that does not
/// move costs no read.
///
/// Thread-safety: any thread.
final class RecordTimestamps {
  /// About 10 MB.
  private static final int ENTRIES_MAX = 100_000;

  /// For a segment that only other nodes have.
  private static final long REMOTE_READ_SECONDS = 2;

  /// With `floe.durability=written`, a later epoch may reuse an offset.
  private record Key(PartitionId partition, int epoch, long offset) {}

  private final Map<Key, Long> cache =
      Collections.synchronizedMap(
          new LinkedHashMap<>(16, 0.75f, true) {
            @Override
            protected boolean removeEldestEntry(Map.Entry<Key, Long> eldest) {
              return size() > ENTRIES_MAX;
            }
          });

  @Nullable Long cached(PartitionLog partition, long offset) {
    return cache.get(new Key(partition.id(), partition.epoch(), offset));
  }

  /// The result of [Lookup#TIMESTAMP_AT_OFFSET]; null if the record cannot be read or has no
  /// timestamp. Blocks.
  @Nullable Long read(PartitionLog partition, long offset) {
    Key key = new Key(partition.id(), partition.epoch(), offset);
    LogRead read = firstBatch(partition, offset);
    if (read instanceof LogRead.AtEnd) {
      return Long.MAX_VALUE;
    }
    if (!(read instanceof LogRead.Batches batches)) {
      return null;
    }
    try (LogSlice slice = batches.slice()) {
      long timestamp = timestampAt(slice, offset);
      if (timestamp < 0) {
        return null;
      }
      cache.put(key, timestamp);
      return timestamp;
    } catch (IOException _) {
      return null;
    }
  }

  private static LogRead firstBatch(PartitionLog partition, long offset) {
    CompletableFuture<LogRead> result = new CompletableFuture<>();
    var _ =
        partition
            .read(offset, 1)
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
  private static long timestampAt(LogSlice slice, long offset) throws IOException {
    ByteBuffer header = header(slice);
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
