package io.floe.http.v1.records;

import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.model.LogSlice;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordCursor;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.OffsetGaps;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// A partition in memory that can have gaps and damage.
final class StoredBatches {
  private final int partition;
  private final NavigableMap<Long, ByteBuffer> batchesByEnd = new TreeMap<>();
  private final Map<Long, LogRead> faultsByEnd = new HashMap<>();
  private final List<ForcedGap> gaps = new ArrayList<>();
  private long end;

  StoredBatches(int partition) {
    this.partition = partition;
  }

  /// Appends a batch of records with values of this size, and returns its bytes.
  ByteBuffer append(int valueBytes, long... timestamps) {
    BatchBuilder builder = new BatchBuilder(Compression.NONE, Integer.MAX_VALUE).begin(end);
    for (long timestamp : timestamps) {
      builder.append(timestamp, null, ByteBuffer.allocate(valueBytes));
    }
    return append(builder);
  }

  ByteBuffer append(BatchBuilder builder) {
    ByteBuffer batch = builder.build();
    BatchHeader.stamp(batch, 0, end, 1);
    end += builder.recordCount();
    batchesByEnd.put(end, batch);
    return batch;
  }

  /// Appends what compaction leaves: so many offsets without a record, and then one record.
  void appendAfter(int removed, long timestamp) {
    BatchBuilder original = new BatchBuilder(Compression.NONE, Integer.MAX_VALUE);
    RecordCursor record =
        new BatchReader(1)
            .open(original.begin(end + removed).append(timestamp, null, null).build(), 0);
    record.next();
    BatchBuilder survivor = new BatchBuilder(Compression.NONE, Integer.MAX_VALUE).begin(end);
    end += removed + 1;
    batchesByEnd.put(end, survivor.copy(record).build());
  }

  void appendEmpty(int offsets) {
    BatchBuilder empty = new BatchBuilder(Compression.NONE, Integer.MAX_VALUE).begin(end);
    end += offsets;
    batchesByEnd.put(end, empty.buildEmpty(offsets));
  }

  void gap(long offsets) {
    gaps.add(new ForcedGap(new SegmentId(1), end, end + offsets, "test"));
    end += offsets;
  }

  /// Appends one offset whose reads have this result. An `AtEnd` lasts until a reader waits.
  void fault(Function<Long, LogRead> byNextOffset) {
    append(0, 0);
    faultsByEnd.put(end, byNextOffset.apply(end));
  }

  LeaderRead.Range range(Start start, ReadOptions options) {
    PartitionLog log =
        (PartitionLog)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {PartitionLog.class},
                (_, method, arguments) ->
                    switch (method.getName()) {
                      case "id" -> new PartitionId(new TopicId(new UUID(1, 1)), partition);
                      case "logStartOffset" -> 0L;
                      case "exactLastStableOffset" -> CompletableFuture.completedFuture(end);
                      case "highWatermark" -> end;
                      case "countDelivered" -> null;
                      case "awaitStableBeyond" -> {
                        faultsByEnd.values().removeIf(LogRead.AtEnd.class::isInstance);
                        ((Runnable) arguments[1]).run();
                        yield (PartitionLog.Wait) () -> {};
                      }
                      case "read" ->
                          CompletableFuture.completedFuture(
                              read((long) arguments[0], (int) arguments[1]));
                      default -> throw new UnsupportedOperationException(method.getName());
                    });
    return LeaderRead.range(log, new OffsetGaps(gaps), start, options);
  }

  private LogRead read(long offset, int maxBytes) {
    Long first = batchesByEnd.higherKey(offset);
    if (first == null) {
      return offset > end ? new LogRead.OutOfRange(0, end) : new LogRead.AtEnd(end);
    }
    if (faultsByEnd.containsKey(first)) {
      return faultsByEnd.get(first);
    }
    ByteBuffer bytes = ByteBuffer.allocate(Math.max(maxBytes, batchesByEnd.get(first).remaining()));
    long next = offset;
    for (Map.Entry<Long, ByteBuffer> batch : batchesByEnd.tailMap(first).entrySet()) {
      if (batch.getValue().remaining() > bytes.remaining()
          || faultsByEnd.containsKey(batch.getKey())) {
        break;
      }
      bytes.put(batch.getValue().duplicate());
      next = batch.getKey();
    }
    return new LogRead.Batches(new Slice(bytes.flip(), next), next);
  }

  private record Slice(ByteBuffer asBuffer, long nextOffset) implements LogSlice {
    @Override
    public int sizeBytes() {
      return asBuffer.remaining();
    }

    @Override
    public long transferTo(long from, WritableByteChannel target) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }
}
