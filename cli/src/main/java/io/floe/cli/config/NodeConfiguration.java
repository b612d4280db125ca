package io.floe.cli.config;

import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import io.floe.actors.node.ConfiguredStore;
import io.floe.cli.config.Setting.Source;
import io.floe.cli.logging.LogSettings;
import io.floe.cli.output.CommandFailure;
import io.floe.http.diagnostics.NodeSetting;
import io.floe.server.ServerSettings;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The validated configuration of a node, and the origin of each value.
public final class NodeConfiguration {
  private final ServerSettings server;
  private final Map<String, Setting> given;
  private final KnownKeys known;
  private final Secrets secrets;

  NodeConfiguration(ServerSettings server, Map<String, Setting> given, KnownKeys known) {
    this.server = server;
    this.given = Map.copyOf(given);
    this.known = known;
    this.secrets =
        new Secrets(
            known.floe().keySet(),
            List.copyOf(given.values()),
            ManagementFactory.getRuntimeMXBean().getInputArguments());
  }

  public ServerSettings server() {
    return server;
  }

  /// Null without an object store.
  public @Nullable ConfiguredStore tiering() {
    return ConfiguredStore.of(server().config());
  }

  /// Errors: a usage failure without an object store.
  public ConfiguredStore requireTiering() {
    ConfiguredStore tiering = tiering();
    if (tiering == null) {
      throw CommandFailure.usage("the configuration has no floe.tiering.url");
    }
    return tiering;
  }

  public LogSettings log() {
    return LogKeys.read(server.config(), given.keySet());
  }

  /// Whether this start resets the first user's password.
  public boolean resetsPassword() {
    return server.config().getBoolean(StartSettings.RESET_PASSWORD);
  }

  public Secrets secrets() {
    return secrets;
  }

  /// The settings as they may leave the node.
  public List<NodeSetting> redactedSettings() {
    return settings().stream().map(this::redacted).toList();
  }

  private NodeSetting redacted(Setting setting) {
    String value = ValueTypes.text(setting.value());
    boolean isShown = secrets.mayShow(setting.key(), value);
    return new NodeSetting(
        setting.key(),
        isShown ? value : null,
        !isShown,
        setting.source().name().toLowerCase(Locale.ROOT),
        setting.origin(),
        isChanged(setting));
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
