package io.floe.api.admin;

/// The outcome of deleting the records below an offset.
public sealed interface TrimResult {

  /// The log begins at or behind the offset, everywhere and for good.
  record Trimmed(long logStartOffset) implements TrimResult {}

  /// The offset is above the high watermark, or none.
  record OutOfRange(long highWatermark) implements TrimResult {}

  /// This node does not write the partition now: look up the metadata again.
  record NotWriter() implements TrimResult {}

  /// The topic is internal, or its `cleanup.policy` does not allow deletion.
  record NotAllowed(String message) implements TrimResult {}

  /// It did not happen, or nobody knows whether it did; asking again does no harm.
  record Failed(String message) implements TrimResult {}
}
