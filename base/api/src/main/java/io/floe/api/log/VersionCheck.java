package io.floe.api.log;

import io.floe.model.batch.RecordCursor;
import io.floe.model.batch.ValueCheck;
import io.floe.model.bytes.MessageFormats;
import io.floe.model.keys.KeyLayout;
import io.floe.model.keys.Versions;
import io.floe.model.metadata.TopicRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks the records of one batch for a versioned topic: their keys, their partition and their
/// version headers. The writer compares the versions with the log's.
///
/// Thread-safety: none.
final class VersionCheck implements ValueCheck, RecordCursor.HeaderVisitor {
  private static final ByteBuffer VERSION = StandardCharsets.US_ASCII.encode(Versions.VERSION);
  private static final ByteBuffer PREVIOUS = StandardCharsets.US_ASCII.encode(Versions.PREVIOUS);

  private final KeyLayout layout;
  private final int partition;
  private final @Nullable ValueCheck values;

  /// The last version of each key so far.
  private final Map<ByteBuffer, Long> versions = new TreeMap<>();

  private int versionHeaders;
  private int previousHeaders;

  /// @param values the topic's check of schemas, if it has one
  VersionCheck(TopicRecord topic, int partition, @Nullable ValueCheck values) {
    layout = KeyLayout.of(topic);
    this.partition = partition;
    this.values = values;
  }

  @Override
  public @Nullable String problem(RecordCursor record) {
    String problem = versionProblem(record);
    return problem == null && values != null && record.hasValue()
        ? values.problem(record)
        : problem;
  }

  private @Nullable String versionProblem(RecordCursor record) {
    ByteBuffer key = record.key();
    if (key == null) {
      return "a record of a versioned topic needs a key";
    }
    versionHeaders = 0;
    previousHeaders = 0;
    record.visitHeaders(this);
    long version = Versions.of(record);
    if (versionHeaders != 1 || version < 1) {
      return "a record of a versioned topic needs exactly one header floe.version, with a decimal number from 1 to "
          + Long.MAX_VALUE;
    }
    long previous = Versions.previous(record, version);
    if (previousHeaders > 1 || previous < 0 || previous >= version) {
      return "floe.version.previous must be one decimal number from 0 to " + (version - 1);
    }
    int expected = layout.partitions() == 1 ? 0 : layout.partitionOf(MessageFormats.bytesOf(key));
    if (expected != partition) {
      return "this key belongs in partition "
          + expected
          + (layout.hasSlices()
              ? ", because the topic has floe.keys.partitioner=pekko-slice"
              : ", as Java's producer places it; set partitioner=murmur2_random in librdkafka");
    }
    Long before = record.recordCount() == 1 ? null : versions.put(key, version);
    return before == null || before == previous
        ? null
        : "version %d follows version %d, but the batch has version %d of its key before it"
            .formatted(version, previous, before);
  }

  /// A header without a value counts twice, which makes it invalid.
  @Override
  public boolean visit(ByteBuffer name, @Nullable ByteBuffer value) {
    int weight = value == null ? 2 : 1;
    versionHeaders += name.equals(VERSION) ? weight : 0;
    previousHeaders += name.equals(PREVIOUS) ? weight : 0;
    return true;
  }

  @Override
  public boolean checksTombstones() {
    return true;
  }

  @Override
  public boolean isSlow() {
    return values != null && values.isSlow();
  }

  @Override
  public boolean hasMissedSchema() {
    return values != null && values.hasMissedSchema();
  }

  @Override
  public void close() {}
}
