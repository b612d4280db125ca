package io.floe.model.schema;

import java.io.Serial;

/// A request that the registry refuses. Nothing has changed.
public final class SchemaRefusal extends RuntimeException {
  @Serial private static final long serialVersionUID = 1;

  private final Cause kind;

  /// Why a request is refused.
  public enum Cause {
    UNKNOWN_SUBJECT,
    UNKNOWN_VERSION,
    UNKNOWN_SCHEMA,
    SUBJECT_SOFT_DELETED,
    SUBJECT_NOT_SOFT_DELETED,
    VERSION_SOFT_DELETED,
    VERSION_NOT_SOFT_DELETED,
    NO_SUBJECT_CONFIG,
    NO_SUBJECT_MODE,
    INCOMPATIBLE,
    INVALID_SCHEMA,
    INVALID_VERSION,
    INVALID_COMPATIBILITY,
    INVALID_MODE,
    INVALID_SUBJECT,
    NOT_PERMITTED,
    REFERENCED,
    TOO_LARGE,
    FULL,
    /// What the request was checked against has changed, so it must be checked again.
    STALE
  }

  public SchemaRefusal(Cause kind, String message) {
    super(message, null, false, false);
    this.kind = kind;
  }

  public Cause kind() {
    return kind;
  }

  public String text() {
    return String.valueOf(getMessage());
  }
}
