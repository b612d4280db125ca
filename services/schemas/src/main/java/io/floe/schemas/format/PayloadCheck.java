package io.floe.schemas.format;

/// Checks that the bytes behind a record's schema id are a value of one schema.
///
/// Thread-safety: none.
public interface PayloadCheck {
  /// Errors: [InvalidValue], which names the field and the rule.
  void check(byte[] payload, Progress progress);
}
