package io.floe.client;

import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.TopicNames;
import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The topics at one metadata version. Each version is one object, so callers compare by identity.
///
/// Thread-safety: immutable.
interface TopicsSnapshot {

  @Nullable TopicInfo topic(String name);

  @Nullable TopicInfo topic(TopicId id);

  /// The largest batch that an existing topic accepts. It is not in [TopicInfo], which is looked up
  /// for each record.
  int batchBytesMax(TopicId id);

  /// All topic names, including internal ones.
  Collection<String> names();

  /// The topic names that a subscription selects now. A pattern never matches internal topics.
  default SortedSet<String> names(Subscription.Topics subscription) {
    Pattern pattern = subscription.pattern();
    return pattern == null
        ? new TreeSet<>(subscription.topics())
        : names().stream()
            .filter(name -> pattern.matcher(name).matches() && !isInternal(name))
            .collect(Collectors.toCollection(TreeSet::new));
  }

  private boolean isInternal(String name) {
    TopicInfo topic = topic(name);
    return topic != null && TopicNames.isInternal(topic.id(), name);
  }

  default boolean has(PartitionId id) {
    TopicInfo topic = topic(id.topic());
    return topic != null && id.index() < topic.partitions();
  }
}
