package io.floe.model.transaction;

/// A coordinator's answer to a partition that holds an open transaction of a producer id.
public sealed interface Resolution {
  /// The transaction is not decided yet.
  record Ongoing(int number) implements Resolution {}

  /// The transaction is decided, and this is its marker.
  record Decided(Marker marker) implements Resolution {}

  /// The producer id has no transaction with this partition. The partition aborts it.
  record Unknown() implements Resolution {}
}
