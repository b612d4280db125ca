package io.floe.http.v1.admin;

import io.floe.api.admin.ConfigUpdate;
import io.floe.http.rest.JsonBody;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// The field `configs` of a change: values by name, where null restores a default.
public final class ConfigUpdates {
  private ConfigUpdates() {}

  public static List<ConfigUpdate> parse(JsonBody configs) {
    List<ConfigUpdate> updates = new ArrayList<>();
    if (configs.isPresent()) {
      configs
          .entries()
          .forEach(
              (name, value) ->
                  updates.add(new ConfigUpdate(name, value.isPresent() ? value.string() : null)));
    }
    return updates;
  }

  /// One phrase for each update, such as `retention.ms to 1000`.
  public static List<String> describe(List<ConfigUpdate> updates) {
    return updates.stream()
        .map(update -> update.name() + " to " + Objects.toString(update.value(), "its default"))
        .toList();
  }
}
