package io.floe.cli.config;

import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import io.floe.cli.config.Setting.Source;
import io.floe.server.ServerSettings;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The validated configuration of a node, and the origin of each value.
public final class NodeConfiguration {
  private final ServerSettings server;
  private final Map<String, Setting> given;
  private final KnownKeys known;

  NodeConfiguration(ServerSettings server, Map<String, Setting> given, KnownKeys known) {
    this.server = server;
    this.given = Map.copyOf(given);
    this.known = known;
  }

  public ServerSettings server() {
    return server;
  }

  /// Floe's settings and the libraries' settings that were given, sorted by key.
  List<Setting> settings() {
    SortedMap<String, Setting> all = new TreeMap<>();
    for (String key : known.floe().keySet()) {
      if (!ConfigurationLoader.isWithoutEffect(key) && !ConfigurationLoader.isDerived(key)) {
        ConfigValue value = server.config().getValue(key);
        // A default can name a variable, as floe.walrus.segment-records does.
        boolean isVariable = value.origin().description().equals("env variables");
        all.put(
            key,
            isVariable
                ? new Setting(key, value, Source.ENVIRONMENT, "environment")
                : new Setting(key, value, Source.DEFAULT, "default"));
      }
    }
    all.putAll(given);
    all.computeIfPresent(
        StartSettings.DATA_DIR,
        (key, setting) ->
            setting.withValue(ConfigValueFactory.fromAnyRef(server.dataDir().toString())));
    return List.copyOf(all.values());
  }

  /// Whether a value was given and means something else than the default.
  boolean isChanged(Setting setting) {
    ConfigValue byDefault = known.floe().get(setting.key());
    return setting.source() != Source.DEFAULT
        && (byDefault == null
            || !given.containsKey(setting.key())
            || !ValueTypes.isSame(setting.value(), byDefault));
  }
}
