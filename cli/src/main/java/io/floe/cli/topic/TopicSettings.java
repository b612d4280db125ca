package io.floe.cli.topic;

import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Terminal;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigNames;
import io.floe.model.metadata.TopicConfigNotes;
import io.floe.model.metadata.TopicConfigRules;
import io.floe.model.units.Durations;
import io.floe.model.units.Sizes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// Converts topic settings as people type them (`retention.ms=7d`) to the form that Kafka's
/// protocol carries. The node still validates every setting.
final class TopicSettings {
  /// For the help of the commands that take `--config`.
  static final String HELP =
      "A topic setting; may be repeated. Durations take ms, s, m, h, d, w or y (7d, 1h30m). Sizes"
          + " take KB, MB, GB, TB (GB is 10^9 bytes) or KiB, MiB, GiB, TiB (GiB and G are 2^30)."
          + " A plain number is milliseconds or bytes.";

  private static final TopicConfigRules RULES = TopicConfigRules.highest();

  private TopicSettings() {}

  /// The settings to send. Echoes each converted unit, and warns of numbers that seem to lack one
  /// and of settings that will not apply as they are written.
  static Map<String, String> convert(Map<String, String> typed, Terminal terminal) {
    Map<String, String> converted = new LinkedHashMap<>();
    typed.forEach(
        (name, value) -> converted.put(name.strip(), convert(name.strip(), value, terminal)));
    converted.forEach((name, value) -> warnIfNotAsWritten(name, value, terminal));
    return converted;
  }

  /// The replication factor is not known here; `floe topic describe` shows where it caps a setting.
  private static void warnIfNotAsWritten(String name, String value, Terminal terminal) {
    if (RULES.problem(name, value) == null) {
      TopicConfigNotes.of(Map.of(name, RULES.normalized(name, value)), Integer.MAX_VALUE)
          .forEach((_, note) -> terminal.warn(name + ": " + note));
    }
  }

  /// Refuses to delete a misspelt setting. A node would report success, as Kafka does, and the
  /// setting that was meant would stay in force.
  static void checkDeleted(List<String> names, Terminal terminal) {
    for (String name : names) {
      if (RULES.named(name) != null) {
        continue;
      }
      String suggestion = TopicConfigNames.suggestion(name);
      if (!suggestion.isEmpty()) {
        throw CommandFailure.usage("--delete-config: " + RULES.problem(name, "") + suggestion);
      }
      terminal.warn(name + " is not a topic setting that can be deleted");
    }
  }

  private static String convert(String name, String value, Terminal terminal) {
    TopicConfig config = RULES.named(name);
    if (config == null) {
      return value;
    }
    if (name.endsWith(".ms")) {
      return duration(config, value, terminal);
    }
    if (name.endsWith(".bytes")) {
      return size(name, value, terminal);
    }
    return words(config, value);
  }

  private static String duration(TopicConfig config, String value, Terminal terminal) {
    String name = config.name();
    OptionalLong plain = plainNumber(value);
    if (plain.isPresent()) {
      if (config.hasEffect() && isUnlikelyAsMillis(plain.getAsLong())) {
        terminal.warn(
            "%s=%s is in milliseconds and means only %s; if you meant another unit, add it, as in %ss"
                .formatted(name, value, Durations.describe(plain.getAsLong()), value));
      }
      return value;
    }
    long millis =
        Durations.parseMillis(value)
            .orElseThrow(
                () -> invalid(name, value, "milliseconds or a duration such as 30m, 12h or 7d"));
    terminal.note("%s=%s is %s ms (%s)".formatted(name, value, millis, Durations.describe(millis)));
    return Long.toString(millis);
  }

  /// Less than a minute, or round only if read as seconds (86400, 604800).
  private static boolean isUnlikelyAsMillis(long number) {
    return number > 0 && (number < 60_000 || (number % 3_600 == 0 && number % 60_000 != 0));
  }

  private static String size(String name, String value, Terminal terminal) {
    if (plainNumber(value).isPresent()) {
      return value;
    }
    long bytes =
        Sizes.parseBytes(value)
            .orElseThrow(() -> invalid(name, value, "bytes or a size such as 500MB or 1GiB"));
    terminal.note(String.format(Locale.ROOT, "%s=%s is %,d bytes", name, value, bytes));
    return Long.toString(bytes);
  }

  private static String words(TopicConfig config, String value) {
    return switch (config.type()) {
      case BOOLEAN ->
          switch (value.strip().toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on", "1" -> "true";
            case "false", "no", "off", "0" -> "false";
            default -> value;
          };
      case STRING -> word(config, value);
      case LIST ->
          String.join(",", Stream.of(value.split(",", -1)).map(w -> word(config, w)).toList());
      case INT, LONG, DOUBLE -> value;
    };
  }

  private static String word(TopicConfig config, String typed) {
    return config.allowed().stream()
        .filter(typed.strip()::equalsIgnoreCase)
        .findFirst()
        .orElse(typed);
  }

  private static OptionalLong plainNumber(String value) {
    try {
      return OptionalLong.of(Long.parseLong(value.strip()));
    } catch (NumberFormatException e) {
      return OptionalLong.empty();
    }
  }

  private static CommandFailure invalid(String name, String value, String expected) {
    return CommandFailure.usage(
        "--config %s=%s: expected %s%s"
            .formatted(
                name,
                value,
                expected,
                name.startsWith("retention.") ? ", or -1 for no limit" : ""));
  }
}
