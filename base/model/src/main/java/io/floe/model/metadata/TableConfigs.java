package io.floe.model.metadata;

import static io.floe.model.metadata.FeatureLevel.RELEASE_0_4;

import io.floe.model.metadata.TopicConfig.ValueType;
import io.floe.model.table.TableMode;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The topic settings of tables and of schema validation.
public final class TableConfigs {
  public static final String OFF = "off";

  public static final TopicConfig TABLE =
      TopicConfig.word(
          "floe.table",
          RELEASE_0_4,
          ValueType.STRING,
          OFF,
          List.of(OFF, "append", "upsert", "debezium"),
          "Keeps the topic as an Iceberg table: with a row for each record (append), or for each key"
              + " (upsert, and debezium for change events). Retention and compaction wait for the"
              + " table.");
  public static final TopicConfig INTERVAL_MS =
      TopicConfig.number(
          "floe.table.interval.ms",
          RELEASE_0_4,
          ValueType.LONG,
          60_000,
          1_000,
          86_400_000,
          "Milliseconds between the commits of the topic's table.");
  public static final TopicConfig RETENTION_MS =
      TopicConfig.number(
          "floe.table.retention.ms",
          RELEASE_0_4,
          ValueType.LONG,
          -1,
          -1,
          Long.MAX_VALUE,
          "Milliseconds that an append table keeps rows, or -1 for ever. It drops whole UTC days.");
  public static final TopicConfig CATALOG =
      TopicConfig.word(
          "floe.table.catalog",
          RELEASE_0_4,
          ValueType.STRING,
          "",
          List.of(),
          "The profile of the table's REST catalog in floe.tables.profiles-dir. Empty selects the"
              + " built-in catalog.");
  public static final TopicConfig SCHEMA_VALIDATION =
      TopicConfig.word(
          "floe.schema.validation",
          RELEASE_0_4,
          ValueType.STRING,
          OFF,
          List.of(OFF, "id", "full"),
          "Refuses values that name no schema of the topic's subjects (id), or that do not match"
              + " their schema (full). With full, plain JSON must match the latest JSON Schema.");
  public static final TopicConfig SCHEMA_SUBJECTS =
      TopicConfig.word(
          "floe.schema.subjects",
          RELEASE_0_4,
          ValueType.LIST,
          "",
          List.of(),
          "The subjects of the topic's values. Empty selects TOPIC-value.");

  public static final List<TopicConfig> ALL =
      List.of(TABLE, INTERVAL_MS, RETENTION_MS, CATALOG, SCHEMA_VALIDATION, SCHEMA_SUBJECTS);

  private TableConfigs() {}

  public static boolean contains(String name) {
    return ALL.stream().anyMatch(config -> config.name().equals(name));
  }

  /// Null for `floe.table=off`.
  public static @Nullable TableMode mode(TopicRecord topic) {
    String value = topic.config(TABLE);
    return value.equals(OFF) ? null : TableMode.valueOf(value.toUpperCase(Locale.ROOT));
  }

  /// Never empty.
  public static List<String> subjects(TopicRecord topic) {
    String value = topic.config(SCHEMA_SUBJECTS);
    return value.isBlank()
        ? List.of(topic.name() + "-value")
        : Arrays.stream(value.split(",", -1)).map(String::strip).toList();
  }
}
