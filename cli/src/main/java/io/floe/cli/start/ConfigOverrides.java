package io.floe.cli.start;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import io.floe.actors.node.NodeConfig;
import io.floe.cli.options.Durations;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Terminal;
import io.floe.model.Spelling;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Settings given as `--set key=value`.
public final class ConfigOverrides {
  /// What `floe start` derives from an option: another value would be ignored.
  private static final Map<String, String> OPTIONS =
      Map.of(
          "floe.journal.dir", "--data-dir",
          "floe.snapshot-store.dir", "--data-dir",
          "pekko.remote.artery.canonical.hostname", "--cluster",
          "pekko.remote.artery.canonical.port", "--cluster");

  /// The configuration library reads these words in lower case only.
  private static final String BOOLEAN = "true|false|on|off|yes|no";

  private ConfigOverrides() {}

  /// The whole configuration of a node.
  public static Config apply(Map<String, String> overrides) {
    return NodeConfig.of(
        given(overrides, ConfigFactory.defaultReference(), Terminal.standardError()));
  }

  /// Only what was given, checked against what there is.
  static Config given(Map<String, String> overrides, Config defaults, Terminal terminal) {
    Config config = ConfigFactory.empty();
    for (Map.Entry<String, String> override : overrides.entrySet()) {
      String key = override.getKey();
      requireKnown(key, defaults);
      String text = override.getValue();
      String byDefault = defaults.hasPath(key) ? defaults.getAnyRef(key).toString() : "";
      if (seemsToLackAUnit(text, byDefault)) {
        terminal.warn(
            "--set %s=%s has no unit, so it means %s (the default is %s)"
                .formatted(key, text, Durations.describe(Long.parseLong(text)), byDefault));
      }
      if (byDefault.matches(BOOLEAN) && text.toLowerCase(Locale.ROOT).matches(BOOLEAN)) {
        text = text.toLowerCase(Locale.ROOT);
      }
      config = config.withValue(key, value(key, text));
    }
    for (Map.Entry<String, String> option : OPTIONS.entrySet()) {
      if (config.hasPathOrNull(option.getKey())) {
        throw CommandFailure.usage(
            "--set " + option.getKey() + ": it follows from " + option.getValue() + ", set that");
      }
    }
    return config;
  }

  /// Whether a plain number, read as milliseconds, is less than a tenth of a default of a second or
  /// more.
  private static boolean seemsToLackAUnit(String text, String byDefault) {
    long defaultMillis = Durations.parseMillis(byDefault).orElse(0);
    return defaultMillis >= 1_000
        && text.matches("[1-9]\\d{0,17}")
        && Long.parseLong(text) < defaultMillis / 10;
  }

  private static void requireKnown(String key, Config defaults) {
    List<String> path;
    try {
      path = ConfigUtil.splitPath(key);
    } catch (ConfigException e) {
      throw CommandFailure.usage("--set " + key + ": is no setting's name");
    }
    // Pekko has settings with names of the user's own (dispatchers); Floe's are all in
    // reference.conf.
    boolean isForeign = !path.getFirst().equals("floe") && defaults.hasPathOrNull(path.getFirst());
    if (isForeign || defaults.hasPathOrNull(key) || isUnderEmpty(path, defaults)) {
      return;
    }
    List<String> known =
        defaults.entrySet().stream()
            .map(Map.Entry::getKey)
            .filter(name -> name.startsWith("floe."))
            .sorted()
            .toList();
    String nearest = Spelling.suggestion(key, known);
    throw CommandFailure.usage("--set " + key + ": there is no such setting" + nearest);
  }

  /// Whether the name lies in a section without defaults: it takes another program's settings, by
  /// that program's names, and who reads the section checks them.
  private static boolean isUnderEmpty(List<String> path, Config defaults) {
    for (int length = 1; length < path.size(); length++) {
      String section = ConfigUtil.joinPath(path.subList(0, length));
      if (defaults.hasPath(section)
          && defaults.getValue(section) instanceof ConfigObject object
          && object.isEmpty()) {
        return true;
      }
    }
    return false;
  }

  private static ConfigValue value(String key, String text) {
    boolean isStructured = text.startsWith("[") || text.startsWith("{");
    if (!isStructured) {
      // A string reads as number, boolean, size or duration where one is wanted.
      return ConfigValueFactory.fromAnyRef(text);
    }
    try {
      return ConfigFactory.parseString("it = " + text).getValue("it");
    } catch (ConfigException e) {
      throw CommandFailure.usage("--set " + key + ": " + e.getMessage());
    }
  }
}
