package io.floe.api.admin;

import io.floe.model.TopicId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A change to a topic's configs or replication factor.
///
/// @param expectedVersion the version of the topic that the change is based on, or [#ANY_VERSION]
/// @param replicationFactor null keeps the present one
public record TopicChange(
    TopicId topic,
    long expectedVersion,
    List<ConfigUpdate> configs,
    @Nullable Integer replicationFactor) {
  public static final long ANY_VERSION = -1;

  public TopicChange {
    configs = List.copyOf(configs);
  }
}
