package io.floe.gateway.lag;

import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/// The messages of [io.floe.api.peer.PeerService#LOG_RANGES].
///
/// ```
///   request:   lookup 1 | budget in ms 4 | (partition | count 4 | (key 8)…)…
///   response:  (partition | start 8 | end 8 | count 4 | (key 8 | result 8)…)…
///   partition: topic id 16 | index 4
/// ```
///
/// Big-endian. A response omits the partitions that the node does not lead, and is empty if the
/// node does not know the lookup. A new format therefore takes a new code of [Lookup].
final class LogRangeCodec {
  private static final int PARTITION_BYTES = 20;

  /// @param budget how long the leader may spend on lookups
  record Request(Lookup lookup, Duration budget, Map<PartitionId, Set<Long>> keys) {}

  private LogRangeCodec() {}

  static ByteBuffer encode(Request request) {
    int sizeBytes =
        request.keys().values().stream()
            .mapToInt(keys -> PARTITION_BYTES + 4 + 8 * keys.size())
            .sum();
    ByteBuffer out = ByteBuffer.allocate(5 + sizeBytes);
    out.put((byte) request.lookup().code).putInt((int) request.budget().toMillis());
    request
        .keys()
        .forEach(
            (partition, keys) -> {
              put(out, partition).putInt(keys.size());
              keys.forEach(out::putLong);
            });
    return out.flip();
  }

  static Request decodeRequest(ByteBuffer in) {
    Request request =
        new Request(Lookup.of(in.get()), Duration.ofMillis(in.getInt()), new HashMap<>());
    while (in.hasRemaining()) {
      Set<Long> keys = new HashSet<>();
      request.keys().put(partition(in), keys);
      for (int left = in.getInt(); left > 0; left--) {
        keys.add(in.getLong());
      }
    }
    return request;
  }

  static ByteBuffer encode(Map<PartitionId, LogRange> ranges) {
    ByteBuffer out =
        ByteBuffer.allocate(
            ranges.values().stream()
                .mapToInt(range -> PARTITION_BYTES + 20 + 16 * range.found().size())
                .sum());
    ranges.forEach(
        (partition, range) -> {
          put(out, partition).putLong(range.startOffset()).putLong(range.endOffset());
          out.putInt(range.found().size());
          range.found().forEach((key, result) -> out.putLong(key).putLong(result));
        });
    return out.flip();
  }

  static Map<PartitionId, LogRange> decodeResponse(ByteBuffer in) {
    Map<PartitionId, LogRange> ranges = new HashMap<>();
    while (in.hasRemaining()) {
      Map<Long, Long> found = new HashMap<>();
      ranges.put(partition(in), new LogRange(in.getLong(), in.getLong(), found));
      for (int left = in.getInt(); left > 0; left--) {
        found.put(in.getLong(), in.getLong());
      }
    }
    return ranges;
  }

  private static ByteBuffer put(ByteBuffer out, PartitionId partition) {
    UUID topic = partition.topic().value();
    return out.putLong(topic.getMostSignificantBits())
        .putLong(topic.getLeastSignificantBits())
        .putInt(partition.index());
  }

  private static PartitionId partition(ByteBuffer in) {
    return new PartitionId(new TopicId(new UUID(in.getLong(), in.getLong())), in.getInt());
  }
}
