package io.floe.http.v1.admin;

import io.floe.api.admin.ConfigUpdate;
import io.floe.http.rest.JsonBody;
import io.floe.model.units.Durations;
import io.floe.model.units.Sizes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;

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
                  updates.add(
                      new ConfigUpdate(
                          name, value.isPresent() ? withoutUnit(name, value.string()) : null)));
    }
    return updates;
  }

  /// A duration or size with a unit, such as `3d` or `1GiB`, as the number that the setting stores.
  /// Any other value stays as it is.
  static String withoutUnit(String name, String value) {
    OptionalLong number =
        name.endsWith(".ms")
            ? Durations.parseMillis(value)
            : name.endsWith(".bytes") ? Sizes.parseBytes(value) : OptionalLong.empty();
    return number.isPresent() ? Long.toString(number.getAsLong()) : value;
  }

  /// One phrase for each update, such as `retention.ms to 1000`.
  public static List<String> describe(List<ConfigUpdate> updates) {
    return updates.stream()
        .map(update -> update.name() + " to " + Objects.toString(update.value(), "its default"))
        .toList();
  }
}
