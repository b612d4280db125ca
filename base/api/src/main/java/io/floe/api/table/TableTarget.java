package io.floe.api.table;

import io.floe.api.admin.ConfigUpdate;
import io.floe.model.metadata.TableConfigs;
import io.floe.model.metadata.TopicRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The values of `floe.table` and `floe.table.catalog` that a topic has or is to get. They may be
/// invalid.
public record TableTarget(String mode, String catalog) {
  public static TableTarget of(Map<String, String> configs) {
    return new TableTarget(
        TableConfigs.TABLE.valueIn(configs).strip(), TableConfigs.CATALOG.valueIn(configs).strip());
  }

  /// The values after these updates. A null topic counts as one without settings.
  public static TableTarget of(@Nullable TopicRecord topic, List<ConfigUpdate> updates) {
    Map<String, String> configs = topic == null ? new HashMap<>() : new HashMap<>(topic.configs());
    updates.forEach(update -> configs.compute(update.name(), (name, old) -> update.value()));
    return of(configs);
  }

  /// Whether these values start a table that the topic's present ones do not.
  public boolean enables(@Nullable TopicRecord topic) {
    return !mode.equals(TableConfigs.OFF) && !equals(of(topic, List.of()));
  }

  /// Whether these values enable a table, or choose the catalog of a later one.
  public boolean needsClusterRight(@Nullable TopicRecord topic) {
    return enables(topic) || (!catalog.isEmpty() && !catalog.equals(of(topic, List.of()).catalog));
  }
}
