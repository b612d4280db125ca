package io.floe.gateway.share;

import io.floe.model.share.ShareState;
import java.util.concurrent.CompletionStage;

/// Where share partitions keep their state.
///
/// Errors: a stage fails with `ShareException` if the request is refused for good. After any other
/// failure its outcome is unknown, and it may be repeated.
///
/// Thread-safety: any thread; nothing blocks.
public interface StateStore {
  /// A state as it was read.
  ///
  /// @param state its start offset is negative if the group has not begun in the partition
  /// @param stateEpoch changes when the group is reset
  record Stored(ShareState state, int stateEpoch) {}

  /// Reads the state, and fences the leaders of lower epochs.
  CompletionStage<Stored> read(ShareKey key, int leaderEpoch);

  /// Merges a state into the stored one, and completes when that is committed.
  CompletionStage<Void> write(ShareKey key, int leaderEpoch, int stateEpoch, ShareState state);
}
