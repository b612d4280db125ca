package io.floe.simulation.transaction;

import io.floe.model.transaction.ProducerIdentity;
import org.jspecify.annotations.Nullable;

/// A record of the simulated partition of `__consumer_offsets`.
public sealed interface OffsetRecord {
  /// A committed or pending offset.
  ///
  /// @param value names the write
  /// @param producer null outside a transaction
  /// @param isCopy whether a checkpoint repeats it
  record Value(int key, long value, @Nullable ProducerIdentity producer, boolean isCopy)
      implements OffsetRecord {}

  /// A transaction's marker.
  record End(ProducerIdentity producer, boolean isCommit) implements OffsetRecord {}
}
