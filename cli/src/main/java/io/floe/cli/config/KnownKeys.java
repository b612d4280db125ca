package io.floe.cli.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import io.floe.model.Spelling;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The keys that exist, which are those of the `reference.conf` files, and their defaults for a
/// node.
final class KnownKeys {
  static final String PREFIX = "floe.";

  private final Config unresolvedFloe;
  private final Config defaults;
  private final SortedMap<String, ConfigValue> floe = new TreeMap<>();
  private final List<String> openSections = new ArrayList<>();

  KnownKeys() {
    Config node = ConfigFactory.parseResources("floe-node.conf");
    // The resolved reference includes system properties, which would pass for Floe's defaults.
    unresolvedFloe =
        node.withFallback(ConfigFactory.defaultReferenceUnresolved()).withOnlyPath("floe");
    defaults =
        unresolvedFloe
            .withFallback(node.withoutPath("floe"))
            .withFallback(ConfigFactory.defaultReference().withoutPath("floe"))
            .resolve();
    for (Setting each :
        new Setting("floe", defaults.getValue("floe"), Setting.Source.DEFAULT, "").leaves()) {
      if (each.value() instanceof ConfigObject) {
        openSections.add(each.key());
      } else {
        floe.put(each.key(), each.value());
      }
    }
  }

  /// Floe's defaults, of which some follow another key.
  Config unresolvedFloe() {
    return unresolvedFloe;
  }

  Config defaults() {
    return defaults;
  }

  /// Floe's own keys with their defaults, sorted.
  SortedMap<String, ConfigValue> floe() {
    return floe;
  }

  /// The sections without defaults. Their keys have names that the user or another program chooses,
  /// and the module that reads a section checks them.
  List<String> openSections() {
    return openSections;
  }

  /// The keys of Pekko, sorted.
  List<String> pekko() {
    return defaults.withOnlyPath("pekko").entrySet().stream()
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  boolean isSection(String key) {
    return (key.startsWith("floe") || isForeign(key))
        && defaults.hasPath(key)
        && defaults.getValue(key) instanceof ConfigObject;
  }

  boolean isInOpenSection(String key) {
    return openSections.stream().anyMatch(section -> key.startsWith(section + "."));
  }

  /// Whether the key belongs to a library. Pekko has keys that its user names, such as dispatchers.
  boolean isForeign(String key) {
    String root = ConfigUtil.splitPath(key).getFirst();
    return !root.equals("floe")
        && ConfigFactory.defaultReferenceUnresolved().root().containsKey(root);
  }

  /// The known key that `key` lies below, which therefore is no section; null if there is none.
  @Nullable String valueAbove(String key) {
    return floe.keySet().stream().filter(each -> key.startsWith(each + ".")).findAny().orElse(null);
  }

  /// `"; did you mean KEY?"` or the empty string. It prefers a similar name in the same section,
  /// then the same name in another section, then any similar key.
  String suggestion(String typed) {
    String key = String.join(".", ConfigUtil.splitPath(typed));
    String full = key.startsWith(PREFIX) ? key : PREFIX + key;
    if (full.equals(PREFIX + "num.partitions")) {
      // By its spelling, Kafka's name is nearest to the partitions of the offsets topic.
      return "; did you mean floe.gateway.default-partitions?";
    }
    String section = full.substring(0, full.lastIndexOf('.') + 1);
    String name = full.substring(section.length());
    List<String> siblings =
        matching(each -> each.startsWith(section)).stream()
            .map(each -> each.substring(section.length()))
            .toList();
    String sibling = Spelling.suggestion(name, siblings).replace("mean ", "mean " + section);
    List<String> longer = matching(each -> each.startsWith(full + "-"));
    List<String> moved = matching(each -> each.endsWith("." + name));
    if (!sibling.isEmpty()) {
      return sibling;
    } else if (!longer.isEmpty()) {
      return "; did you mean " + String.join(" or ", longer) + "?";
    } else if (moved.size() == 1) {
      return "; did you mean " + moved.getFirst() + "?";
    }
    return Spelling.suggestion(full, moved.isEmpty() ? floe.keySet() : moved);
  }

  private List<String> matching(Predicate<String> test) {
    return floe.keySet().stream().filter(test).toList();
  }
}
