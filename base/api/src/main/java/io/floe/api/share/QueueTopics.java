package io.floe.api.share;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/// Finds the topics that are queues. The groups of a node that has a coordinator implement it; it
/// is not offered to listeners.
///
/// Thread-safety: any thread; nothing blocks.
public interface QueueTopics {
  /// The names of the topics in which any share group has offsets or subscribed members. Empty if a
  /// group coordinator did not answer in time. Needs `FeatureLevel.RELEASE_0_4`.
  CompletionStage<Optional<Set<String>>> readByShareGroups();
}
