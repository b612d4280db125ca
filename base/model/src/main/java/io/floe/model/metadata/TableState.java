package io.floe.model.metadata;

import io.floe.model.table.TableRecord;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// All tables of a cluster.
public record TableState(PSortedMap<String, TableRecord> byName) {
  public static final TableState NONE = new TableState(TreePMap.empty());

  /// Null if the topic has no table yet, or the table of its name belongs to an earlier topic.
  public @Nullable TableRecord of(TopicRecord topic) {
    TableRecord table = byName.get(topic.name());
    return table != null && table.topic().equals(topic.id()) ? table : null;
  }

  /// The first offset of a partition that retention and compaction must leave alone, or
  /// `Long.MAX_VALUE` with `floe.table=off`.
  public long heldFrom(TopicRecord topic, int partition) {
    if (TableConfigs.mode(topic) == null) {
      return Long.MAX_VALUE;
    }
    TableRecord table = of(topic);
    return table == null ? 0 : table.offset(partition);
  }

  public TableState with(TableRecord table) {
    return new TableState(byName.plus(table.name(), table));
  }

  public TableState without(String name) {
    return new TableState(byName.minus(name));
  }
}
