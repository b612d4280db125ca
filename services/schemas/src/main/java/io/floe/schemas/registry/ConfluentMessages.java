package io.floe.schemas.registry;

import com.fasterxml.jackson.databind.node.TextNode;
import io.floe.model.schema.CompatibilityLevel;
import io.floe.schemas.format.Incompatibility;
import io.floe.schemas.format.JsonText;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// The messages of a failed compatibility check, in the form that Confluent's tools parse:
///
/// ```
///   {errorType:"TYPE_MISMATCH", description:"field Order.id - the writer's long cannot be …"}
///   {oldSchemaVersion: 3}
///   {validateFields: 'false', compatibility: 'BACKWARD'}
/// ```
///
/// Some tools make JSON of a message by quoting each word before a colon. So a description is a
/// JSON string in which no colon follows a word.
public final class ConfluentMessages {
  private static final String DETAILS = ", details: ";
  private static final Pattern DESCRIPTION =
      Pattern.compile("\\{errorType:\"\\w+\", description:(\"(?:[^\"\\\\]++|\\\\.)*+\")}");

  private ConfluentMessages() {}

  static List<String> of(List<Incompatibility> problems, int version, CompatibilityLevel level) {
    List<String> messages = new ArrayList<>();
    for (Incompatibility problem : problems) {
      String description =
          new TextNode(problem.description().replace(": ", " - "))
              .toString()
              .replace(":", "\\u003a");
      messages.add("{errorType:\"%s\", description:%s}".formatted(problem.type(), description));
    }
    messages.add("{oldSchemaVersion: " + version + "}");
    messages.add("{validateFields: 'false', compatibility: '" + level + "'}");
    return messages;
  }

  static String refusal(String subject, List<String> messages) {
    return "the schema is incompatible with subject '" + subject + "'" + DETAILS + messages;
  }

  /// For a person, the descriptions in some messages. Those of release 0.3.0 are plain already.
  public static List<String> descriptions(List<String> messages) {
    List<String> descriptions =
        messages.stream()
            .flatMap(message -> DESCRIPTION.matcher(message).results())
            .map(match -> JsonText.parseValue(match.group(1)).asText().replace(" - ", ": "))
            .toList();
    return descriptions.isEmpty() ? messages : descriptions;
  }

  /// The same for the text of a refused registration.
  public static String plain(String refusal) {
    int end = refusal.indexOf(DETAILS + "[{errorType:");
    return end < 0
        ? refusal
        : refusal.substring(0, end)
            + ": "
            + String.join("; ", descriptions(List.of(refusal.substring(end))));
  }
}
