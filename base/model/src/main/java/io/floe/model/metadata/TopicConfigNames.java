package io.floe.model.metadata;

import io.floe.model.Spelling;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Recognizes misspelt names of topic settings.
///
/// The suggestion is added here and not in the metadata state machine, whose refusals must be the
/// same on nodes of every version.
public final class TopicConfigNames {
  private static final Pattern UNKNOWN = Pattern.compile("topic config (.*) is unknown");

  private TopicConfigNames() {}

  /// Adds the nearest name to a message about an unknown setting; other messages stay as they are.
  public static String withSuggestion(String message) {
    Matcher unknown = UNKNOWN.matcher(message);
    return unknown.matches() ? message + suggestion(unknown.group(1)) : message;
  }

  /// A hint that names the nearest setting, to append to a message; empty if none is near.
  public static String suggestion(String name) {
    // People also reach for the names of broker settings, such as log.retention.hours.
    String topicStyle =
        name.toLowerCase(Locale.ROOT)
            .replaceFirst("^message\\.max\\.", "max.message.")
            .replaceFirst("^log\\.", "")
            .replaceFirst("\\.(seconds|minutes|hours|days)$", ".ms");
    return Spelling.suggestion(
        topicStyle, TopicConfigRules.highest().all().stream().map(TopicConfig::name).toList());
  }
}
