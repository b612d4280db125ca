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
