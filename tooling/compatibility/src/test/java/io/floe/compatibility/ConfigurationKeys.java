package io.floe.compatibility;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValueType;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;

/// The keys under `floe` with their types, the plugin ids with their classes, and
/// `floe-member.conf` with its values, one fact a line.
final class ConfigurationKeys {
  private ConfigurationKeys() {}

  static SortedSet<String> observe() {
    SortedSet<String> facts = of(ConfigFactory.parseResources("reference.conf").resolve());
    ConfigFactory.parseResources("floe-member.conf")
        .resolve()
        .entrySet()
        .forEach(
            entry ->
                facts.add(
                    "floe-member.conf %s = %s"
                        .formatted(
                            entry.getKey(),
                            entry.getValue().render(ConfigRenderOptions.concise()))));
    return facts;
  }

  static SortedSet<String> of(Config reference) {
    SortedSet<String> facts = new TreeSet<>();
    add(reference, "floe", facts);
    return facts;
  }

  private static void add(Config config, String path, SortedSet<String> facts) {
    facts.add(path + " " + type(config, path));
    if (path.endsWith(".class")) {
      facts.add(path + " = " + config.getString(path));
    }
    if (config.getValue(path) instanceof ConfigObject section) {
      section.keySet().forEach(key -> add(config, path + "." + key, facts));
    }
  }

  /// HOCON has no schema, so the type is that of the default.
  private static String type(Config config, String path) {
    ConfigValueType type = config.getValue(path).valueType();
    if (type == ConfigValueType.STRING) {
      if (converts(() -> config.getDuration(path))) {
        return "duration";
      } else if (converts(() -> config.getMemorySize(path))) {
        return "size";
      } else if (converts(() -> config.getBoolean(path))) {
        return "boolean";
      }
    }
    return type.name().toLowerCase(Locale.ROOT);
  }

  private static boolean converts(Runnable conversion) {
    try {
      conversion.run();
      return true;
    } catch (ConfigException e) {
      return false;
    }
  }
}
