package io.floe.schemas.format;

/// Reads the records of one schema as typed values. Records of one type share one [Shape] instance.
///
/// Thread-safety: none.
@FunctionalInterface
public interface ShapeReader {
  /// Errors: `InvalidValue`, here or when the value is decoded.
  ///
  /// @param payload the bytes that follow the schema id, which the result may share
  Shaped read(byte[] payload, ValueBudget budget);
}
