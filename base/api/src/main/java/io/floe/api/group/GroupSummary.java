package io.floe.api.group;

import java.util.SortedMap;

/// A group and its lag.
///
/// @param type `classic`, `consumer` or `streams`
/// @param state in Kafka's words, such as `Stable`
/// @param lagByTopic of the existing topics in which the group has offsets or an assignment, over
///   all their partitions
public record GroupSummary(
    String id, String type, String state, int memberCount, SortedMap<String, Lag> lagByTopic) {
  public Lag lag() {
    return lagByTopic.values().stream().reduce(Lag.NONE, Lag::plus);
  }
}
