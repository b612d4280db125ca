package io.floe.model;

import java.util.UUID;

/// The identity of a topic: survives nothing but the topic itself, so that a topic deleted and
/// created again under one name is another topic.
///
/// Order: by unsigned bytes, as Kafka sorts its ids; deterministic on every machine.
public record TopicId(UUID value) implements Comparable<TopicId> {

  /// The id of the internal topic `__transaction_state`. Below feature level 4, a user's topic may
  /// have that name, so the id tells them apart. It is not a valid random UUID.
  public static final TopicId TRANSACTION_STATE = new TopicId(new UUID(0, 0x74786E));

  /// The id of the internal topic `__share_group_state`, whose name feature level 8 reserves.
  public static final TopicId SHARE_GROUP_STATE = new TopicId(new UUID(0, 0x736873));

  /// Stands for a topic in the keys of parcels, which hold the batches of many topics.
  public static final TopicId PARCELS = new TopicId(new UUID(0, 0x706172));

  @Override
  public int compareTo(TopicId other) {
    int high =
        Long.compareUnsigned(value.getMostSignificantBits(), other.value.getMostSignificantBits());
    return high != 0
        ? high
        : Long.compareUnsigned(
            value.getLeastSignificantBits(), other.value.getLeastSignificantBits());
  }

  @Override
  public String toString() {
    return value.toString();
  }
}
