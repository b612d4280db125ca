package io.floe.security.audit;

import io.floe.api.Caller;
import io.floe.model.security.ResourceType;
import org.jspecify.annotations.Nullable;

/// What the audit log records. Equal events are repeats of each other.
///
/// @param operation the mechanism of a login, the right that was denied, or the change
/// @param resourceType null for a login
/// @param resource null for a login, and for a check on no single resource
/// @param detail holds no secret; may be empty
public record AuditEvent(
    Kind kind,
    Caller caller,
    String operation,
    @Nullable ResourceType resourceType,
    @Nullable String resource,
    Outcome outcome,
    String detail) {
  /// Holds any topic name.
  static final int NAME_CHARS_MAX = 256;

  static final int CHANGE_DETAIL_CHARS_MAX = 4_096;

  /// This event with texts of bounded length. A text that was cut ends with `…`.
  AuditEvent shortened() {
    return new AuditEvent(
        kind,
        new Caller(
            cut(caller.principal()), caller.host(), caller.listener(), cut(caller.clientId())),
        cut(operation),
        resourceType,
        resource == null ? null : cut(resource),
        outcome,
        cut(detail, kind == Kind.CHANGE ? CHANGE_DETAIL_CHARS_MAX : 2 * NAME_CHARS_MAX));
  }

  /// The length of the texts that clients choose.
  int chars() {
    return caller.principal().length()
        + caller.clientId().length()
        + (resource == null ? 0 : resource.length())
        + detail.length();
  }

  private static String cut(String name) {
    return cut(name, NAME_CHARS_MAX);
  }

  private static String cut(String text, int charsMax) {
    return text.length() <= charsMax ? text : text.substring(0, charsMax) + "…";
  }

  /// The field `event`.
  public enum Kind {
    LOGIN,
    DENIAL,
    CHANGE
  }

  /// The field `outcome`.
  public enum Outcome {
    SUCCEEDED,
    FAILED,
    /// The change may have taken effect.
    UNKNOWN,
    DENIED,
    /// Allowed only because the authorization mode is `log`.
    WOULD_DENY,
    /// Listed only because the authorization mode is `log`.
    WOULD_HIDE
  }
}
