package io.floe.adminclient;

import io.floe.model.batch.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Reads a topic from its start to the end that it had when the run began. It counts records from
/// the headers of batches, and decodes none.
final class FetchPlan implements LoadPlan {
  /// The last version without tagged fields.
  private static final short VERSION = 11;

  private static final int WAIT_MILLIS = 100;
  private static final int RESPONSE_BYTES = 50 << 20;

  private final String topic;
  private final int connections;
  private final int partitionBytes;
  private final Supplier<Map<Integer, Long>> earliest;
  private final Map<Integer, Long> ends;

  /// The next offset of each partition that has not been read to its end.
  private final Map<Integer, Long> positions = new HashMap<>();

  private boolean isOutOfRange;

  /// @param connections to each leader, which share its partitions
  /// @param earliest looks up the log start offsets
  FetchPlan(
      String topic,
      int connections,
      int partitionBytes,
      Supplier<Map<Integer, Long>> earliest,
      Map<Integer, Long> ends) {
    this.topic = topic;
    this.connections = connections;
    this.partitionBytes = partitionBytes;
    this.earliest = earliest;
    this.ends = ends;
    ends.keySet().forEach(partition -> positions.put(partition, 0L));
    earliest.get().forEach(this::advance);
  }

  private void advance(int partition, long offset) {
    long end = ends.getOrDefault(partition, 0L);
    positions.computeIfPresent(partition, (_, old) -> offset >= end ? null : Math.max(old, offset));
  }

  @Override
  public boolean isWanted(int partition) {
    return positions.containsKey(partition);
  }

  @Override
  public boolean isDone() {
    return positions.isEmpty();
  }

  @Override
  public List<LoadClient> connect(List<Integer> partitions, LoadLeader leader) throws IOException {
    List<LoadClient> clients = new ArrayList<>();
    int count = Math.min(connections, partitions.size());
    for (int i = 0; i < count; i++) {
      int from = i * partitions.size() / count;
      int to = (i + 1) * partitions.size() / count;
      clients.add(new Fetcher(leader, partitions.subList(from, to)));
    }
    return clients;
  }

  @Override
  public void begin(List<LoadClient> clients, long nowNanos) {
    if (isOutOfRange) {
      isOutOfRange = false;
      earliest.get().forEach(this::advance);
    }
  }

  private final class Fetcher implements LoadClient {
    private final LoadLeader leader;
    private final LoadChannel channel;
    private final Deque<Integer> partitions;
    private boolean isWaiting;
    private long sentNanos;

    Fetcher(LoadLeader leader, List<Integer> partitions) throws IOException {
      this.leader = leader;
      this.partitions = new ArrayDeque<>(partitions);
      channel = leader.open();
    }

    @Override
    public LoadChannel channel() {
      return channel;
    }

    @Override
    public int inFlight() {
      return isWaiting ? 1 : 0;
    }

    @Override
    public long send(long nowNanos) throws IOException {
      if (!isWaiting) {
        partitions.removeIf(partition -> !isWanted(partition));
      }
      if (!isWaiting && !partitions.isEmpty()) {
        FetchTopic parts = new FetchTopic().setTopic(topic);
        for (int partition : partitions) {
          parts
              .partitions()
              .add(
                  new FetchPartition()
                      .setPartition(partition)
                      .setFetchOffset(positions.getOrDefault(partition, 0L))
                      .setPartitionMaxBytes(partitionBytes));
        }
        // A response that is full leaves out the last partitions, so they take turns.
        partitions.add(partitions.remove());
        FetchRequestData request =
            new FetchRequestData()
                .setMaxWaitMs(WAIT_MILLIS)
                .setMinBytes(1)
                .setMaxBytes(Math.max(RESPONSE_BYTES, partitionBytes))
                .setTopics(List.of(parts));
        isWaiting = true;
        sentNanos = System.nanoTime();
        channel.send(channel.encode(request, VERSION));
      }
      return Long.MAX_VALUE;
    }

    @Override
    public void received(Readable bytes, long nowNanos) {
      isWaiting = false;
      FetchResponseData response = new FetchResponseData(bytes, VERSION);
      if (response.errorCode() != Errors.NONE.code()) {
        leader.failed(Errors.forCode(response.errorCode()), null);
      }
      long records = 0;
      long sizeBytes = 0;
      for (var ofTopic : response.responses()) {
        for (var part : ofTopic.partitions()) {
          Errors error = Errors.forCode(part.errorCode());
          if (error != Errors.NONE) {
            isOutOfRange |= error == Errors.OFFSET_OUT_OF_RANGE;
            partitions.remove(part.partitionIndex());
            leader.failed(error, null);
          } else if (part.records() instanceof MemoryRecords fetched) {
            ByteBuffer batches = fetched.buffer();
            int last = -1;
            for (int at = 0; isWhole(batches, at); at += BatchHeader.sizeBytes(batches, at)) {
              records +=
                  BatchHeader.isControl(batches, at) ? 0 : BatchHeader.recordCount(batches, at);
              sizeBytes += BatchHeader.sizeBytes(batches, at);
              last = at;
            }
            if (last >= 0) {
              advance(part.partitionIndex(), BatchHeader.nextOffset(batches, last));
            }
          }
        }
      }
      leader.answered(records, sizeBytes, nowNanos - sentNanos);
    }

    /// Kafka may end a response in the middle of a batch.
    private static boolean isWhole(ByteBuffer batches, int at) {
      int left = batches.limit() - at;
      return left >= BatchHeader.SIZE_BYTES
          && BatchHeader.sizeBytes(batches, at) >= BatchHeader.SIZE_BYTES
          && BatchHeader.sizeBytes(batches, at) <= left;
    }
  }
}
