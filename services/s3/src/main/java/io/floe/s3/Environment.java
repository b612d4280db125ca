package io.floe.s3;

import io.floe.model.SettingText;
import java.util.Map;
import java.util.Properties;
import software.amazon.awssdk.utils.SystemSetting;

/// The variables and system properties of a process. A missing value is empty.
final class Environment {
  private final Map<String, String> variables;
  private final Properties properties;

  Environment(Map<String, String> variables, Properties properties) {
    this.variables = variables;
    this.properties = properties;
  }

  static Environment ofProcess() {
    return new Environment(System.getenv(), System.getProperties());
  }

  String variable(String name) {
    return SettingText.plain(variables.getOrDefault(name, ""));
  }

  String property(String name) {
    return SettingText.plain(properties.getProperty(name, ""));
  }

  /// The property overrides the variable, as in the SDK.
  String get(SystemSetting setting) {
    String value = property(setting.property());
    return value.isEmpty() ? variable(setting.environmentVariable()) : value;
  }
}
