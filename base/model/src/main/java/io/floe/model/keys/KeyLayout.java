package io.floe.model.keys;

import io.floe.model.Partitioner;
import io.floe.model.metadata.KeyConfigs;
import io.floe.model.metadata.TopicRecord;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;

/// How a topic keeps its keys.
///
/// @param hasSlices whether a key's partition follows from its Pekko slice, instead of from murmur2
public record KeyLayout(
    boolean hasIndex, boolean isVersioned, boolean isCompacted, boolean hasSlices, int partitions) {
  public static KeyLayout of(TopicRecord topic) {
    return new KeyLayout(
        KeyConfigs.hasIndex(topic),
        KeyConfigs.isVersioned(topic),
        topic.isCompacted(),
        KeyConfigs.hasSlices(topic),
        topic.partitions().size());
  }

  /// Where a key belongs. Only a versioned topic enforces that.
  public int partitionOf(byte[] key) {
    return hasSlices
        ? Partitioner.partitionOfSlice(
            Partitioner.sliceOf(new String(key, StandardCharsets.UTF_8)), partitions)
        : Partitioner.partitionOf(key, partitions);
  }

  /// The partitions that may have records with this key, in ascending order.
  public List<Integer> partitionsOf(byte[] key) {
    return isVersioned
        ? List.of(partitionOf(key))
        : IntStream.range(0, partitions).boxed().toList();
  }

  /// The error for a read by key of a topic without an index.
  public static String noIndex(String topic) {
    return "topic %s has no key index; set floe.keys=indexed on it".formatted(topic);
  }
}
