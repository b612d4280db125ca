package io.floe.model.batch;

/// What a topic demands of each record. Timestamps are in milliseconds since the epoch.
///
/// @param timestampMin earliest allowed timestamp; a record without one (-1) always passes
/// @param timestampMax latest allowed timestamp
/// @param decompressedBytesMax largest record of a compressed batch, without its length field
public record RecordRules(
    boolean isKeyRequired, long timestampMin, long timestampMax, int decompressedBytesMax) {
  /// Every well-formed record passes.
  public static final RecordRules NONE =
      new RecordRules(false, Long.MIN_VALUE, Long.MAX_VALUE, Integer.MAX_VALUE);
}
