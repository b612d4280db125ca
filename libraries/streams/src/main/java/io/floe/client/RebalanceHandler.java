package io.floe.client;

import java.util.Set;

/// Hears what a group gives to a source and takes from it. For `Subscriptions.topics(…)
/// .withRebalanceHandler(…)`.
///
/// Called on the stream's own thread, one call at a time: reading stands still meanwhile, so it
/// must be quick. What it throws fails the stream.
public interface RebalanceHandler {

  /// These partitions will be read, from their committed offsets.
  default void onAssign(Set<TopicPartition> partitions) {}

  /// These are given up: reading has stopped; what was emitted and is not committed yet may be read
  /// again by their next owner.
  default void onRevoke(Set<TopicPartition> partitions) {}

  /// These were taken without being asked for: the member was silent for too long. Others may read
  /// them already.
  default void onLost(Set<TopicPartition> partitions) {}

  /// The source has ended while it read these. What this throws is only logged.
  default void onStop(Set<TopicPartition> partitions) {}
}
