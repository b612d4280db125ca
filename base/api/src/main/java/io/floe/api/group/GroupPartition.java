package io.floe.api.group;

import java.util.Comparator;

/// A partition as groups know it: by the topic's name. Offsets of a topic that is deleted are
/// forgotten; a new topic of the same name begins without any.
public record GroupPartition(String topic, int index) implements Comparable<GroupPartition> {
  private static final Comparator<GroupPartition> ORDER =
      Comparator.comparing(GroupPartition::topic).thenComparingInt(GroupPartition::index);

  public GroupPartition {
    if (topic.isEmpty() || index < 0) {
      throw new IllegalArgumentException("not a partition: '" + topic + "' " + index);
    }
  }

  @Override
  public int compareTo(GroupPartition other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return topic + "-" + index;
  }
}
