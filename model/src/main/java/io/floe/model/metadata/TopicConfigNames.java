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
    if (!unknown.matches()) {
      return message;
    }
    // People also reach for the names of broker settings, such as log.retention.hours.
    String topicStyle =
        unknown
            .group(1)
            .toLowerCase(Locale.ROOT)
            .replaceFirst("^message\\.max\\.", "max.message.")
            .replaceFirst("^log\\.", "")
            .replaceFirst("\\.(seconds|minutes|hours|days)$", ".ms");
    return message
        + Spelling.suggestion(
            topicStyle, TopicConfigs.all().stream().map(TopicConfig::name).toList());
  }
}
