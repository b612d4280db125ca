package io.floe.client;

import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// What a source reads, and from where. Made by [Subscriptions].
public sealed interface Subscription {

  /// One of its partitions, for messages that concern all of them.
  TopicPartition first();

  /// Every partition of some topics, those that are added later too.
  ///
  /// @param topics their names; empty when a pattern says them
  /// @param pattern matches their whole names; null when they are listed
  /// @param start for a member of a group: where it has committed nothing
  record Topics(
      Set<String> topics,
      @Nullable Pattern pattern,
      StartAt start,
      @Nullable RebalanceHandler handler)
      implements Subscription {
    public Topics {
      topics = Set.copyOf(topics);
      if (topics.isEmpty() == (pattern == null)) {
        throw new IllegalArgumentException("the subscription names no topic");
      }
    }

    @Override
    public TopicPartition first() {
      return new TopicPartition(pattern == null ? topics.iterator().next() : pattern.pattern(), 0);
    }

    /// The same topics from another place. Without a group, a partition that is added while the
    /// stream runs is always read from its beginning: nothing in it is older than the stream.
    public Topics startingAt(StartAt start) {
      return new Topics(topics, pattern, start, handler);
    }

    /// The same topics; `handler` hears what a group gives and takes.
    public Topics withRebalanceHandler(RebalanceHandler handler) {
      return new Topics(topics, pattern, start, handler);
    }
  }

  /// These partitions and no others.
  record Assignment(Map<TopicPartition, StartAt> partitions) implements Subscription {
    public Assignment {
      partitions = Map.copyOf(partitions);
      if (partitions.isEmpty()) {
        throw new IllegalArgumentException("the subscription names no partition");
      }
    }

    @Override
    public TopicPartition first() {
      return partitions.keySet().iterator().next();
    }
  }
}
