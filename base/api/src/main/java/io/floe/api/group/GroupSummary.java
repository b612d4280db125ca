package io.floe.api.group;

import java.util.SortedMap;

/// A group and its lag.
///
/// @param type `classic`, `consumer`, `streams` or `share`
/// @param state in Kafka's words, such as `Stable`
/// @param lagByTopic of the existing topics in which the group has offsets or an assignment, over
///   all their partitions
/// @param hasAllTopics false if the topics of a share group could not be read in time
public record GroupSummary(
    String id,
    String type,
    String state,
    int memberCount,
    SortedMap<String, Lag> lagByTopic,
    boolean hasAllTopics) {
  public static final String SHARE = "share";

  public GroupSummary(
      String id, String type, String state, int memberCount, SortedMap<String, Lag> lagByTopic) {
    this(id, type, state, memberCount, lagByTopic, true);
  }

  public boolean isShareGroup() {
    return type.equals(SHARE);
  }

  public Lag lag() {
    return lagByTopic.values().stream().reduce(hasAllTopics ? Lag.NONE : Lag.UNKNOWN, Lag::plus);
  }
}
