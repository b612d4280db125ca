package io.floe.cli.config;

import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.List;
import java.util.TreeMap;

/// One value that the user gave for one key.
///
/// @param origin the option, the variable, or `FILE:LINE`
record Setting(String key, ConfigValue value, Source source, String origin) {
  /// Where settings come from. An earlier source overrides a later one.
  enum Source {
    OPTION,
    SET,
    ENVIRONMENT,
    PROPERTY,
    FILE,
    DEFAULT
  }

  Setting withValue(ConfigValue other) {
    return new Setting(key, other, source, origin);
  }

  /// How a message about this setting begins.
  String label() {
    return source == Source.FILE ? origin + ": " + key : origin;
  }

  /// This setting, or one for each value inside it if it is a section.
  List<Setting> leaves() {
    if (!(value instanceof ConfigObject section) || section.isEmpty()) {
      return List.of(this);
    }
    return new TreeMap<>(section)
        .entrySet().stream()
            .map(each -> new Setting(child(key, each.getKey()), each.getValue(), source, origin))
            .flatMap(child -> child.leaves().stream())
            .toList();
  }

  static String child(String section, String name) {
    return (section.isEmpty() ? "" : section + ".") + ConfigUtil.joinPath(name);
  }
}
