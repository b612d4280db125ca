package io.floe.client;

import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// The topics at one version of the metadata. Another version is another object.
///
/// Thread-safety: immutable.
interface TopicShapes {

  @Nullable TopicShape topic(String name);

  @Nullable TopicShape topic(TopicId id);

  /// Bytes of the largest batch that a known topic takes. Not in its shape: that is looked up for
  /// each record.
  int batchBytesMax(TopicId id);

  /// Of all topics, those of the cluster itself too.
  Collection<String> names();

  default boolean has(PartitionId id) {
    TopicShape topic = topic(id.topic());
    return topic != null && id.index() < topic.partitions();
  }
}
