package io.floe.cli.config;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Decides which settings and JVM arguments may leave a node, and removes secrets from log lines.
///
/// A value is withheld unless there is a reason to think it harmless: its name must not suggest a
/// secret, and it must belong to one of Floe's own keys or be a number, size, duration or boolean.
/// Floe's own secrets are in files, which are never read here.
///
/// Thread-safety: immutable.
public final class Secrets {
  private static final String REDACTED = "(redacted)";
  private static final Pattern SECRET_NAME =
      Pattern.compile(
          "(?i)passw|passphrase|secret|token|credential|jaas|cookie"
              + "|(key|pwd|[._-](pass|pin|auth))\"?$");

  /// Such a setting only says where a secret is.
  private static final Pattern FLOE_FILE = Pattern.compile("floe\\..*-file");

  private static final Pattern URL_WITH_PASSWORD = Pattern.compile("://[^/@\\s]*:([^/@\\s]+)@");
  private static final Pattern HARMLESS_VALUE =
      Pattern.compile(
          "(?i)true|false|on|off|yes|no|trace|debug|info|warn|warning|error|"
              + "|-?\\d{1,12}(\\.\\d{1,6})? ?([kmgt](i?b)?|b|[num]?s|h|d|(second|minute|hour)s?)?");
  private static final Pattern HARMLESS_ARGUMENT =
      Pattern.compile(
          "-XX:[+-]\\w+|-X[a-z]+\\d*[kKmMgG]?|-Xlog:.*|-[ed]a|-D[\\w.-]+|-XX:AOT\\w+=.*"
              + "|--(add-opens|add-exports|add-modules|enable-native-access|sun-misc-[a-z-]+)=.*"
              + "|-(javaagent|agentlib|agentpath):[^=]*");
  private static final Pattern ASSIGNMENT =
      Pattern.compile(
          "(-D|-XX:|-javaagent:|-agentlib:|-agentpath:|--)([^=]*)=(.*)", Pattern.DOTALL);

  /// A shorter value would match parts of ordinary log lines.
  private static final int SEARCHED_CHARS_MIN = 4;

  private final Set<String> floeKeys;
  private final List<String> jvmArguments;
  private final List<String> values;

  Secrets(Set<String> floeKeys, List<Setting> settings, List<String> jvmArguments) {
    this.floeKeys = floeKeys;
    this.jvmArguments = jvmArguments;
    List<String> found = new ArrayList<>();
    settings.forEach(setting -> collect(setting.key(), ValueTypes.text(setting.value()), found));
    for (String argument : jvmArguments) {
      Matcher assignment = ASSIGNMENT.matcher(argument);
      if (assignment.matches()) {
        collect(assignment.group(2), assignment.group(3), found);
      }
    }
    // The longest first, since one may contain another.
    this.values =
        found.stream()
            .filter(value -> value.length() >= SEARCHED_CHARS_MIN)
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList();
  }

  private static void collect(String name, String value, List<String> found) {
    if (isSecretName(name) && !ValueTypes.isBoolean(value)) {
      found.add(value);
    }
    URL_WITH_PASSWORD.matcher(value).results().forEach(url -> found.add(url.group(1)));
  }

  static boolean isSecretName(String key) {
    return SECRET_NAME.matcher(key).find() && !FLOE_FILE.matcher(key).matches();
  }

  /// Whether a value is a URL with a password.
  static boolean hasPassword(String value) {
    return URL_WITH_PASSWORD.matcher(value).find();
  }

  boolean mayShow(String key, String value) {
    return !isSecretName(key)
        && (floeKeys.contains(key) || HARMLESS_VALUE.matcher(value).matches())
        && redact(value).equals(value);
  }

  /// The JVM's arguments, without the values that may be secret.
  public List<String> jvmArguments() {
    return jvmArguments.stream().map(this::redactArgument).toList();
  }

  private String redactArgument(String argument) {
    if (HARMLESS_ARGUMENT.matcher(argument).matches()) {
      return redact(argument);
    }
    Matcher assignment = ASSIGNMENT.matcher(argument);
    if (!assignment.matches()) {
      return REDACTED;
    }
    return mayShow(assignment.group(2), assignment.group(3))
        ? argument
        : argument.substring(0, assignment.start(3)) + REDACTED;
  }

  /// The text without the values of the settings and JVM arguments whose names suggest a secret.
  public String redact(String text) {
    String redacted = text;
    for (String value : values) {
      redacted = redacted.replace(value, REDACTED);
    }
    return redacted;
  }
}
