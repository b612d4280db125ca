package io.floe.consensus.recovery;

import io.floe.model.schema.SchemaLimits;

/// How far a recovery skips beyond the highest numbers that the survivors know. The lost nodes may
/// have used more, and clients remember offsets, epochs, producer ids and schema ids.
///
/// @param offsets of each partition
public record Margins(long offsets, long segmentIds, int epochs, long producerIds, int schemaIds) {
  /// The offsets last a partition 115 days at a million records a second, and stay exact in a JSON
  /// number. Epochs have 31 bits: this margin covers 335 failovers of each of 200,000 partitions,
  /// and leaves room for 31 recoveries.
  public static final Margins STANDARD =
      new Margins(
          10_000_000_000_000L,
          1_000_000_000_000L,
          1 << 26,
          1_000_000_000_000L,
          SchemaLimits.RECOVERY_MARGIN);
}
