package io.floe.security.audit;

import io.floe.api.Caller;
import io.floe.model.CodePoints;
import io.floe.model.NodeId;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;

/// The lines of the audit log. Their field names and values are an interface that later releases
/// keep.
///
/// They are written without a JSON library, because `floe-client` includes this module and brings
/// none.
final class AuditLines {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private AuditLines() {}

  static String of(NodeId node, AuditQueue.Entry entry) {
    AuditEvent event = entry.event();
    Caller caller = event.caller();
    StringBuilder line = begin(node, entry.timeMillis());
    field(line, "event", word(event.kind()));
    field(line, "principal", caller.principal());
    field(line, "address", caller.host());
    field(line, "listener", caller.listener());
    if (!caller.clientId().isEmpty()) {
      field(line, "clientId", caller.clientId());
    }
    field(line, "operation", event.operation());
    if (event.resourceType() != null) {
      field(line, "resourceType", word(event.resourceType()));
    }
    if (event.resource() != null) {
      field(line, "resource", event.resource());
    }
    field(line, "outcome", word(event.outcome()));
    if (!event.detail().isEmpty()) {
      field(line, "detail", event.detail());
    }
    return end(line, entry.count());
  }

  /// Marks a gap.
  static String dropped(NodeId node, long timeMillis, long count) {
    StringBuilder line = begin(node, timeMillis);
    field(line, "event", "dropped");
    return end(line, count);
  }

  private static StringBuilder begin(NodeId node, long timeMillis) {
    return new StringBuilder("{\"time\":\"")
        .append(TIME.format(Instant.ofEpochMilli(timeMillis)))
        .append("\",\"node\":")
        .append(node.value());
  }

  private static void field(StringBuilder line, String name, String value) {
    line.append(",\"").append(name).append("\":\"").append(escaped(value)).append('"');
  }

  private static String end(StringBuilder line, long count) {
    return line.append(",\"count\":").append(count).append("}\n").toString();
  }

  private static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// The contents of a JSON string, also safe in a terminal: it has no control character, and
  /// nothing that breaks a line or changes its direction.
  static String escaped(String text) {
    StringBuilder escaped = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (CodePoints.isPrintable(c)) {
        escaped.append(c == '"' || c == '\\' ? "\\" : "").append(c);
      } else {
        escaped.append("\\u").append(HexFormat.of().toHexDigits(c));
      }
    }
    return escaped.toString();
  }
}
