package io.floe.model.metadata;

import io.floe.model.table.TableMode;
import io.floe.model.table.TableRecord;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// How the settings of [TableConfigs] must suit a topic and its table. The metadata state machine
/// applies these rules, so a change needs a new feature level.
public final class TableConfigRules {
  private static final int SUBJECTS_MAX = 32;

  /// A profile is a file, so its name must not lead out of its directory.
  private static final Pattern PROFILE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

  private TableConfigRules() {}

  static @Nullable String catalogProblem(String name) {
    return name.isEmpty() || PROFILE.matcher(name).matches()
        ? null
        : "floe.table.catalog must name a profile: up to 64 letters, digits, '.', '_' and '-', beginning with a letter or digit";
  }

  static @Nullable String subjectsProblem(String list) {
    if (list.isEmpty()) {
      return null;
    }
    if (list.length() > MetadataLimits.CONFIG_VALUE_LENGTH_MAX) {
      return TableConfigs.SCHEMA_SUBJECTS.lengthProblem(
          list, MetadataLimits.CONFIG_VALUE_LENGTH_MAX);
    }
    List<String> subjects = List.of(list.split(",", -1));
    if (subjects.size() > SUBJECTS_MAX) {
      return "floe.schema.subjects has %s subjects, at most %s are allowed"
          .formatted(subjects.size(), SUBJECTS_MAX);
    }
    return subjects.contains("") || list.chars().anyMatch(Character::isISOControl)
        ? "floe.schema.subjects has an empty subject or a control character"
        : null;
  }

  /// Why these settings do not suit the topic or its other settings, or null.
  public static @Nullable String combinationProblem(TopicRecord topic) {
    if (topic.isInternal()
        && !topic.config(TableConfigs.SCHEMA_VALIDATION).equals(TableConfigs.OFF)) {
      return "topic " + topic.name() + " is internal and cannot have floe.schema.validation";
    }
    TableMode mode = TableConfigs.mode(topic);
    if (mode == null) {
      return null;
    }
    if (topic.isInternal()) {
      return "topic " + topic.name() + " is internal and cannot have a table";
    }
    if (topic.isSyncedLater()) {
      return "topic "
          + topic.name()
          + " cannot have both a table and floe.durability=written, which reuses offsets after a power loss: set floe.durability=synced on the topic";
    }
    if (mode.isKeyed() && topic.number(TableConfigs.RETENTION_MS) >= 0) {
      return "floe.table.retention.ms is only for append tables: set it to -1 on topic %s, which has floe.table=%s"
          .formatted(topic.name(), mode.setting());
    }
    return sizeProblem(topic, topic.partitions().size());
  }

  /// Why a topic cannot have its table with this many partitions, or null.
  public static @Nullable String sizeProblem(TopicRecord topic, int partitions) {
    return TableConfigs.mode(topic) != null && partitions > TableRecord.PARTITIONS_MAX
        ? "topic %s cannot have both a table and %s partitions: the limit is %s"
            .formatted(topic.name(), partitions, TableRecord.PARTITIONS_MAX)
        : null;
  }

  /// Why a topic cannot grow to this many partitions, or null.
  public static @Nullable String growthProblem(
      TableState tables, TopicRecord topic, int partitions) {
    TableRecord table = tables.of(topic);
    TableMode mode = table == null || table.isDropping() ? TableConfigs.mode(topic) : table.mode();
    return mode != null && mode.isKeyed()
        ? "topic %s cannot get more partitions, because its %s table identifies a row by partition and key: %s"
            .formatted(topic.name(), mode.setting(), howToDrop(topic))
        : sizeProblem(topic, partitions);
  }

  /// Why a topic's new settings do not suit its registered table, or null.
  public static @Nullable String changeProblem(TableState tables, TopicRecord altered) {
    TableRecord table = tables.of(altered);
    TableMode mode = TableConfigs.mode(altered);
    if (table == null || mode == null) {
      return null;
    }
    if (table.isDropping()) {
      return "table "
          + table.name()
          + " is being dropped: wait until 'floe table list' no longer shows it";
    }
    if (mode != table.mode()) {
      return "table %s has floe.table=%s, which cannot change: %s"
          .formatted(table.name(), table.mode().setting(), howToDrop(altered));
    }
    if (!altered.config(TableConfigs.CATALOG).equals(table.catalog())) {
      String catalog =
          table.catalog().isEmpty()
              ? "the built-in catalog"
              : "floe.table.catalog=" + table.catalog();
      return "table %s has %s, which cannot change: %s"
          .formatted(table.name(), catalog, howToDrop(altered));
    }
    return null;
  }

  private static String howToDrop(TopicRecord topic) {
    return "first set floe.table=off and run 'floe table drop " + topic.name() + "'";
  }
}
