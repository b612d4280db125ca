package io.floe.model.schema;

/// Which earlier versions of a subject a new schema must fit. The order is stored.
public enum CompatibilityLevel {
  NONE,
  BACKWARD,
  BACKWARD_TRANSITIVE,
  FORWARD,
  FORWARD_TRANSITIVE,
  FULL,
  FULL_TRANSITIVE;

  /// Whether the new schema must read what an earlier one wrote.
  public boolean isBackward() {
    return this != NONE && this != FORWARD && this != FORWARD_TRANSITIVE;
  }

  /// Whether an earlier schema must read what the new one writes.
  public boolean isForward() {
    return this != NONE && this != BACKWARD && this != BACKWARD_TRANSITIVE;
  }

  /// Whether all earlier versions count, and not only the latest.
  public boolean isTransitive() {
    return this == BACKWARD_TRANSITIVE || this == FORWARD_TRANSITIVE || this == FULL_TRANSITIVE;
  }
}
