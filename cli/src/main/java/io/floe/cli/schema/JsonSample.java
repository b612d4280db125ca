package io.floe.cli.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ConsumeOptions;
import io.floe.adminclient.RemoteRecord;
import io.floe.adminclient.RemoteRecords;
import io.floe.adminclient.TopicDescription.PartitionDescription;
import io.floe.cli.output.Nouns;
import io.floe.schemas.RecordDecoder;
import io.floe.schemas.SchemaFrame;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.JsonText;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The plain JSON objects among some committed records of a topic. Half of the sample is the oldest
/// records, with which a table starts. The rest is the newest ones, which have today's fields.
final class JsonSample {
  /// Parsed JSON takes many times its size of the heap.
  private static final int BYTES_MAX = 8 << 20;

  private static final int VALUE_BYTES_MAX = 1 << 20;

  /// Of how many partitions the newest records are read. Each takes a consumer of its own.
  private static final int TAILS_MAX = 8;

  private final List<JsonNode> objects = new ArrayList<>();
  private final Map<Integer, Long> nextOffsets = new HashMap<>();
  private long recordsRead;
  private long bytesRead;
  private long leftOut;
  private String firstLeftOut = "";

  private JsonSample() {}

  static JsonSample read(ClusterConnection cluster, String topic, int count) {
    List<PartitionDescription> partitions = cluster.topics().partitions(topic);
    ConsumeOptions all = ConsumeOptions.earliest(topic).withUntilEnd(true);
    JsonSample sample = new JsonSample();
    boolean isSmall = partitions.stream().mapToLong(sample::unread).sum() <= count;
    if (sample.add(cluster, all.withCount(isSmall ? count : count / 2), BYTES_MAX / 2)) {
      return sample;
    }
    List<PartitionDescription> longest =
        partitions.stream()
            .filter(each -> sample.unread(each) > 0)
            .sorted(Comparator.comparingLong(sample::unread).reversed())
            .limit(TAILS_MAX)
            .toList();
    for (int left = longest.size(); left > 0; left--) {
      sample.addNewest(
          cluster,
          all,
          longest.get(left - 1),
          (count - sample.recordsRead) / left,
          BYTES_MAX / 2 / longest.size());
    }
    return sample;
  }

  List<JsonNode> objects() {
    return objects;
  }

  /// Describes the records whose values are not in the sample; null if there are none.
  @Nullable String omissions() {
    return leftOut == 0
        ? null
        : "left out " + Nouns.counted(leftOut, "record") + ", the first at " + firstLeftOut;
  }

  private long unread(PartitionDescription partition) {
    return partition.latest() - nextOffsets.getOrDefault(partition.index(), partition.earliest());
  }

  private void addNewest(
      ClusterConnection cluster,
      ConsumeOptions all,
      PartitionDescription partition,
      long countMax,
      long bytesMax) {
    long meanBytes = bytesRead / Math.max(1, recordsRead) + 1;
    long count = Math.min(Math.min(countMax, unread(partition)), Math.max(1, bytesMax / meanBytes));
    ConsumeOptions.Start start = new ConsumeOptions.Start.Offset(partition.latest() - count);
    add(
        cluster,
        all.withPartitions(Set.of(partition.index())).withFrom(start).withCount(count),
        bytesMax);
  }

  /// Returns whether it has reached the end before a limit.
  private boolean add(ClusterConnection cluster, ConsumeOptions options, long bytesMax) {
    long recordsEnd = recordsRead + options.count();
    long bytesEnd = bytesRead + bytesMax;
    try (RemoteRecords records = cluster.consume(options)) {
      while (bytesRead < bytesEnd && records.hasNext()) {
        add(records.next());
      }
    }
    return recordsRead < recordsEnd && bytesRead < bytesEnd;
  }

  private void add(RemoteRecord record) {
    recordsRead++;
    nextOffsets.put(record.partition(), record.offset() + 1);
    byte[] value = record.value();
    if (value == null) {
      return;
    }
    bytesRead += Math.min(value.length, VALUE_BYTES_MAX);
    try {
      objects.add(
          parse(
              value,
              record.headers().stream()
                  .anyMatch(each -> each.name().equals(RecordDecoder.VALUE_HEADER))));
    } catch (InvalidValue e) {
      if (leftOut++ == 0) {
        firstLeftOut =
            "offset %s of partition %s: %s"
                .formatted(record.offset(), record.partition(), e.reason());
      }
    }
  }

  /// Errors: [InvalidValue] if the value does not belong in a sample.
  static JsonNode parse(byte[] value, boolean hasSchemaHeader) {
    if (hasSchemaHeader || new SchemaFrame().read(ByteBuffer.wrap(value), null)) {
      throw new InvalidValue("it already has a schema id");
    }
    if (value.length > VALUE_BYTES_MAX) {
      throw new InvalidValue("it is larger than 1 MiB");
    }
    JsonNode json = JsonText.parseValue(JsonText.utf8(value));
    if (!json.isObject()) {
      throw new InvalidValue("it is not a JSON object");
    }
    if (json.size() == 2 && json.path("schema").has("type") && json.has("payload")) {
      throw new InvalidValue("it already has Kafka Connect's schema");
    }
    return json;
  }
}
